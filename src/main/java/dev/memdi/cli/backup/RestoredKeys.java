package dev.memdi.cli.backup;

import static dev.memdi.config.RequestDefaults.LONGEST_TTL;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Expiry;
import dev.memdi.api.HashSlot;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.api.codec.MalformedBytesException;
import dev.memdi.api.codec.OperationCodec;
import dev.memdi.api.codec.OutcomeCodec;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.Retry;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Writes keys of a backup into one keyspace, with retries. If a method throws, some of them may
 * have been set. Thread-safe.
 */
public final class RestoredKeys {
  private static final Retry RETRY = new Retry(Duration.ofMinutes(1));

  private static final Map<String, String> ABSENT = Map.of("If-None-Match", "*");

  /** The keys of one {@code /mset}, which may be a transaction of several shards. */
  private static final int MSET_KEYS = 256;

  private final NodeClient node;
  private final Part.Keyspace keyspace;
  private final boolean hasLeaders;
  private final String parameters;
  private volatile boolean canImport;

  /**
   * @param keyspace as the cluster has it
   */
  public RestoredKeys(NodeClient node, Part.Keyspace keyspace, boolean hasLeaders) {
    this.node = node;
    this.keyspace = keyspace;
    this.hasLeaders = hasLeaders;
    this.parameters = "?ack=quorum&timeout=15s&keyspace=" + keyspace.name();
    this.canImport = hasLeaders;
  }

  String name() {
    return keyspace.name();
  }

  /** A string has the same value in each attempt, so a late duplicate does no harm. */
  public void writeStrings(List<Result.Entry> entries) throws IOException {
    if (canImport && tryImport(entries)) {
      return;
    }
    for (int from = 0; from < entries.size(); from += MSET_KEYS) {
      setOrHalve(entries.subList(from, Math.min(entries.size(), from + MSET_KEYS)));
    }
  }

  /**
   * One attempt with the binary route of {@code memdi import}. After any failure, {@code /mset}
   * takes over: all releases and keyspaces have it, and its errors say whether to repeat.
   */
  private boolean tryImport(List<Result.Entry> entries) {
    Map<Integer, List<Step>> shards = new TreeMap<>();
    for (Result.Entry entry : entries) {
      Expiry expiry =
          entry.ttl().<Expiry>map(it -> new Expiry.After(within(it))).orElse(Expiry.NEVER);
      shards
          .computeIfAbsent(
              HashSlot.shardOf(HashSlot.of(entry.key()), keyspace.shards()), _ -> new ArrayList<>())
          .add(
              new Step.Make(
                  new Operation.Set(entry.key(), entry.value(), expiry, Condition.ALWAYS)));
    }
    ByteWriter out = new ByteWriter();
    shards.values().forEach(it -> OperationCodec.write(new Operation.Steps(List.of(), it), out));
    try {
      ByteReader in =
          new ByteReader(Bytes.wrap(node.post("/import" + parameters, out.toBytes().array())));
      for (int i = 0; i < shards.size(); i++) {
        if (!(OutcomeCodec.read(in) instanceof Outcome.Done(Result.Many(List<Result> results), _))
            || results.stream().anyMatch(Result.Failed.class::isInstance)) {
          return false;
        }
      }
      return true;
    } catch (IOException | MalformedBytesException e) {
      if (e instanceof NodeClient.RefusedException no && !no.isTransient() && !no.is("too-large")) {
        canImport = false;
      }
      return false;
    }
  }

  private void setOrHalve(List<Result.Entry> entries) throws IOException {
    boolean replaces = KeyspaceList.wantsContexts(keyspace);
    if (!fits(entries, replaces ? () -> replace(entries) : () -> set(entries))) {
      setOrHalve(entries.subList(0, entries.size() / 2));
      setOrHalve(entries.subList(entries.size() / 2, entries.size()));
    }
  }

