package dev.memdi.cli.backup;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.NodeClient.RefusedException;
import dev.memdi.cli.client.Retry;
import dev.memdi.recovery.backup.Part;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Writes keys of a backup into one keyspace, with retries. A key that the cluster refuses is
 * reported, and the others are written. A method throws if the cluster takes no keys at all; some
 * may have been written by then. One thread at a time may use it.
 */
public final class RestoredKeys {
  private static final Map<String, String> ABSENT = Map.of("If-None-Match", "*");
  private static final Map<String, String> PRESENT = Map.of("If-Match", "*");

  /** The problems that one key or the size of a batch can cause. */
  private static final List<String> KEY_PROBLEMS =
      List.of(
          "condition-failed", "impossible", "internal", "needs-leader", "siblings", "wrong-type");

  /** The conditions that the first piece of a collection tries before it does without. */
  private static final int MAX_CONDITIONS = 4;

  /** A node reads the contexts of these keys in turn, and its replicas may be far apart. */
  private static final int MAX_KEYS_WITH_CONTEXTS = 64;

  private final NodeClient node;
  private final Retry retry;
  private final Part.Keyspace keyspace;
  private final boolean hasLeaders;
  private final RestoredTtls ttls;
  private final BiConsumer<Key, String> failures;
  private final String parameters;

  /**
   * @param keyspace as the cluster has it
   * @param failures gets each key that is not written, once, with the reason
   */
  public RestoredKeys(
      NodeClient node,
      Retry retry,
      Part.Keyspace keyspace,
      boolean hasLeaders,
      RestoredTtls ttls,
      BiConsumer<Key, String> failures) {
    this.node = node;
    this.retry = retry;
    this.keyspace = keyspace;
    this.hasLeaders = hasLeaders;
    this.ttls = ttls;
    this.failures = failures;
    this.parameters = "?ack=quorum&timeout=15s&keyspace=" + keyspace.name();
  }

  String name() {
    return keyspace.name();
  }

  /** A string has the same value in each attempt, so a late duplicate does no harm. */
  public void writeStrings(List<Result.Entry> entries) throws IOException {
    if (entries.size() <= MAX_KEYS_WITH_CONTEXTS || !KeyspaceList.wantsContexts(keyspace)) {
      Optional<RefusedException> refusal = refusalOf(() -> postStrings(ttls.now(entries, false)));
      if (refusal.isEmpty()) {
        return;
      } else if (entries.size() == 1) {
        failures.accept(entries.getFirst().key(), String.valueOf(refusal.get().getMessage()));
        return;
      }
    }
    writeStrings(entries.subList(0, entries.size() / 2));
    writeStrings(entries.subList(entries.size() / 2, entries.size()));
  }

  private void postStrings(List<Result.Entry> entries) throws IOException {
    String target = "/strings" + parameters + (hasLeaders ? "" : "&read=quorum");
    // a node is faster with a page that has no TTL
    for (var page :
        entries.stream().collect(Collectors.groupingBy(it -> it.ttl().isPresent())).values()) {
      var _ = node.post(target, CopyStream.pageBytes(page).array());
    }
  }

  /** Writes whole collections. A late duplicate replaces each with the same elements. */
  void writeCollections(List<Result.Entry> parts) throws IOException {
    if (refusalOf(() -> postParts(parts, Map.of())).isEmpty()) {
      return;
    }
    List<Integer> starts =
        IntStream.range(1, parts.size())
            .filter(i -> !parts.get(i).key().equals(parts.get(i - 1).key()))
            .boxed()
            .toList();
    if (starts.isEmpty()) {
      inPieces().write(parts);
    } else {
      int half = starts.get(starts.size() / 2);
      writeCollections(parts.subList(0, half));
      writeCollections(parts.subList(half, parts.size()));
    }
  }

  Pieces inPieces() {
    return new Pieces();
  }

  /** Writes one large collection, piece by piece. */
  final class Pieces {
    private final long begunNanos = System.nanoTime();
    private Optional<Duration> ttl = Optional.empty(); // when the first piece was sent
    private String revision = ""; // after the last piece; empty if that is unknown
    private Optional<String> lastElement = Optional.empty(); // its path below that of the key
    private boolean hasEnded; // the key has failed or expired

    void write(List<Result.Entry> parts) throws IOException {
      if (hasEnded) {
        return;
      }
      Key key = parts.getFirst().key();
      boolean begins = CollectionPart.of(parts.getFirst().value()).first();
      if (begins) {
        ttl = ttls.now(parts.subList(0, 1), true).getFirst().ttl();
      }
      Optional<RefusedException> refusal =
          begins ? replace(parts) : refusalOf(() -> extend(key, parts));
      if (refusal.isEmpty()) {
        CollectionPart last = CollectionPart.of(parts.getLast().value());
        lastElement = pathOfLast(last);
        // The last parts of a hash are the TTLs of its fields, whose expiry changes the revision.
        revision = last.type() == CollectionType.HASH && last.part() > 0 ? "" : revision;
        return;
      }
      if (refusal.get().isSizeRelated() && parts.size() > 1) {
        write(parts.subList(0, parts.size() / 2));
        write(parts.subList(parts.size() / 2, parts.size()));
        return;
      }
      hasEnded = true;
      Duration age = Duration.ofNanos(System.nanoTime() - begunNanos);
      if (!refusal.get().is("condition-failed")) {
        String reason = refusal.get().getMessage();
        failures.accept(key, reason + (begins ? "" : ". The cluster has only a part of it"));
      } else if (refusal.get().revision() != 0) {
        failures.accept(
            key,
            "a client changed it while its parts were written. Keep clients out, and restore it again");
      } else if (ttl.filter(left -> left.compareTo(age) <= 0).isEmpty()) {
        failures.accept(
            key,
            "it was deleted or evicted while its parts were written. Keep clients out, and give"
                + " the keyspace space for all keys");
      }
    }

