package dev.memdi.api.codec;

import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import java.util.List;
import java.util.Optional;

/**
 * A change of the {@link Freeze} of all shards of a keyspace.
 *
 * @param millis the length of a pause; 0 for the other kinds
 */
public record FreezeChange(Kind kind, long millis) {
  public enum Kind {
    FREEZE,
    THAW,
    PAUSE_WRITES,
    PAUSE_ALL,
    UNPAUSE
  }

  /** The positions are stored, so new kinds go last. */
  private static final List<Kind> KINDS =
      List.of(Kind.FREEZE, Kind.THAW, Kind.PAUSE_WRITES, Kind.PAUSE_ALL, Kind.UNPAUSE);

  public FreezeChange(Kind kind) {
    this(kind, 0);
  }

  /**
   * The request to the coordinator of shard 0. Like that of a backup, it is a script without
   * arguments. Its time holds the length, and its seed the kind.
   */
  public Operation.Exec request() {
    Step script = new Step.Script(List.of(), List.of(), 0, millis, KINDS.indexOf(kind) + 1L);
    return new Operation.Exec(new Operation.Steps(List.of(), List.of(script)), false);
  }

  /** The change that an operation asks for, if it is such a {@link #request}. */
  public static Optional<FreezeChange> of(Operation operation) {
    if (operation instanceof Operation.Exec exec
        && exec.steps().steps().size() == 1
        && exec.steps().steps().getFirst() instanceof Step.Script script
        && script.words().isEmpty()
        && script.seed() > 0
        && script.seed() <= KINDS.size()) {
      return Optional.of(
          new FreezeChange(KINDS.get((int) script.seed() - 1), script.epochMillis()));
    }
    return Optional.empty();
  }

  public void write(ByteWriter out) {
    out.putVarint(KINDS.indexOf(kind));
    out.putSigned(millis);
  }

  public static FreezeChange read(ByteReader in) {
    Kind kind = KINDS.get((int) in.takeUpTo(KINDS.size() - 1, "the kind of a freeze"));
    return new FreezeChange(kind, in.takeSigned());
  }
}