  /** Writes whole collections. A late duplicate replaces each with the same elements. */
  void writeCollections(List<Result.Entry> parts) throws IOException {
    if (fits(parts, () -> postParts(parts, Map.of()))) {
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
    private Optional<Duration> ttl = Optional.empty();
    private boolean isGone;

    /**
     * A late duplicate of the first piece would delete the later ones. So each attempt holds only
     * for the revision that the key had before it.
     */
    void write(List<Result.Entry> parts) throws IOException {
      Result.Entry first = parts.getFirst();
      boolean begins = CollectionPart.of(first.value()).first();
      ttl = ttl.or(first::ttl);
      Retry.Attempt attempt =
          () -> {
            Map<String, String> condition = unchanged(first.key());
            isGone = !begins && condition.equals(ABSENT);
            try {
              if (!isGone) {
                postParts(parts, hasLeaders ? condition : Map.of());
              }
            } catch (NodeClient.RefusedException e) {
              throw e.is("condition-failed") ? new IOException(e.getMessage(), e) : e;
            }
          };
      if (!isGone && !fits(parts, attempt)) {
        write(parts.subList(0, parts.size() / 2));
        write(parts.subList(parts.size() / 2, parts.size()));
      }
      Duration age = Duration.ofNanos(System.nanoTime() - begunNanos);
      if (isGone && ttl.filter(left -> left.compareTo(age) <= 0).isEmpty()) {
        throw new IOException(
            first.key()
                + " was deleted or evicted while its parts were written. Keep clients out, and"
                + " give the keyspace room for all keys");
      }
    }
  }

  /** The condition that a key stays as it is. Earlier releases have none, or ignore it. */
  private Map<String, String> unchanged(Key key) throws IOException {
    String read = hasLeaders ? "linearizable" : "quorum";
    String target = path(key) + "/type?read=" + read + "&timeout=15s&keyspace=" + name();
    try {
      return node.header(target, "Memdi-Revision")
          .map(revision -> Map.of("If-Match", '"' + revision + '"'))
          .orElse(Map.of());
    } catch (NodeClient.RefusedException e) {
      if (e.isTransient()) {
        throw e;
      }
      return e.is("not-found") ? ABSENT : Map.of();
    }
  }

  private void postParts(List<Result.Entry> parts, Map<String, String> headers) throws IOException {
    node.writeKey(
        "POST", "/collections" + parameters, headers, CopyStream.pageBytes(parts).array());
  }

  /** Repeats a write until it is done. Returns false if the node wants fewer entries at a time. */
  private static boolean fits(List<Result.Entry> entries, Retry.Attempt write) throws IOException {
    try {
      RETRY.run(write);
      return true;
    } catch (NodeClient.RefusedException e) {
      if (!e.isSizeRelated() || entries.size() == 1) {
        throw new IOException(entries.getFirst().key() + ": " + e.getMessage(), e);
      }
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted");
    }
  }

  private void set(List<Result.Entry> entries) throws IOException {
    if (entries.size() == 1) {
      set(entries.getFirst(), Map.of());
      return;
    }
    ObjectNode body = JsonNodeFactory.instance.objectNode();
    ArrayNode sets = body.putArray("sets");
    for (Result.Entry entry : entries) {
      ObjectNode set = sets.addObject();
      set.put("keyBase64", entry.key().bytes().array());
      set.put("valueBase64", entry.value().array());
      entry.ttl().ifPresent(ttl -> set.put("ttl", text(ttl)));
    }
    node.send("POST", "/mset" + parameters, body.toString());
  }

  private void set(Result.Entry entry, Map<String, String> headers) throws IOException {
    String ttl = entry.ttl().map(left -> "&ttl=" + text(left)).orElse("");
    node.writeKey("PUT", path(entry.key()) + parameters + ttl, headers, entry.value().array());
  }

  /**
   * Replaces all siblings of each key. For keyspaces in which a write without a causal context adds
   * a sibling or is refused.
   */
  private void replace(List<Result.Entry> entries) throws IOException {
    for (Result.Entry entry : entries) {
      String context =
          node.context(path(entry.key()) + "?read=quorum&timeout=15s&keyspace=" + name());
      set(entry, Map.of(NodeClient.CONTEXT, context));
    }
  }

  private static Duration within(Duration ttl) {
    return ttl.compareTo(LONGEST_TTL) > 0
        ? LONGEST_TTL
        : Duration.ofMillis(Math.max(1, ttl.toMillis()));
  }

  private static String text(Duration ttl) {
    return within(ttl).toMillis() + "ms";
  }

  private static String path(Key key) {
    return "/kv/" + HexFormat.of().withPrefix("%").withUpperCase().formatHex(key.bytes().array());
  }
}
