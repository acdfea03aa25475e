package dev.memdi.edge.resp.dispatch;

import dev.memdi.edge.resp.protocol.Reply;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates replies, and turns every failure into an error reply. */
public final class ReplyBuilder {
  static final String INTERNAL = "ERR internal error; see the log of the node for details";

  private static final Logger LOG = LoggerFactory.getLogger(ReplyBuilder.class);

  private ReplyBuilder() {}

  public static Reply of(Plan.Keyed keyed, StepAnswers answers) {
    return of(() -> keyed.reply().apply(answers));
  }

  public static Reply of(Supplier<Reply> making) {
    try {
      return making.get();
    } catch (RuntimeException e) { // without a reply, the client would mismatch all later ones
      return of(e);
    }
  }

  public static Reply of(RuntimeException failure) {
    if (failure instanceof CommandException error) {
      return Reply.error(error.line());
    }
    LOG.error("creating a reply failed with an internal error", failure);
    return Reply.error(INTERNAL);
  }
}
