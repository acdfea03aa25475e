package dev.memdi.cli.security;

import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.memdi.api.admin.AdminCommand.ChangeUser;
import dev.memdi.cli.client.ClusterCommand;
import dev.memdi.cli.client.NodeClient;
import dev.memdi.json.UsersJson;
import dev.memdi.json.VerdictJson;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The users of a cluster, as {@code memdi user} reaches them through a node. */
record ClusterUsers(NodeClient node) {
  private static final String ROUTE = "/cluster/users";

  UsersJson list() throws IOException {
    return node.get(ROUTE, UsersJson.class);
  }

  /** Returns the node's message. */
  String change(String name, List<String> rules, ChangeUser.Expected expected) throws IOException {
    String body = new JsonMapper().writeValueAsString(Map.of("rules", rules));
    String query = "&expect=" + expected.name().toLowerCase(Locale.ROOT);
    return message(node.send("POST", target(name) + query, body));
  }

  /** Returns the node's message. */
  String remove(String name) throws IOException {
    return message(node.send("DELETE", target(name)));
  }

  private static String target(String name) {
    return ROUTE + "/" + ClusterCommand.escape(name) + ClusterCommand.query(Map.of());
  }

  private static String message(String answer) throws IOException {
    return ClusterCommand.parse(answer, VerdictJson.class).message();
  }
}
