package dev.memdi.api.jdk;

import java.io.IOException;

/** A consumer that may fail with an {@link IOException}. */
public interface IoConsumer<T> {
  void accept(T value) throws IOException;
}
