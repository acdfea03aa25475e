package dev.memdi.edge.resp.client;

import dev.memdi.edge.resp.protocol.ConnectionActivity;
import dev.memdi.routing.BlockingCall;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/** The flags and details of a client that {@code CLIENT LIST} shows. Thread-safe. */
public final class ClientStats {
  /** The last command that Redis shows for a client that has sent no valid one. */
  public static final String NO_COMMAND = "NULL";

  /** The flags of a client, in the order of {@code CLIENT LIST}. */
  public enum ClientFlag {
    MONITOR("O"),
    /** The client waits, as in {@code WAIT} or {@code BLPOP}, or for the end of a pause. */
    WAITS("b"),
    /** The connection closes after the pending replies. */
    ENDS("c"),
    READ_ONLY("r"),
    NO_EVICT("e"),
    NO_TOUCH("T");

    private final String letter;

    ClientFlag(String letter) {
      this.letter = letter;
    }

    public String letter() {
      return letter;
    }
  }

  private final ConnectionActivity connection;
  private final long since;
  private final Set<ClientFlag> flags = ConcurrentHashMap.newKeySet();
  private volatile Optional<BlockingCall> blocking = Optional.empty();
  private volatile boolean paused;
  private volatile String library = "";
  private volatile String libraryVersion = "";
  private final AtomicReference<String> command = new AtomicReference<>(NO_COMMAND);
  private final AtomicLong commandAt;

  /** {@code now} is the time of connection, by the node's wall clock in milliseconds. */
  public ClientStats(ConnectionActivity connection, long now) {
    this.connection = connection;
    this.since = now;
    this.commandAt = new AtomicLong(now);
  }

  public ConnectionActivity connection() {
    return connection;
  }

  public void set(ClientFlag flag, boolean on) {
    if (on) {
      flags.add(flag);
    } else {
      flags.remove(flag);
    }
  }

  public boolean is(ClientFlag flag) {
    return flags.contains(flag) || (flag == ClientFlag.WAITS && (paused || waiting().isPresent()));
  }

  /** Notes whether {@code CLIENT PAUSE} holds a command of the client. */
  public void setPaused(boolean isPaused) {
    if (paused != isPaused) { // each batch ends with this, and a store would cost a memory fence
      paused = isPaused;
    }
  }

  /** The blocking command that is being executed. */
  public Optional<BlockingCall> blocking() {
    return blocking;
  }

  public void setBlocking(Optional<BlockingCall> call) {
    blocking = call;
  }

  /** The blocking command, if it has found nothing. */
  public Optional<BlockingCall> waiting() {
    return blocking.filter(BlockingCall::isWaiting);
  }

  public void setLibrary(String chosen) {
    library = chosen;
  }

  public String library() {
    return library;
  }

  public void setLibraryVersion(String chosen) {
    libraryVersion = chosen;
  }

  public String libraryVersion() {
    return libraryVersion;
  }

  /**
   * Notes the start of a command. The writes are opaque to be cheap: other threads may see them
   * late.
   */
  public void recordCommand(String begun, long now) {
    if (!begun.equals(command.getPlain())) { // a store would cost a memory fence of the collector
      command.setOpaque(begun);
    }
    commandAt.setOpaque(now);
  }

  /** The last command that was started. */
  public String command() {
    return command.getOpaque();
  }

  public long millisSinceCommand(long now) {
    return now - commandAt.getOpaque();
  }

  public long age(long now) {
    return now - since;
  }
}
