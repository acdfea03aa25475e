package dev.memdi.leaderless.conditional;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.leaderless.core.Decisions;
import dev.memdi.leaderless.core.LeaderlessRules;
import dev.memdi.leaderless.core.PartitionState;
import dev.memdi.leaderless.core.ProposedWrites;
import dev.memdi.leaderless.core.Put;
import dev.memdi.leaderless.core.Replaced;
import dev.memdi.leaderless.core.replication.OtherReplicas;
import dev.memdi.leaderless.core.version.Dot;
import dev.memdi.leaderless.core.version.DotSet;
import dev.memdi.leaderless.core.version.TableKeys;
import dev.memdi.leaderless.core.version.Version;
import dev.memdi.leaderless.data.LocalWrites;
import dev.memdi.leaderless.log.LocalReplica;
import dev.memdi.leaderless.wire.DecisionsCodec;
import dev.memdi.leaderless.wire.DecisionsCodec.Secret;
import java.util.List;
import java.util.Optional;

/**
 * Ties the decisions in a {@link Sequencer} to the data of their partition. They are encrypted with
 * a secret that the partition stores like a key. If the data are gone, so is the secret, and the
 * decisions can neither come back nor be read from the sequencer's disk.
 *
 * <p>A quorum has a secret before it is used. So a replica that finds it in no quorum knows that
 * the data are gone.
 */
final class DecisionSecrets {
  private final PartitionState state;
  private final OtherReplicas others;
  private final LocalWrites writes;
  private final Sequencer sequencer;
  private final LeaderlessRules rules;
  private Optional<Secret> inUse = Optional.empty();
  private Optional<Dot> created = Optional.empty(); // the write of this replica's own secret

  DecisionSecrets(LocalReplica replica, LocalWrites writes, Sequencer sequencer) {
    this.state = replica.state();
    this.others = replica.others();
    this.writes = writes;
    this.sequencer = sequencer;
    this.rules = state.rules();
  }

  /** The keys to read from a quorum if this replica can't {@link #decode} a value by itself. */
  List<Key> needs(Bytes value) {
    return DecisionsCodec.secretName(value).map(TableKeys::secret).stream().toList();
  }

  /**
   * Decodes the sequencer's value. Empty if nothing shows that it belongs to the present data.
   *
   * @param ofQuorum the writes that other replicas have
   */
  Optional<Decisions> decode(Bytes value, DotSet ofQuorum) {
    Optional<Long> name = DecisionsCodec.secretName(value);
    if (name.isEmpty()) {
      DotSet known = state.versionVector().union(ofQuorum);
      Decisions plain = DecisionsCodec.read(value);
      boolean isKnown = plain.writes().stream().anyMatch(put -> isKnown(put, known));
      return rules.takesPlainDecisions(isKnown) ? Optional.of(plain) : Optional.empty();
    }
    Optional<Secret> secret = find(name.get());
    inUse = secret.or(() -> inUse);
    return secret.map(found -> DecisionsCodec.read(value, found));
  }

  /** Whether a decision builds on a write of the present data, or comes from a known replica. */
  private boolean isKnown(Put decision, DotSet writes) {
    return !decision.versionVector().intersect(writes).isEmpty()
        || others.hasMet(ProposedWrites.author(decision));
  }

  private Optional<Secret> find(long name) {
    return state.get(TableKeys.secret(name)).versions().stream()
        .findFirst()
        .map(version -> new Secret(name, version.value()));
  }

  /** Whether decisions can be {@linkplain #encode encoded} now. Creates a secret if none exists. */
  boolean prepare() {
    if (inUse.isPresent()) {
      return true;
    }
    if (created.isEmpty()) {
      Key row = TableKeys.secret(state.writer());
      Bytes key = sequencer.random(DecisionsCodec.SECRET_BYTES);
      writes.set(row, Replaced.of(DotSet.NONE), Version.NO_DEADLINE, key);
      created = Optional.of(state.get(row).versions().getFirst().dot());
    }
    if (rules.mayUseSecret(others.holders(DotSet.of(created.get()), false) >= others.quorum())) {
      inUse = find(state.writer());
    }
    return inUse.isPresent();
  }

  /** Encodes the value for the sequencer. {@link #prepare} must have succeeded in the same step. */
  Bytes encode(Decisions decisions) {
    return DecisionsCodec.write(
        decisions, inUse.orElseThrow(), sequencer.random(DecisionsCodec.NONCE_BYTES));
  }
}
