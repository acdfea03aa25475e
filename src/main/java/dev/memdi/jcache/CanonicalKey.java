package dev.memdi.jcache;

import dev.memdi.api.Bytes;
import dev.memdi.api.jdk.IoFunction;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Serializes a key so that equal keys give equal bytes. Plain Java serialization does not: its
 * bytes show whether two equal parts are one object, and the class and order of each collection.
 *
 * <p>Here, parts with the same content become one object, and the JDK's usual collections get one
 * form each. The result is a stream of Java serialization. For a key without collections and
 * without equal parts, it is the plain one.
 */
final class CanonicalKey {
  /** The serialized form of {@code List.of}, {@code Set.of} and {@code Map.of}. */
  private static final String IMMUTABLE_COLLECTION = "java.util.CollSer";

  /** Other public classes stay, since a program may rely on getting them back. */
  private static final Set<Class<?>> USUAL_COLLECTIONS =
      Set.of(
          ArrayList.class, HashSet.class, LinkedHashSet.class, HashMap.class, LinkedHashMap.class);

  /** The one object that stands for all with its content. */
  private record Part(Object object, Integer number) {}

  /** The key contains itself. */
  private static final class CycleException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private final CacheSerializer serializer;
  private final boolean unifiesCollections;
  private final Map<Object, Part> byContent = new HashMap<>();
  private final IdentityHashMap<Object, Part> byIdentity = new IdentityHashMap<>();
  private final Set<Object> begun = Collections.newSetFromMap(new IdentityHashMap<>());
  private boolean hasCollections;

  private CanonicalKey(CacheSerializer serializer, boolean unifiesCollections) {
    this.serializer = serializer;
    this.unifiesCollections = unifiesCollections;
  }

  /**
   * @param plain the key as {@code serializer} has written it
   */
  static byte[] of(Object key, byte[] plain, CacheSerializer serializer) throws IOException {
    CanonicalKey sharing = new CanonicalKey(serializer, false);
    byte[] shared;
    try {
      shared = sharing.bytes(key);
    } catch (CycleException e) {
      return plain;
    }
    if (!sharing.hasCollections) {
      return shared;
    }
    byte[] unified = new CanonicalKey(serializer, true).bytes(key);
    try { // the key's equals may depend on the order of a set
      return key.equals(serializer.deserialize(unified)) ? unified : shared;
    } catch (IOException | ClassNotFoundException | ClassCastException e) {
      return shared;
    }
  }

  private byte[] bytes(@Nullable Object root) throws IOException {
    return write(root, object -> part(object).object());
  }

  private Part part(Object object) throws IOException {
    Part part = byIdentity.get(object);
    if (part == null) {
      if (!begun.add(object)) {
        throw new CycleException();
      }
      hasCollections |= isUsualCollection(object);
      Object form = unifiesCollections && isUsualCollection(object) ? unified(object) : object;
      Object content = content(form);
      Part first = new Part(form, byContent.size());
      part = byContent.computeIfAbsent(content, absent -> first);
      byIdentity.put(object, part);
    }
    return part;
  }

  /** Equal for objects with the same content: their bytes, with a number in place of each part. */
  private Object content(Object object) throws IOException {
    if (object instanceof String || object instanceof Long || object instanceof Integer) {
      return object;
    }
    boolean[] isRoot = {true};
    return Bytes.wrap(
        write(
            object,
            inner -> {
              boolean stays = isRoot[0];
              isRoot[0] = false;
              return stays ? inner : part(inner).number();
            }));
  }

  private static boolean isUsualCollection(Object object) {
    Class<?> type = object.getClass();
    boolean isHidden =
        type.getPackageName().equals("java.util")
            && !Modifier.isPublic(type.getModifiers())
            && (object instanceof List || object instanceof Set || object instanceof Map)
            && !(object instanceof SortedSet || object instanceof SortedMap);
    return isHidden
        || USUAL_COLLECTIONS.contains(type)
        || type.getName().equals(IMMUTABLE_COLLECTION);
  }

  private Object unified(Object collection) throws IOException {
    return switch (collection) {
      case List<?> list -> new ArrayList<>(list);
      case Set<?> set -> {
        Set<Object> sorted = new LinkedHashSet<>();
        sorted.addAll(sorted(set));
        yield sorted;
      }
      case Map<?, ?> map -> {
        Map<Object, @Nullable Object> sorted = new LinkedHashMap<>();
        sorted(map.keySet()).forEach(name -> sorted.put(name, map.get(name)));
        yield sorted;
      }
      default -> unified(restored(collection));
    };
  }

  private Object restored(Object immutableCollection) throws IOException {
    try {
      return serializer.deserialize(write(immutableCollection, object -> object));
    } catch (ClassNotFoundException e) {
      throw new IOException(e);
    }
  }

  private List<Object> sorted(Collection<?> elements) throws IOException {
    SortedMap<Bytes, List<Object>> sorted = new TreeMap<>();
    for (Object element : elements) {
      sorted.computeIfAbsent(Bytes.wrap(bytes(element)), same -> new ArrayList<>()).add(element);
    }
    return sorted.values().stream().flatMap(List::stream).toList();
  }

  private static byte[] write(@Nullable Object root, IoFunction<Object, Object> replacement)
      throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ObjectOutputStream output =
        new ObjectOutputStream(bytes) {
          {
            enableReplaceObject(true);
          }

          @Override
          protected Object replaceObject(Object object) throws IOException {
            return replacement.apply(object);
          }
        }) {
      output.writeObject(root);
    }
    return bytes.toByteArray();
  }
}
