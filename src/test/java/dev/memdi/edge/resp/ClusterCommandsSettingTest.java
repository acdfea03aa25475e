package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.admin.AdminCommand;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.testing.Await;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code memdi.node.resp.cluster-commands}. */
@Tag("cluster")
class ClusterCommandsSettingTest {
  private static final String KEY = "memdi.node.resp.cluster-commands";
  private static final String DISABLED = "-ERR This instance has cluster support disabled";

  @Test
  void runningNodeRefusesAllClusterCommandsWhileTheSettingIsOff() {
    try (RespNode node = RespNode.start(1);
        RawRespClient client = node.raw(0)) {
      assertThat(client.call("CLUSTER", "SLOTS")).startsWith("[[:0, ");

      set(node, Optional.of("off"));

      Await.value("the refusal", () -> client.call("CLUSTER", "SLOTS"), DISABLED::equals);
      for (Command command : StandardCommands.table().all()) {
        if (command.group().equals("cluster") && !command.name().equals("cluster")) {
          List<String> arguments = new ArrayList<>(List.of(command.name().split("\\|", -1)));
          arguments.addAll(Collections.nCopies(Math.abs(command.arity()) - arguments.size(), "1"));
          assertThat(client.call(arguments.toArray(String[]::new)))
              .as("%s", arguments)
              .isEqualTo(DISABLED);
        }
      }
      try (RawRespClient redirected =
          node.server("memdi.node.resp { redirect = on, cluster-commands = off }").raw(0)) {
        assertThat(redirected.call("CLUSTER", "SLOTS")).startsWith("[[:0, ");
      }
      set(node, Optional.empty());
      Await.value("the slots", () -> client.call("CLUSTER", "SLOTS"), it -> it.startsWith("["));
    }
  }

  private static void set(RespNode node, Optional<String> value) {
    var _ =
        node.cluster()
            .node(0)
            .clusterAdministration()
            .execute(new AdminCommand.ChangeSetting(KEY, value))
            .toCompletableFuture()
            .join();
  }
}
