package dev.memdi.cli.admin;

import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.cli.client.PrefixReport;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.LocalTime;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The memory by prefix in {@code memdi top}. It is measured once, since that reads all keys. */
final class TopPrefixes {
  @Option(
      names = "--prefixes",
      arity = "0..1",
      paramLabel = "KEYSPACE",
      description = "Also show a keyspace's memory by key prefix, as it was at the start.")
  private @Nullable String keyspace;

  private @Nullable PrefixReport report;
  private String title = "";

  boolean areWanted() {
    return keyspace != null;
  }

  void measure(NodeClient node, PrintWriter err) throws IOException {
    if (keyspace != null) {
      String query = keyspace.isEmpty() ? "" : "&keyspace=" + ClusterCommand.escape(keyspace);
      report = PrefixReport.read(node, "/prefixes?limit=5" + query, err);
      title = "Memory by prefix at %tT".formatted(LocalTime.now(ZoneId.systemDefault()));
    }
  }

  void print(PrintWriter out) {
    if (report != null) {
      out.println();
      out.println(title);
      report.print(out);
    }
  }
}