    /**
     * Writes the first piece. A late duplicate of it would delete the later pieces, so it holds
     * only for the revision that the key has. A hash whose fields expire may never keep a revision
     * for long enough. The piece then has no condition, and its outcome must be known.
     */
    private Optional<RefusedException> replace(List<Result.Entry> parts) throws IOException {
      Map<String, String> next = hasLeaders ? ABSENT : Map.of();
      for (int i = 0; i < MAX_CONDITIONS; i++) {
        Map<String, String> condition = next;
        Optional<RefusedException> refusal =
            refusalOf(() -> revision = postParts(parts, condition));
        if (refusal.filter(it -> it.is("condition-failed")).isEmpty()) {
          return refusal;
        }
        long revision = refusal.get().revision();
        next = revision == 0 ? ABSENT : Map.of("If-Match", "\"" + revision + '"');
      }
      return refusalOf(() -> {
        try {
          postParts(parts, Map.of());
        } catch (IOException e) {
          if (e instanceof RefusedException refused && !refused.mayBeDone()) {
            throw e;
          }
          String reason = "the outcome of its first part is unknown: " + e.getMessage();
          throw new RefusedException(409, true, reason, "urn:memdi:impossible");
        }
      });
    }

    /**
     * Writes a later piece at the revision of the last, so that it adds nothing to a key that a
     * client has replaced. After an unknown outcome that revision is unknown too, and the key need
     * only exist: a duplicate writes the same elements.
     */
    private void extend(Key key, List<Result.Entry> parts) throws IOException {
      if (!hasLeaders && !key.bytes().isEmpty()) { // no condition here, and no path for that key
        try {
          node.send("GET", path(key) + "/type?read=quorum&timeout=15s&keyspace=" + name());
        } catch (RefusedException e) {
          if (e.is("not-found")) {
            throw new RefusedException(412, false, "it is gone", "urn:memdi:condition-failed");
          } else if (e.isTransient()) {
            throw e;
          }
        }
      }
      if (!revision.isEmpty()) {
        try {
          revision = postParts(parts, Map.of("If-Match", '"' + revision + '"'));
          return;
        } catch (IOException e) {
          if (!(e instanceof RefusedException refused) || refused.mayBeDone()) {
            revision = "";
            throw e;
          } else if (!refused.is("condition-failed") || !hasLastElement(key)) {
            throw e;
          }
        }
      }
      revision = postParts(parts, hasLeaders ? PRESENT : Map.of());
    }

    /** Tells a hash or set that a client has only changed from one that it has replaced. */
    private boolean hasLastElement(Key key) throws IOException {
      if (lastElement.isEmpty()) {
        return false;
      }
      try {
        node.send(
            "GET",
            path(key) + lastElement.get() + "?read=linearizable&timeout=15s&keyspace=" + name());
        return true;
      } catch (RefusedException e) {
        if (e.isTransient()) {
          throw e;
        }
        return false;
      }
    }
  }

  /** Empty for other types, whose layout a client's change may not fit into. */
  private static Optional<String> pathOfLast(CollectionPart part) {
    return part.needsCommands() || part.elements().isEmpty()
        ? Optional.empty()
        : Optional.of(
            (part.type() == CollectionType.HASH ? "/fields/" : "/members/")
                + escape(part.elements().getLast().name()));
  }

  /** Returns the key's revision after a write with a condition; empty if the node names none. */
  private String postParts(List<Result.Entry> parts, Map<String, String> headers)
      throws IOException {
    byte[] page = CopyStream.pageBytes(ttls.now(parts, true)).array();
    return node.writeKey("POST", "/collections" + parameters, headers, page);
  }

  /** Retries a write until it is done, or refused because of its keys or its size. */
  private Optional<RefusedException> refusalOf(Retry.Attempt write) throws IOException {
    try {
      return retry.get(() -> {
        write.run();
        return Optional.empty();
      });
    } catch (RefusedException e) {
      if ((e.isSizeRelated() && !e.is("no-such-keyspace"))
          || KEY_PROBLEMS.stream().anyMatch(e::is)) {
        return Optional.of(e);
      }
      throw e;
    }
  }

  private static String path(Key key) {
    return "/kv/" + escape(key.bytes());
  }

  private static String escape(Bytes name) {
    return HexFormat.of().withPrefix("%").withUpperCase().formatHex(name.array());
  }
}
