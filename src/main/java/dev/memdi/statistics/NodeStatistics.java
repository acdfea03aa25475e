package dev.memdi.statistics;

import dev.memdi.api.Bytes;
import dev.memdi.api.Keyspace;
import dev.memdi.routing.ForwardingRouter;
import dev.memdi.routing.Latencies;
import dev.memdi.routing.Router;
import dev.memdi.routing.Routers;
import dev.memdi.routing.Submission;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * The counters and latencies of one node since its start, for {@code INFO}, {@code /metrics} and
 * the console. They only grow: subtract two snapshots for an interval. Thread-safe.
 */
public final class NodeStatistics implements Extension {
  private static final ExtensionId<NodeStatistics> ID =
      new ExtensionId<>() {
        @Override
        public NodeStatistics createExtension(ActorSystem<?> system) {
          return new NodeStatistics();
        }
      };

  /** The way by which a request has reached the node. */
  public enum Protocol {
    REDIS,
    HTTP,
    GRPC,
    JAVA;

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * All figures at one time. Only the leader of a shard counts its expired and evicted keys, so the
   * figures of all nodes can be added.
   */
  public record Snapshot(
      Map<Protocol, Latencies.Counts> latencies,
      long hits,
      long misses,
      long expired,
      long evicted) {}

  private final Map<Protocol, Latencies> latencies = new EnumMap<>(Protocol.class);
  private final LongAdder hits = new LongAdder();
  private final LongAdder misses = new LongAdder();
  private final KeySampling sampling = new KeySampling();
  private final long startedAt = System.nanoTime();
  private volatile KeyCounts keys = new KeyCounts() {};
  private final Instant started = Instant.now();
  private volatile ScriptCounts scripts =
      new ScriptCounts() {

        @Override
        public void countErrors(String code, int times) {}

        @Override
        public void countCalls(String command, int calls, int rejected, int failed) {}
      };
  private volatile Optional<InfoSource> info = Optional.empty();
  private volatile Supplier<ErasureStatus> erasure = () -> ErasureStatus.NONE;

  /** Answers {@code INFO} for the scripts that this node runs. */
  public interface InfoSource {
    String text(List<Bytes> arguments, boolean detailed);
  }

  /** Takes the commands and the caught errors of the scripts that this node runs. */
  public interface ScriptCounts {
    void countCalls(String command, int calls, int rejected, int failed);

    void countErrors(String code, int times);
  }

  /** The figures of the node's replicas. */
  public interface KeyCounts {
    default long expired() {
      return 0;
    }

    default long evicted() {
      return 0;
    }

    /** The bytes of all data on this node. */
    default long usedMemory() {
      return 0;
    }

    /** Whether a replica can't write its log, or the disk of an engine is full. */
    default boolean hasFailingDisk() {
      return false;
    }

    /** The number of keys with a TTL in one database of a keyspace. */
    default long withTtl(Keyspace keyspace, int database) {
      return 0;
    }
  }

  private NodeStatistics() {
    Stream.of(Protocol.values()).forEach(protocol -> latencies.put(protocol, new Latencies()));
  }

  public static NodeStatistics of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  public void countKeysBy(KeyCounts replicas) {
    keys = replicas;
  }

  public KeyCounts keys() {
    return keys;
  }

  public void countScriptsIn(ScriptCounts counts) {
    scripts = counts;
  }

  public ScriptCounts scripts() {
    return scripts;
  }

  public void answerInfoBy(InfoSource source) {
    info = Optional.of(source);
  }

  /** Empty if this node does not serve the Redis protocol. */
  public Optional<InfoSource> info() {
    return info;
  }

  public Instant startedAt() {
    return started;
  }

  public Duration uptime() {
    return Duration.ofNanos(System.nanoTime() - startedAt);
  }

  /** The number of answered requests, of all protocols. */
  public long requests() {
    return latencies.values().stream().mapToLong(each -> each.counts().total()).sum();
  }

  public Snapshot snapshot() {
    Map<Protocol, Latencies.Counts> counts = new EnumMap<>(Protocol.class);
    latencies.forEach((protocol, each) -> counts.put(protocol, each.counts()));
    return new Snapshot(counts, hits.sum(), misses.sum(), keys.expired(), keys.evicted());
  }

  void add(Protocol protocol, long nanos, int requests, int found, int missed) {
    Objects.requireNonNull(latencies.get(protocol)).add(nanos, requests);
    lookedUp(found, missed);
  }

  /** Counts hits and misses, on any thread. */
  public void lookedUp(long found, long missed) {
    if (found > 0) {
      hits.add(found);
    }
    if (missed > 0) {
      misses.add(missed);
    }
  }

  /** Wraps the routers of a protocol whose requests come one by one, to count each of them. */
  public Routers measuring(Protocol protocol, Routers routers) {
    return routers.with(router -> measuring(protocol, router));
  }

  private Router measuring(Protocol protocol, Router router) {
    return new ForwardingRouter() {
      @Override
      protected Router delegate() {
        return router;
      }

      @Override
      public void submit(Submission submission) {
        router.submit(counting(protocol, submission, router));
      }

      @Override
      protected Router around(Router view) {
        return view.equals(router) ? this : measuring(protocol, view);
      }
    };
  }

  private Submission counting(Protocol protocol, Submission submission, Router router) {
    boolean hasLeaders = router.hasLeaders();
    RequestTally tally = new RequestTally(this, protocol);
    tally.close(); // so the request counts before its client has the answer
    return submission.onOutcome(outcome -> {
      tally.answered(submission.operation(), outcome, hasLeaders);
      sampling.offer(router, submission.operation(), outcome, tally);
      submission.complete(outcome);
    });
  }

  public KeySampling sampling() {
    return sampling;
  }

  public ErasureStatus erasure() {
    return erasure.get();
  }

  public void showErasure(Supplier<ErasureStatus> latest) {
    erasure = latest;
  }
}
