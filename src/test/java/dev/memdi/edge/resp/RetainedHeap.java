package dev.memdi.edge.resp;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;

/** Estimates the heap that an object reaches through memdi's classes and the JDK's containers. */
final class RetainedHeap {
  private static final int OBJECT = 16;

  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Deque<Object> open = new ArrayDeque<>();
  private final Predicate<Object> isShared;

  private RetainedHeap(Predicate<Object> isShared) {
    this.isShared = isShared;
  }

  static long of(Object root, Predicate<Object> isShared) {
    RetainedHeap heap = new RetainedHeap(isShared);
    heap.reach(root);
    long bytes = 0;
    while (!heap.open.isEmpty()) {
      bytes += OBJECT + heap.visit(heap.open.pop());
    }
    return bytes;
  }

  static Object field(Object of, String name) {
    try {
      return read(of.getClass().getDeclaredField(name), of);
    } catch (NoSuchFieldException e) {
      throw new AssertionError(e);
    }
  }

  private static Object read(Field field, Object of) {
    try {
      field.setAccessible(true);
      return field.get(of);
    } catch (IllegalAccessException e) {
      throw new AssertionError(e);
    }
  }

  private void reach(Object object) {
    if (object != null && !isShared.test(object) && seen.add(object)) {
      open.push(object);
    }
  }

  /** Returns the bytes of the object's own content. */
  private long visit(Object object) {
    switch (object) {
      case byte[] bytes -> {
        return bytes.length;
      }
      case CharSequence text -> {
        return text.length();
      }
      case Object[] array -> Arrays.stream(array).forEach(this::reach);
      case Collection<?> all -> all.forEach(this::reach);
      case Map<?, ?> map -> {
        map.keySet().forEach(this::reach);
        map.values().forEach(this::reach);
      }
      case Optional<?> optional -> optional.ifPresent(this::reach);
      case AtomicReference<?> reference -> reach(reference.get());
      default -> reachFields(object);
    }
    return 0;
  }

  private void reachFields(Object object) {
    for (Class<?> type = object.getClass();
        type.getName().startsWith("dev.memdi.");
        type = type.getSuperclass()) {
      for (Field field : type.getDeclaredFields()) {
        if (!field.getType().isPrimitive() && !Modifier.isStatic(field.getModifiers())) {
          reach(read(field, object));
        }
      }
    }
  }
}
