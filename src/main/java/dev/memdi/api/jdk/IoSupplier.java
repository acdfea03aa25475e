package dev.memdi.api.jdk;

import java.io.IOException;

/** A supplier that may fail with an {@link IOException}. */
public interface IoSupplier<T> {
  T get() throws IOException;
}
