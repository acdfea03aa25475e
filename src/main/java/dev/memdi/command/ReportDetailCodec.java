package dev.memdi.command;

import dev.memdi.api.Step;
import dev.memdi.command.ScriptReport.Detail;

/**
 * Encodes the {@link Detail} that a script reports as the last word of {@link
 * Step.Script.Allowed#commands}, where logs have it. The word can be read and added without
 * decoding the permissions before it, which may be large.
 */
public final class ReportDetailCodec {
  private static final String CHANGES = "@changes ";
  private static final String COMMANDS = "@commands ";

  private ReportDetailCodec() {}

  public static Detail decode(Step.Script script) {
    String text = script.reportsReads() ? script.allowed().commands() : "";
    return text.endsWith(COMMANDS)
        ? Detail.COMMANDS
        : text.endsWith(CHANGES) ? Detail.CHANGES : Detail.READS;
  }

  /** The script with a request for at least this detail. */
  public static Step.Script request(Detail detail, Step.Script script) {
    return detail.compareTo(decode(script)) > 0
        ? script.reportingReads().with(encode(detail, script.allowed()))
        : script.reportingReads();
  }

  /** The script with other permissions, and its own detail. */
  public static Step.Script withPermissions(Step.Script script, Step.Script.Allowed allowed) {
    return script.with(encode(decode(script), allowed));
  }

  private static Step.Script.Allowed encode(Detail detail, Step.Script.Allowed to) {
    String word = detail == Detail.COMMANDS ? COMMANDS : CHANGES;
    return detail == Detail.READS
        ? to
        : new Step.Script.Allowed(to.read(), to.write(), to.publish(), to.commands() + word);
  }
}
