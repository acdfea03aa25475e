package dev.memdi.api.jdk;

import java.io.IOException;

/** A function that may fail with an {@link IOException}. */
public interface IoFunction<T, R> {
  R apply(T value) throws IOException;
}
