package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandException;
import dev.memdi.command.Subscribed;
import dev.memdi.command.scan.Glob;
import java.util.ArrayList;
import java.util.List;

/** The subcommands of {@code PUBSUB} in a script. */
final class ScriptChannels {
  private static final int STEPS_PER_NAME = 32;

  private ScriptChannels() {}

  static ReplyValue names(ScriptRun run, Arguments in, Subscribed kind) {
    if (in.size() > 3) {
      throw CommandException.arity(in.command());
    }
    Glob glob = Glob.of(in.size() == 3 ? in.argument(2) : Bytes.utf8("*"));
    List<Bytes> found = new ArrayList<>();
    for (Bytes name : run.scripts.host.subscriptions(kind)) {
      run.lua.step(STEPS_PER_NAME + glob.work(name));
      if (glob.matches(name) && run.request.permissions().terms().subscribe().contains(name)) {
        found.add(name);
      }
    }
    return ReplyValue.array(found.stream().sorted().map(ReplyValue::bulk).toList());
  }

  static ReplyValue subscribers(ScriptRun run, Arguments in, Subscribed kind) {
    List<ReplyValue> counts = new ArrayList<>();
    for (int at = 2; at < in.size(); at++) {
      run.lua.step(STEPS_PER_NAME);
      Bytes name = in.argument(at);
      boolean isVisible = run.request.permissions().terms().subscribe().contains(name);
      counts.add(ReplyValue.bulk(name));
      counts.add(ReplyValue.integer(isVisible ? run.scripts.host.subscribers(kind, name) : 0));
    }
    return ReplyValue.array(counts);
  }
}
