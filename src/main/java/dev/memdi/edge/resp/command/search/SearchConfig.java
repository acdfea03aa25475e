package dev.memdi.edge.resp.command.search;

import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import dev.memdi.command.scan.Glob;
import dev.memdi.config.SearchParameters;
import dev.memdi.config.SettingRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.NodeParameters;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import dev.memdi.search.SearchException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** {@code FT.CONFIG}: the parameters {@code search-*} of {@code CONFIG}, by their earlier names. */
final class SearchConfig {
  private SearchConfig() {}

  static int defaultDialect(Call call) {
    return Integer.parseInt(value(call, SearchParameters.DIALECT));
  }

  private static String value(Call call, SettingRow row) {
    return NodeParameters.value(row, call.backend().live());
  }

  static Plan get(Call call) {
    Glob wanted = Glob.of(Bytes.utf8(call.option(2)));
    return new Plan.Now(() -> {
      Map<String, Reply> found = new TreeMap<>();
      SearchParameters.BY_EARLIER_NAME.forEach((name, row) -> {
        if (wanted.matches(Bytes.utf8(name))) {
          found.put(name, Reply.bulk(value(call, row)));
        }
      });
      return call.client().version() == 2
          ? Reply.arrayOf(
              found.entrySet(), it -> Reply.array(Reply.bulk(it.getKey()), it.getValue()))
          : Reply.map(found);
    });
  }

  /** Runs as {@code CONFIG SET}. */
  static Plan set(Call call) {
    SettingRow row = SearchParameters.BY_EARLIER_NAME.get(call.option(2));
    if (row == null) {
      throw new CommandException(
          "Invalid option "
              + SearchException.show(call.argument(2))
              + ": FT.CONFIG GET * lists those of memdi");
    }
    if (row.scope() != SettingRow.Scope.NO_EFFECT) { // it changes the results of all keyspaces
      call.node().check("config|set", Need.OPERATE);
    }
    List<Bytes> words =
        List.of(call.argument(0), call.argument(1), Bytes.utf8(row.name()), call.argument(3));
    Call renamed = new Call(call.command(), words, call.client(), call.backend(), call.database());
    return call.backend().commands().named("config|set").orElseThrow().action().plan(renamed);
  }
}
