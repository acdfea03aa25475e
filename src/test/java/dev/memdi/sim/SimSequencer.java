package dev.memdi.sim;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Revision;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.leaderless.conditional.Sequencer;
import dev.memdi.leaderless.core.Decisions;
import dev.memdi.leaderless.wire.DecisionsCodec;
import dev.memdi.leaderless.wire.StatesCodec;
import dev.memdi.linearizability.PlainStore;
import dev.memdi.sim.engine.SimNode;
import dev.memdi.sim.engine.World;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** A keyspace with leaders that decides for simulated partitions. */
final class SimSequencer {
  /** For partitions whose clients use no conditions. */
  static final Sequencer NONE =
      new Sequencer() {
        @Override
        public void submit(Operation operation, Duration timeout, Consumer<Outcome> whenDone) {
          whenDone.accept(new Outcome.Refused(new Refusal.Unavailable("there is no sequencer")));
        }

        @Override
        public boolean isOnDisk() {
          return false;
        }

        @Override
        public Bytes random(int length) {
          throw new IllegalStateException("there is no sequencer");
        }
      };

  private final World world;
  private final RandomGenerator random;
  private final RandomGenerator secrets = new SplittableRandom(1);
  private final boolean isOnDisk;
  private final List<Bytes> journal = new ArrayList<>();
  private PlainStore store = new PlainStore();
  private final Set<String> unreachable = new TreeSet<>();
  private Consumer<SimNode> whenDecided = node -> {};
  private Consumer<SimNode> whenSecretIsDrawn = node -> {};
  private Bytes latestSecret = Bytes.EMPTY;
  private boolean storesPlain;
  private long revision;

  SimSequencer(World world, boolean isOnDisk) {
    this.isOnDisk = isOnDisk;
    this.world = world;
    this.random = world.random().split();
  }

  /**
   * Sets a hook that runs after the sequencer accepts a node's writes, before the node learns of
   * it.
   */
  void whenDecided(Consumer<SimNode> action) {
    whenDecided = action;
  }

  /** Sets a hook that runs when a node creates a secret, before it sends it to others. */
  void whenSecretIsDrawn(Consumer<SimNode> action) {
    whenSecretIsDrawn = action;
  }

  /** Sets whether it stores decisions without encryption, as release 0.1.0 wrote them. */
  void storePlain(boolean now) {
    storesPlain = now;
  }

  /** Decrypts a value with the secret that was drawn last. */
  private Bytes plain(Bytes value) {
    var secret = new DecisionsCodec.Secret(0, latestSecret);
    Decisions decisions = DecisionsCodec.read(value, secret);
    ByteWriter out = new ByteWriter();
    out.putSigned(decisions.lastStamp());
    out.putList(decisions.writes(), put -> StatesCodec.write(put, out));
    return out.toBytes();
  }

  /** All nodes have stopped. */
  void restart() {
    store = isOnDisk ? store : new PlainStore();
  }

  /** Whether any value that it has ever stored contains this text. */
  boolean hasStored(String text) {
    return journal.stream()
        .anyMatch(value -> new String(value.array(), StandardCharsets.ISO_8859_1).contains(text));
  }

  void cutOff(String node) {
    unreachable.add(node);
  }

  void heal() {
    unreachable.clear();
  }

  private Duration delay() {
    return Duration.ofNanos(100_000 + random.nextInt(2_000_000));
  }

  /** Returns a node's access to this sequencer. */
  Sequencer from(SimNode node) {
    return new Sequencer() {
      @Override
      public void submit(Operation operation, Duration timeout, Consumer<Outcome> whenDone) {
        world.schedule(delay(), () -> arrive(node, operation, timeout, whenDone));
      }

      @Override
      public boolean isOnDisk() {
        return isOnDisk;
      }

      @Override
      public Bytes random(int length) {
        byte[] bytes = new byte[length];
        secrets.nextBytes(bytes);
        if (length == DecisionsCodec.SECRET_BYTES) {
          latestSecret = Bytes.wrap(bytes);
          whenSecretIsDrawn.accept(node);
        }
        return Bytes.wrap(bytes);
      }
    };
  }

  private void arrive(
      SimNode node, Operation operation, Duration timeout, Consumer<Outcome> whenDone) {
    if (unreachable.contains(node.name())) {
      answer(node, timeout, whenDone, new Outcome.Refused(new Refusal.Unavailable("cut off")));
      return;
    }
    if (storesPlain && operation instanceof Operation.Set set) {
      operation = new Operation.Set(set.key(), plain(set.value()), set.expiry(), set.condition());
    }
    if (operation instanceof Operation.Set set) {
      journal.add(set.value());
    }
    boolean writes = operation instanceof Operation.Write;
    Object result = store.apply(operation, world.nanos(), new Revision(++revision));
    Outcome outcome =
        PlainStore.told(
            result, writes ? new Assurance.Acknowledged(Ack.QUORUM) : new Assurance.Linearizable());
    if (writes && outcome instanceof Outcome.Done) {
      whenDecided.accept(node);
    }
    if (unreachable.contains(node.name()) || random.nextInt(50) == 0) {
      answer(
          node,
          timeout,
          whenDone,
          writes
              ? new Outcome.Unknown("the answer is lost")
              : new Outcome.Refused(new Refusal.Unavailable("the answer is lost")));
    } else {
      answer(node, delay(), whenDone, outcome);
    }
  }

  private void answer(SimNode node, Duration after, Consumer<Outcome> whenDone, Outcome outcome) {
    int incarnation = node.incarnation();
    world.schedule(
        after,
        () -> {
          if (node.alive() && node.incarnation() == incarnation) {
            whenDone.accept(outcome);
          }
        });
  }
}
