package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.FirstAdmin;
import dev.memdi.access.Secrets;
import dev.memdi.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

/** A cluster of the last release with users is upgraded, and then gets a secret. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ClusterSecretIT {
  private static final String ADMIN = Secrets.generate();
  private static final String STEP = "asks other nodes for no secret";

  @TempDir static Path directory;

  @RegisterExtension
  final RealCluster cluster =
      RealCluster.direct(1)
          .on(new PlainDisks())
          .preparing(node -> {
            node.install(Optional.of(Release.LAST));
            node.set("memdi.access.file", quoted(directory.resolve("users.conf")));
            node.authenticate(FirstAdmin.NAME, ADMIN);
            node.serveResp();
          });

  @BeforeAll
  void prepare() throws Exception {
    Release.LAST.build();
    FirstAdmin.create(directory.resolve("users.conf"), ADMIN);
  }

  private static String quoted(Path path) {
    return "\"" + path + "\"";
  }

  @Test
  void strangersStayOutBeforeAndAfterTheLastStep() throws Exception {
    List<Node> members = List.copyOf(cluster.nodes());
    try (Jedis admin = admin(members.getFirst())) {
      admin.set("key", "value");
    }
    for (Node node : members) {
      node.terminate();
      node.install(Optional.empty());
      node.start();
      cluster.awaitWhole();
    }
    assertThat(warnings(members.getFirst())).contains(STEP);
    assertStops(withoutUsers("forgetful"), "the cluster has a file of users");
    assertOldStrangerGetsNothing(members.getFirst());
    assertStops(upgraded("early"), "start it with memdi.cluster.authentication = off");

    Node.terminateAtOnce(members);
    members.forEach(node -> node.set("memdi.cluster.authentication", "on"));
    Node.startAtOnce(members);
    cluster.awaitWhole();
    assertThat(warnings(members.getFirst())).doesNotContain(STEP);
    assertNewNodesNeedTheSecretAndTheUsers();

    Node last = members.getLast();
    last.terminate();
    last.set("memdi.cluster.authentication", "auto");
    Files.delete(directory.resolve("cluster-secret"));
    assertStops(last, "secret, which is missing now");
  }

  private void assertNewNodesNeedTheSecretAndTheUsers() throws Exception {
    assertWaits(withoutUsers("plain"), "ask for a secret or a certificate");
    Node wrong = upgraded("wrong");
    wrong.set(
        "memdi.cluster.secret-file",
        quoted(Files.writeString(directory.resolve("other"), Secrets.generate())));
    assertWaits(wrong, "have another secret");
    Node door = withoutUsers("door");
    door.set("memdi.cluster.secret-file", quoted(directory.resolve("cluster-secret")));
    assertStops(door, "the cluster has a file of users");

    Node right = upgraded("right");
    right.start();
    Await.until("the new node", () -> Await.unless(right.isReady(), "it is not ready"));
    try (Jedis admin = admin(right)) {
      assertThat(admin.get("key")).isEqualTo("value");
    }
  }

  /** It tries from its first moment to its last. */
  private void assertOldStrangerGetsNothing(Node member) throws Exception {
    Node old = withoutUsers("old");
    old.install(Optional.of(Release.LAST));
    old.start();
    List<String> answers = new ArrayList<>();
    Await.until(
        "the stranger ends",
        () -> {
          try (Jedis anybody = new Jedis("127.0.0.1", old.respPort())) {
            answers.add(anybody.get("key"));
            answers.add(anybody.aclSetUser("guest", "on", ">guest", "~*", "+@all"));
          } catch (JedisException e) {
            // it is not open yet, or refuses
          }
          return Await.unless(!old.isAlive(), "it lives");
        });
    cluster.forget(old);
    assertThat(answers).isEmpty();
    assertThat(old.said()).doesNotContain("the ID of the cluster");
    try (Jedis admin = admin(member)) {
      assertThat(admin.aclUsers()).doesNotContain("guest");
    }
  }

  private Node upgraded(String name) {
    Node node = cluster.add(name);
    node.install(Optional.empty());
    return node;
  }

  private Node withoutUsers(String name) {
    Node node = upgraded(name);
    node.set("memdi.access.file", "\"\"");
    return node;
  }

  private void assertStops(Node node, String why) throws Exception {
    node.start();
    node.expectEnd();
    node.awaitEnd();
    assertThat(node.exitCode()).isNotZero();
    assertThat(node.said()).contains(why);
    cluster.forget(node);
  }

  private void assertWaits(Node node, String why) throws Exception {
    node.start();
    Await.until("the reason", () -> Await.unless(node.said().contains(why), node.said()));
    assertThat(node.said()).doesNotContain("joined the cluster");
    assertThat(cluster.nodes().getFirst().cluster().toString()).doesNotContain(node.name());
    node.kill();
    cluster.forget(node);
  }

  private static String warnings(Node node) throws Exception {
    return node.json("/cluster/health").path("warnings").toString();
  }

  private static Jedis admin(Node node) {
    Jedis redis = new Jedis("127.0.0.1", node.respPort(), 60_000);
    redis.auth(FirstAdmin.NAME, ADMIN);
    return redis;
  }
}
