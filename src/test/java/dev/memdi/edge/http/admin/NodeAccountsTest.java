package dev.memdi.edge.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.cluster.peer.SimulatedPeers;
import dev.memdi.edge.http.HttpEdgeFixture;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.memory.Use;
import dev.memdi.testing.Await;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NodeAccountsTest extends HttpEdgeFixture {
  @Test
  void accountHasTheDataAndEachChild() {
    NodeAccounts.share(system(), Peers.none());
    MemoryAccount account = MemoryAccount.of(system());
    account.countData(() -> 1200);
    account.child(Use.LOGS).waited();
    account.child(Use.LOGS).waited();
    account.child(Use.LOGS).refused();

    JsonNode node = get("/cluster/memory").is(200).json().at("/nodes/0");

    assertThat(node.get("data").toString())
        .isEqualTo("{\"used\":1200,\"limit\":%d}", account.rules().data());
    assertThat(node.findValuesAsText("child"))
        .isEqualTo(Stream.of(Use.values()).map(Use::label).toList());
    assertThat(node.at("/children/0").toString())
        .matches(
            "\\{\"child\":\"logs\",\"used\":0,\"limit\":[1-9]\\d+,\"waits\":2,\"refusals\":1}");
  }

  @Test
  void silentAndStartingNodesAreOmitted() {
    SimulatedPeers cluster = new SimulatedPeers(1);
    NodeAccounts.share(system(), cluster.start("other"));
    NodeAccounts.share(system(), cluster.start("silent"));
    var _ = cluster.start("starting"); // has no service for the question yet
    Peers own = cluster.start("own");
    NodeAccounts.share(system(), own);
    cluster.showAll();
    cluster.settle();
    cluster.setCutOff("silent", true);
    long before = own.position();

    var answer = CompletableFuture.supplyAsync(() -> get("/cluster/memory"));
    // nodes() waits for the lock of ask(), after which only this thread uses the simulation
    Await.value("the node has asked", own::position, position -> position > before);
    assertThat(own.nodes()).hasSize(3);
    cluster.run(2000);

    assertThat(answer.join().is(200).json().findValuesAsText("node"))
        .containsExactly("other", "own");
  }
}
