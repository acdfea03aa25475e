package dev.memdi.leaderless.core;

import dev.memdi.api.Key;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.KeyVersions;
import dev.memdi.leaderless.core.version.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Gives conditional writes their dots before the sequencer accepts them. They have a writer of
 * their own. If a proposal is rejected, the next one reuses its dots, so version vectors get no
 * gaps.
 */
public final class ProposedWrites {
  private final long writer;
  private final List<Put.Item> items = new ArrayList<>();
  private long used;

  /**
   * @param incarnation the writer of this replica's other writes
   */
  public ProposedWrites(long incarnation) {
    this.writer = writer(incarnation);
  }

  /** Maps a replica's writer to the writer of its proposals, and back. */
  static long writer(long incarnation) {
    return ~incarnation;
  }

  /** The writer of the replica that has made a proposal. */
  public static long author(Put proposal) {
    return writer(proposal.brings().first().writer());
  }

  /**
   * Adds a write to the proposal.
   *
   * @param before all versions of the key, which the write replaces
   * @param seen their causal context
   * @param written the new version with its dot; empty to delete the key
   */
  public void add(
      Key key, List<Version> before, DotSet seen, Function<Dot, Optional<Version>> written) {
    Dot dot = new Dot(writer, used + items.size() + 1);
    List<Version> after = new ArrayList<>();
    for (Version version : before) {
      if (version.isCounter()) {
        after.add(version.isCancelled() ? version : version.cancelledBy(dot));
      }
    }
    written.apply(dot).ifPresent(after::add);
    items.add(new Put.Item(key, new KeyVersions(after, seen), DotSet.of(dot)));
  }

  /** Ends the proposal. The causal context that all its keys have in common is stored once. */
  public Put take() {
    DotSet seen = items.isEmpty() ? DotSet.NONE : items.getFirst().state().open();
    for (Put.Item item : items) {
      seen = seen.intersect(item.state().open());
    }
    List<Put.Item> proposed = new ArrayList<>();
    for (Put.Item item : items) {
      DotSet rest = item.state().open().without(seen);
      KeyVersions state = new KeyVersions(item.state().versions(), rest);
      proposed.add(new Put.Item(item.key(), state, item.brings()));
    }
    items.clear();
    return new Put(new Put(seen, proposed).brings().union(seen), proposed);
  }

  /** The last proposal was accepted, or may have been. */
  public void use(Put proposal) {
    used += proposal.items().size();
  }
}
