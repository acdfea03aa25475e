package dev.memdi.edge.resp.command.server;

import dev.memdi.access.AuditLog;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** {@code ACL LOG}: the last denials and failed attempts to sign in, with the fields of Redis. */
final class AclLog {
  private static final int USUAL_ENTRIES = 10;

  private AclLog() {}

  static Plan plan(Call call) {
    call.checkAtMostOneArgument();
    if (call.size() == 3 && call.option(2).equals("RESET")) {
      return Plan.ok(() -> call.backend().denials().reset());
    }
    long most = call.size() == 3 ? Math.max(call.integer(2), 0) : USUAL_ENTRIES;
    return new Plan.Now(() -> {
      long now = call.backend().clock().epochMillis();
      List<AuditLog.Entry> entries = call.backend().denials().entries();
      return Reply.array(entries.stream().limit(most).map(entry -> describe(entry, now)).toList());
    });
  }

  private static Reply describe(AuditLog.Entry entry, long now) {
    String user = entry.user().isEmpty() ? SignInCommands.DEFAULT : entry.user();
    Reply time = Reply.integer(entry.epochMillis());
    Map<String, Reply> about = new LinkedHashMap<>();
    about.put("count", Reply.integer(1));
    about.put("reason", Reply.bulk(reason(entry)));
    about.put("context", Reply.bulk("toplevel"));
    about.put("object", Reply.bulk(entry.target().isEmpty() ? entry.action() : entry.target()));
    about.put("username", Reply.bulk(user));
    about.put(
        "age-seconds",
        Reply.bulk(String.format(Locale.ROOT, "%.3f", (now - entry.epochMillis()) / 1000.0)));
    about.put(
        "client-info",
        Reply.bulk(
            "addr=%s cmd=%s user=%s".formatted(entry.origin().address(), entry.action(), user)));
    about.put("entry-id", time); // the entries have no numbers
    about.put("timestamp-created", time);
    about.put("timestamp-last-updated", time);
    return Reply.map(about);
  }

  private static String reason(AuditLog.Entry entry) {
    return switch (entry.action()) {
      case "read", "write" -> "key";
      case "publish", "subscribe" -> "channel";
      case "sign-in" -> "auth";
      default -> "command";
    };
  }
}
