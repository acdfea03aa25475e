package dev.memdi.edge.resp.plan;

import dev.memdi.api.Refusal;
import dev.memdi.command.CommandException;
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

  /** The start of the error for a transaction of which nothing was executed. */
  public static final String ABORTED = "EXECABORT Transaction discarded because of: ";

  private static final Logger LOG = LoggerFactory.getLogger(Errors.class);

  private Errors() {}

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

  /** Throws the error {@code ERR} with that message if a command is invalid. */
  public static void refuseIf(boolean invalid, String why) {
    if (invalid) {
      throw new CommandException("ERR " + why);
    }
  }

  /** For a transaction of which nothing was executed. */
  public static CommandException aborted(Refusal refusal) {
    return new CommandException(ABORTED + CommandException.line(refusal));
  }
}
