package dev.memdi.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.CollectionType;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeyspaceState;
import dev.memdi.command.RandomState;
import dev.memdi.command.SampleRequests;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import dev.memdi.testing.SharesClusters;
import java.io.IOException;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The state that {@link RoundTripTest} copies has everything that a client can write. */
@Tag("cluster")
@SharesClusters
@Tag("long")
@Tag("ci")
class RandomStateTest {
  @Test
  void stateHasEveryTypeAndUsesEveryWriteCommand() throws IOException {
    try (RespNode node = RespNode.sharedOne();
        RawRespClient client = node.raw(0)) {
      Set<String> used = RandomState.write(client, 1, 10, 1024);
      KeyspaceState state = KeyspaceState.read(client);

      assertThat(used)
          .containsAll(
              SampleRequests.groups().stream()
                  .flatMap(group -> group.commands().stream())
                  .filter(row -> row.has(DataCommand.Trait.WRITE))
                  .map(DataCommand::name)
                  .toList());
      assertThat(state.types())
          .contains("string")
          .containsAll(Stream.of(CollectionType.values()).map(CollectionType::text).toList())
          .hasSize(CollectionType.values().length + 1);
      assertThat(state.values().keySet().stream().filter(it -> it.key().isEmpty()))
          .hasSameSizeAs(state.types());
      assertThat(state.deadlines().keySet())
          .anyMatch(it -> it.field() == null)
          .anyMatch(it -> it.field() != null);
      assertThat(state.libraries()).contains("library2");
    }
  }
}
