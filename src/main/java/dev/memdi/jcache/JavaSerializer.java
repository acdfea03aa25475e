package dev.memdi.jcache;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InvalidClassException;
import java.io.ObjectInputFilter;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.io.OutputStream;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * Java serialization with an allow-list, so that a client with write access can't make a reader
 * create other objects. Strings are stored as UTF-8, so that other clients can read them.
 */
final class JavaSerializer implements CacheSerializer {
  private static final String VALUES_OF_THE_JDK =
      String.join(
          ";",
          "java.io.Serializable", // as the type of an array
          "java.lang.*;java.math.*;java.time.**;java.util.*;java.util.regex.Pattern",
          "java.net.URI;java.net.Inet*", // not URL, which asks the name service for its hash code
          "java.sql.Date;java.sql.Time;java.sql.Timestamp",
          "java.util.concurrent.Concurrent*;java.util.concurrent.CopyOnWrite*",
          "java.util.concurrent.TimeUnit;java.util.concurrent.atomic.*",
          "java.util.concurrent.locks.*"); // parts of a ConcurrentHashMap

  /** The first byte of a stream of Java serialization. No text in UTF-8 begins with it. */
  private static final byte MAGIC = (byte) 0xac;

  private final ClassLoader loader;
  private final ObjectInputFilter filter;

  /** The classes in objects that were written, and could be read again. */
  private final Set<Class<?>> readable = ConcurrentHashMap.newKeySet();

  /**
   * Allows the classes of {@code known}, a pattern of {@link ObjectInputFilter}. It also allows the
   * packages and the superclasses of {@code types}.
   */
  JavaSerializer(ClassLoader loader, String known, Class<?>... types) {
    this.loader = loader;
    this.filter =
        ObjectInputFilter.Config.createFilter(
            Stream.concat(
                    Stream.of(VALUES_OF_THE_JDK, known),
                    Stream.of(types).flatMap(JavaSerializer::neededBy))
                .filter(pattern -> !pattern.isEmpty())
                .collect(Collectors.joining(";", "", ";!*")));
  }

  private static Stream<String> neededBy(Class<?> type) {
    String home = type.getPackageName();
    return Stream.concat(
        Stream.of(home.isEmpty() ? "" : home + ".*"),
        Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass).map(Class::getName));
  }

  @Override
  public byte[] serialize(Object object) throws IOException {
    if (object instanceof String text && UTF_8.newEncoder().canEncode(text)) {
      return text.getBytes(UTF_8);
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Set<Class<?>> untried = new HashSet<>();
    try (Output output = new Output(bytes, untried)) {
      output.writeObject(object);
    }
    byte[] written = bytes.toByteArray();
    if (!untried.isEmpty()) {
      try { // only reading shows what readResolve returns, or that a constructor is missing
        deserialize(written);
      } catch (IOException | ClassNotFoundException e) {
        throw new IOException("it could not be read again: " + e.getMessage(), e);
      }
      readable.addAll(untried);
    }
    return written;
  }

  /**
   * Returns the same bytes for all keys that equal {@code key}; {@code plain} is its serialization.
   */
  byte[] canonical(Object key, byte[] plain) throws IOException {
    boolean hasNoParts = key instanceof String || key instanceof Long || key instanceof Integer;
    return hasNoParts ? plain : CanonicalKey.of(key, plain, this);
  }

  private static String unknown(Class<?> type) {
    return "this cache does not know %s: name it in %s"
        .formatted(type.getTypeName().replace("[]", ""), MemdiCaches.CLASSES);
  }

  @Override
  public Object deserialize(byte[] bytes) throws IOException, ClassNotFoundException {
    if (bytes.length == 0 || bytes[0] != MAGIC) {
      return new String(bytes, UTF_8);
    }
    try (Input input = new Input(new ByteArrayInputStream(bytes))) {
      try {
        return input.readObject();
      } catch (InvalidClassException e) {
        throw input.rejected == null
            ? e
            : new InvalidClassException(e.getMessage() + "; " + unknown(input.rejected), e);
      }
    }
  }

  /** Refuses the classes that {@link Input} would refuse, since nothing could read the value. */
  private final class Output extends ObjectOutputStream {
    private final Set<Class<?>> untried;

    Output(OutputStream out, Set<Class<?>> untried) throws IOException {
      super(out);
      this.untried = untried;
    }

    /** Is called for each class in the stream, also for superclasses. */
    @Override
    protected void annotateClass(Class<?> type) {
      if (readable.contains(type)) {
        return;
      }
      if (filter.checkInput(new OfClass(type)) == ObjectInputFilter.Status.REJECTED) {
        throw new CacheException(unknown(type));
      }
      untried.add(type);
    }

    @Override
    protected void annotateProxyClass(Class<?> type) {
      annotateClass(type);
    }
  }

  private final class Input extends ObjectInputStream {
    private @Nullable Class<?> rejected;

    Input(ByteArrayInputStream in) throws IOException {
      super(in);
      setObjectInputFilter(found -> {
        ObjectInputFilter.Status status = filter.checkInput(found);
        if (status == ObjectInputFilter.Status.REJECTED) {
          rejected = found.serialClass();
        }
        return status;
      });
    }

    @Override
    protected Class<?> resolveClass(ObjectStreamClass description)
        throws IOException, ClassNotFoundException {
      try {
        return Class.forName(description.getName(), false, loader);
      } catch (ClassNotFoundException e) {
        return super.resolveClass(description); // primitive types
      }
    }
  }

  private record OfClass(@Nullable Class<?> serialClass) implements ObjectInputFilter.FilterInfo {
    @Override
    public long arrayLength() {
      return -1;
    }

    @Override
    public long depth() {
      return 1;
    }

    @Override
    public long references() {
      return 1;
    }

    @Override
    public long streamBytes() {
      return 0;
    }
  }
}
