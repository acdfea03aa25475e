package dev.memdi.raft.core.loss;

import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Revision;
import dev.memdi.api.Status;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.raft.core.log.Entry;
import java.util.function.Consumer;

/**
 * An unconditional set that was removed from a log, and what is known about it.
 *
 * @param stamp the shard time at which it was first in the log
 * @param by the new leader, as text
 * @param commit the commit index when it was removed: at that point, the store knows whether the
 *     write had been applied before
 * @param asked whether the store has confirmed that it had not
 */
record RemovedWrite(
    Id id,
    Key key,
    long revision,
    long term,
    long stamp,
    String by,
    long atMillis,
    long commit,
    boolean asked,
    State state) {

  /** Identifies a write, independent of its place in the log. */
  record Id(long incarnation, long sequence) {
    static Id of(LoggedCommand.Client client) {
      return new Id(client.incarnation(), client.sequence());
    }
  }

  enum State {
    /** Its edge may send it again. */
    OPEN,
    /**
     * Its edge does not send it again. It is lost, unless the store reports that it was applied
     * before.
     */
    GIVEN_UP,
    LOST,
    UNDECIDED
  }

  /** Passes to {@code visitor} the writes of an entry whose clients may have received an answer. */
  static void in(
      Entry entry,
      String by,
      long atMillis,
      long commit,
      State state,
      Consumer<RemovedWrite> visitor) {
    long[] revision = {entry.first()};
    entry.forEachCommand(command -> {
      if (command instanceof LoggedCommand.Client client
          && client.write() instanceof Operation.Set set
          && set.condition() instanceof Condition.Always) {
        visitor.accept(
            new RemovedWrite(
                Id.of(client),
                set.key(),
                revision[0],
                entry.term(),
                entry.stamp(),
                by,
                atMillis,
                commit,
                false,
                state));
      }
      revision[0] += command.indices();
    });
  }

  boolean isOpen() {
    return state == State.OPEN;
  }

  /** Whether its outcome is still open. */
  boolean isPending() {
    return state == State.OPEN || state == State.GIVEN_UP;
  }

  boolean isLost() {
    return state == State.LOST;
  }

  boolean asks() {
    return isPending() && !asked;
  }

  int keyBytes() {
    return key.bytes().length();
  }

  RemovedWrite givenUp() {
    return isOpen() ? with(asked, asked ? State.LOST : State.GIVEN_UP) : this;
  }

  /** The store has not applied it before. */
  RemovedWrite notDoneBefore() {
    return with(true, state == State.GIVEN_UP ? State.LOST : state);
  }

  /** The store had already applied later entries when it was asked. */
  RemovedWrite tooLate() {
    return state == State.GIVEN_UP ? undecided() : this;
  }

  RemovedWrite undecided() {
    return isPending() ? with(asked, State.UNDECIDED) : this;
  }

  private RemovedWrite with(boolean nowAsked, State other) {
    return new RemovedWrite(id, key, revision, term, stamp, by, atMillis, commit, nowAsked, other);
  }

  Status.Loss loss(int shard) {
    return new Status.Loss(
        shard, key, new Revision(revision), id.incarnation, id.sequence, atMillis, isLost(), why());
  }

  private String why() {
    String removed = "%s, and its log does not have this write of term %d".formatted(by, term);
    return switch (state) {
      case OPEN -> removed + "; it may be sent again";
      case GIVEN_UP ->
          removed + ", and it was not sent again; whether it was applied before is not known yet";
      case LOST ->
          removed + ", and it was not sent again; with ack=leader it may have been acknowledged";
      case UNDECIDED ->
          "%s, and a snapshot replaced the log that would show this write of term %d: the snapshot"
                  .formatted(by, term)
              + " may contain it or not";
    };
  }
}
