package dev.memdi.access;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The actions of one run of a script for the audit log. They travel with the script's reply to the
 * node that received the request, which knows the caller and has its other lines.
 */
public final class ScriptAudit {
  /** What the requesting node wants reported. */
  public enum Scope {
    NOTHING,
    /** Denials and flushes. */
    EVENTS,
    /** Also each written key. */
    WRITES
  }

  /** The target lacks the keyspace, which only the requesting node knows by name. */
  private record Action(String word, Bytes target, boolean isDenied) {}

  /** The report is part of the answer. Its keys may take one such part of the answer's limit. */
  private static final int PARTS = 32;

  private static final int BYTES_OF_ACTION = 10;

  private final Scope scope;
  private final Set<Action> actions = new LinkedHashSet<>();
  private int denials;
  private long remainingBytes; // for the names of further written keys
  private @Nullable Bytes unlisted; // the common prefix of the written keys beyond that

  public ScriptAudit(Scope scope, long answerBytes) {
    this.scope = scope;
    this.remainingBytes = answerBytes / PARTS;
  }

  /** The target of {@code flushall} or {@code flushdb} in the audit log. */
  public static String targetOfFlush(String command, String keyspace, String database) {
    return command.equals("flushall") ? keyspace : keyspace + "/" + database;
  }

  public boolean includesWrites() {
    return scope == Scope.WRITES;
  }

  public void wrote(Bytes key) {
    if (!includesWrites()) {
      return;
    }
    Action write = new Action(Verb.WRITE.word(), key, false);
    if (remainingBytes > 0) {
      remainingBytes -= actions.add(write) ? BYTES_OF_ACTION + key.length() : 0;
    } else if (!actions.contains(write)) {
      unlisted = unlisted == null ? key : commonPrefix(unlisted, key);
    }
  }

  private static Bytes commonPrefix(Bytes one, Bytes other) {
    int length = Arrays.mismatch(one.array(), other.array());
    return length < 0 ? one : Bytes.copyOf(one.array(), 0, length);
  }

  public void flushed(String command, int database) {
    actions.add(new Action(command, Bytes.utf8(Integer.toString(database)), false));
  }

  /** {@code word} is a verb, or a command with an empty target. */
  public void denied(String word, Bytes target) {
    if (denials < AuditTrail.MAX_DENIALS) {
      int kept = Math.min(target.length(), AuditTrail.MAX_DENIED);
      Action denial = new Action(word, Bytes.copyOf(target.array(), 0, kept), true);
      denials += actions.add(denial) ? 1 : 0;
    }
  }

  /** Adds the report to a script's reply. That it wrote nothing is worth a report too. */
  public Result attachTo(Result.Replied reply) {
    if (scope == Scope.NOTHING || (actions.isEmpty() && !includesWrites())) {
      return reply;
    }
    if (unlisted != null) {
      actions.add(new Action(Verb.WRITE.word(), unlisted.concat(Bytes.utf8("*")), false));
    }
    ByteWriter out = new ByteWriter();
    for (Action action : actions) {
      out.putText(action.word);
      out.putBytes(action.target);
      out.putBoolean(action.isDenied);
    }
    return new Result.Many(List.of(reply, new Result.Replied(ReplyValue.bulk(out.toBytes()))));
  }

  /**
   * Records the report in a script's result, and returns the bare reply. Empty without a report.
   */
  public static Optional<Result> record(
      Result result, String keyspace, Caller caller, AuditLog audit) {
    if (!(result instanceof Result.Many(List<Result> parts)
        && parts.getLast() instanceof Result.Replied(ReplyValue.Bulk(Bytes report)))) {
      return Optional.empty();
    }
    Caller script = new Caller(caller.origin().ofScript(), caller.current());
    for (ByteReader in = new ByteReader(report); in.remaining() > 0; ) {
      String word = in.takeText();
      String name = in.takeBytes().utf8();
      boolean isDenied = in.takeBoolean();
      String target =
          switch (word) {
            case "read", "write" -> keyspace + "/" + name;
            default -> isDenied ? name : targetOfFlush(word, keyspace, name);
          };
      audit.record(
          script, word, target, isDenied ? AuditLog.Outcome.DENIED : AuditLog.Outcome.DONE);
    }
    return Optional.of(parts.getFirst());
  }
}
