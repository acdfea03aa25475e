package dev.memdi.durable.disk;

import dev.memdi.config.PerSystem;
import org.apache.pekko.actor.ActorSystem;
import org.jspecify.annotations.Nullable;

/** Tells one observer of the writes of all logs of a node, whatever journal stores them. */
public final class LogWrites {
  private static final PerSystem<LogWrites> INSTANCE = new PerSystem<>(_ -> new LogWrites());

  /** Is called by the threads that write, so it must not block. */
  public interface Observer {
    Write begin();

    void wrote(long bytes);
  }

  /** For a journal without a node. */
  private static final class Unobserved implements Observer {
    @Override
    public Write begin() {
      return _ -> {};
    }

    @Override
    public void wrote(long bytes) {}
  }

  /** A write that has begun. */
  public interface Write {
    /**
     * @param isDurable false if it has failed, or has ended without an fsync
     */
    void end(boolean isDurable);
  }

  /** Has one write at a time. Not thread-safe. */
  public final class Writer {
    private @Nullable Write open;

    public void begin() {
      open = observer.begin();
    }

    /** Returns whether a write was open. */
    public boolean end(boolean isDurable) {
      Write ended = open;
      open = null;
      if (ended != null) {
        ended.end(isDurable);
      }
      return ended != null;
    }
  }

  private volatile Observer observer = new Unobserved();

  public static LogWrites of(ActorSystem system) {
    return INSTANCE.of(system);
  }

  public void observeBy(Observer only) {
    observer = only;
  }

  public Writer writer() {
    return new Writer();
  }

  /** A log or a snapshot gives that much to the disk. */
  public void wrote(long bytes) {
    observer.wrote(bytes);
  }
}
