package dev.memdi.edge.resp.plan;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Maps failed operations to Redis errors. If an error does not start with {@code UNKNOWN}, the
 * operation was certainly not executed.
 */
public final class Errors {
  public static final String INTERNAL = "ERR internal error; see the log of the node for details";

  static final String DENIED = "NOPERM ";

  private static final Logger LOG = LoggerFactory.getLogger(Errors.class);

  private static final String WRONG_TYPE =
      "WRONGTYPE Operation against a key holding the wrong kind of value";

  private Errors() {}

  public static CommandException of(Outcome.Unknown unknown) {
    return new CommandException("UNKNOWN the write may have been done: " + unknown.why());
  }

  public static CommandException of(Refusal refusal) {
    return new CommandException(line(refusal));
  }

  @SuppressWarnings("DoNotCallSuggester") // meant for Optional.ifPresent
  public static void raise(Refusal refusal) {
    throw of(refusal);
  }

  /** Creates a reply, and turns any failure into an error reply. */
  public static Reply replyOrError(Supplier<Reply> reply) {
    try {
      return reply.get();
    } catch (RuntimeException e) { // without a reply, the client would mismatch all later ones
      return reply(e);
    }
  }

  public static Reply reply(RuntimeException failure) {
    if (failure instanceof CommandException error) {
      return Reply.error(error.line());
    }
    LOG.error("creating a reply failed with an internal error", failure);
    return Reply.error(INTERNAL);
  }

  /** For a transaction of which nothing was executed. */
  public static CommandException aborted(Refusal refusal) {
    return new CommandException("EXECABORT Transaction discarded because of: " + line(refusal));
  }

  public static String line(Refusal refusal) {
    return switch (refusal) {
      case Refusal.NotAnInteger _ -> "ERR value is not an integer or out of range";
      case Refusal.Overflow _ -> "ERR increment or decrement would overflow";
      case Refusal.CrossShard _ ->
          "CROSSSLOT Keys in request are in different shards: give them a common {hash tag},"
              + " or use a keyspace with one shard";
      case Refusal.Busy busy when busy.equals(Refusal.Busy.FULL) ->
          "OOM command not allowed when used memory > 'maxmemory'."; // clients search for this text
      case Refusal.Busy busy when busy.isLackOfRoom() -> "OOM " + busy.message();
      case Refusal.Busy busy -> "BUSY " + busy.message();
      case Refusal.Unavailable unavailable -> "CLUSTERDOWN " + unavailable.message();
      case Refusal.Invalid invalid when invalid.isWrongType() -> WRONG_TYPE;
      case Refusal.Invalid invalid when invalid.isDenied() -> DENIED + invalid.message();
      case Refusal.Invalid invalid when invalid.isLackOfLeaders() ->
          "NEEDLEADER " + invalid.message();
      case Refusal.Invalid invalid when invalid.isAboutSiblings() ->
          "SIBLINGS " + invalid.message();
      case Refusal.Invalid invalid when invalid.isLackOfContext() ->
          "NEEDCONTEXT " + invalid.message();
      case Refusal.ConditionFailed _,
          Refusal.TooLarge _,
          Refusal.AckUnavailable _,
          Refusal.Invalid _ ->
          "ERR " + refusal.message();
    };
  }
}
