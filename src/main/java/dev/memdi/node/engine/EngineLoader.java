package dev.memdi.node.engine;

import dev.memdi.api.EngineNames;
import dev.memdi.api.jdk.Directories;
import dev.memdi.engine.Engine;
import dev.memdi.engine.EngineException;
import dev.memdi.engine.EngineOptions;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Creates engines by reflection, so that no class of an unused engine is loaded. */
record EngineLoader(ClassLoader classes) {
  private static final String ROCKS_ENGINE = "dev.memdi.engine.rocksdb.RocksEngine";
  private static final String ROCKS_LIBRARY = "org/rocksdb/RocksDB.class";

  /** Finds the class of an engine. It runs no code of it, since an operator may name any class. */
  Class<? extends Engine> find(String name) {
    boolean isRocks = name.equals(EngineNames.ROCKSDB);
    if (isRocks && classes.getResource(ROCKS_LIBRARY) == null) {
      throw unusable(
          name,
          "its library is missing: add org.rocksdb:rocksdbjni to the application, in the version"
              + " of memdi's POM",
          null);
    }
    Class<?> found;
    try {
      found = Class.forName(isRocks ? ROCKS_ENGINE : name, /* initialize= */ false, classes);
    } catch (ClassNotFoundException e) {
      throw unusable(name, "no such class: correct the name, or add its jar to the class path", e);
    } catch (LinkageError e) {
      throw unlinked(name, e);
    }
    if (!Engine.class.isAssignableFrom(found)) {
      throw unusable(name, "the class must implement " + Engine.class.getName(), null);
    }
    return found.asSubclass(Engine.class);
  }

  Engine create(String name, EngineOptions options) {
    try {
      return find(name).getConstructor(EngineOptions.class).newInstance(options);
    } catch (InvocationTargetException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      throw cause instanceof LinkageError unlinked
          ? unlinked(name, unlinked)
          : unusable(
              name,
              String.valueOf(cause instanceof EngineException ? cause.getMessage() : cause),
              cause);
    } catch (ReflectiveOperationException e) {
      throw unusable(
          name, "the class must be public, with a public constructor that takes EngineOptions", e);
    } catch (LinkageError e) {
      throw unlinked(name, e);
    }
  }

  /** Creates an engine in a temporary directory, and removes both again. */
  void tryOut(String name, long memoryBytes) {
    try {
      Path directory = Files.createTempDirectory("memdi-check");
      try {
        create(name, new EngineOptions(directory, memoryBytes)).close();
      } finally {
        Directories.deleteTemporary(directory);
      }
    } catch (IOException e) {
      throw unusable(name, "the check needs a temporary directory (java.io.tmpdir): " + e, e);
    }
  }

  private static EngineException unlinked(String name, LinkageError error) {
    return unusable(
        name,
        "%s; check that its libraries are on the class path, and fit this machine"
            .formatted(Objects.requireNonNullElse(error.getCause(), error)),
        error);
  }

  /** Never damage: the data may well be intact. */
  static EngineException unusable(String name, String why, @Nullable Throwable cause) {
    return EngineException.failure("the engine %s can't be loaded: %s".formatted(name, why), cause);
  }
}
