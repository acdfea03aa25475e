package dev.memdi.multijvm;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import dev.memdi.testing.TestProfile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A client that pushes 0, 1, 2, … to the list of its name. It retries a number until that is
 * acknowledged. So a number is in the list twice if a node has executed a push without a reply.
 */
final class NumberWriter {
  private static final Duration AFTER_SUCCESS = Duration.ofMillis(TestProfile.size(20, 2));
  private static final Duration AFTER_FAILURE = Duration.ofMillis(50);

  private final String name;
  private final Path log;
  private final List<Long> acknowledgedAt = new ArrayList<>();
  private int failures;
  private volatile boolean running = true;
  private Runnable end = () -> {};

  private NumberWriter(String name, Path logs) {
    this.name = name;
    this.log = logs.resolve(name + ".txt");
  }

  /** Writes on a thread of this JVM. */
  static NumberWriter calling(String name, Path logs, Consumer<String> push) {
    NumberWriter writer = new NumberWriter(name, logs);
    writer.end = Thread.ofPlatform().daemon().start(() -> writer.write(push))::interrupt;
    return writer;
  }

  /** Starts a program that prints each acknowledged number, and "failed: …" for each error. */
  static NumberWriter running(String name, Path logs, ProcessBuilder program) throws IOException {
    NumberWriter writer = new NumberWriter(name, logs);
    Process process = program.redirectErrorStream(true).start();
    writer.end = process::destroyForcibly;
    Thread.ofPlatform().daemon().start(() -> writer.read(process));
    return writer;
  }

  private void write(Consumer<String> push) {
    try {
      while (running) {
        String number = Integer.toString(acknowledged());
        try {
          push.accept(number);
          note(number);
          Thread.sleep(AFTER_SUCCESS);
        } catch (RuntimeException e) {
          note("failed: " + e);
          Thread.sleep(AFTER_FAILURE);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void read(Process process) {
    try (BufferedReader output = process.inputReader()) {
      output.lines().forEach(this::note);
    } catch (IOException | UncheckedIOException e) {
      note(e.toString());
    }
  }

  private synchronized void note(String line) {
    if (line.equals(Integer.toString(acknowledged()))) {
      acknowledgedAt.add(System.nanoTime());
    } else if (running) {
      failures += line.startsWith("failed") ? 1 : 0;
      try {
        String entry = "%s at %d: %s%n".formatted(LocalTime.now(), acknowledged(), line);
        Files.writeString(log, entry, CREATE, APPEND);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  String name() {
    return name;
  }

  /** How many numbers are acknowledged. That is also the number that is being pushed. */
  synchronized int acknowledged() {
    return acknowledgedAt.size();
  }

  /** How many errors the library has passed on to its program. */
  synchronized int failures() {
    return failures;
  }

  /** The longest time between two acknowledgements, for the numbers from {@code first} on. */
  synchronized Duration longestPause(int first) {
    long longest = 0;
    for (int i = first; i < acknowledgedAt.size(); i++) {
      longest = Math.max(longest, acknowledgedAt.get(i) - acknowledgedAt.get(i - 1));
    }
    return Duration.ofNanos(longest);
  }

  void stop() {
    running = false;
    end.run();
  }

  @Override
  public String toString() {
    return name;
  }
}
