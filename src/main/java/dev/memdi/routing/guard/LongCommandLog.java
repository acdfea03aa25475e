package dev.memdi.routing.guard;

import dev.memdi.access.Caller;
import dev.memdi.api.Bytes;
import dev.memdi.api.jdk.Digests;
import dev.memdi.routing.SlowExecution;
import dev.memdi.routing.Submission;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes a caller's long commands and scripts to the node's log, and passes on all slow ones. */
public record LongCommandLog(Caller caller, Supplier<String> keyspace, Consumer<SlowExecution> next)
    implements Submission.Listener {
  /** Other clients notice a command of this length, whatever the threshold of the slow log is. */
  public static final long LONG_NANOS = 1_000_000_000;

  private static final Logger LOG = LoggerFactory.getLogger(LongCommandLog.class);

  @Override
  public void ranSlowly(SlowExecution execution) {
    if (execution.nanos() >= LONG_NANOS) {
      write(nameOf(execution) + " ran", execution.nanos());
    }
    next.accept(execution);
  }

  public void write(String what, long nanos) {
    LOG.warn(
        "{} for {} ms in keyspace {}, for user {} at {} ({})",
        what,
        nanos / 1_000_000,
        keyspace.get(),
        caller.user().isAnonymous() ? "default" : caller.user().name(),
        caller.origin().address(),
        caller.origin().protocol());
  }

  /** Arguments may be secret, so only what names a script or a function is among it. */
  private static String nameOf(SlowExecution execution) {
    String name = execution.name();
    List<Bytes> words = execution.words();
    return switch (words.size() < 2 ? "" : name) {
      case "EVAL", "EVAL_RO" ->
          name
              + " of script "
              + HexFormat.of().formatHex(Digests.sha1().digest(words.get(1).array()));
      case "EVALSHA", "EVALSHA_RO", "FCALL", "FCALL_RO" ->
          name + " " + words.get(1).utf8().replaceAll("\\W", "?");
      default -> name;
    };
  }
}
