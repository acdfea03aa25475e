package dev.memdi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.memdi.node.startup.NodeConfig;
import java.util.Map;
import org.apache.pekko.cluster.ConfigValidation;
import org.apache.pekko.cluster.Invalid;
import org.apache.pekko.cluster.Valid;
import org.junit.jupiter.api.Test;

class KeyspacesCheckTest {
  private static Config config(String layout) {
    return ConfigFactory.parseMap(Map.of(KeyspacesCheck.KEY, layout));
  }

  private static ConfigValidation check(Config theirs, Config ours) {
    return new KeyspacesCheck().check(theirs, ours);
  }

  @Test
  void oneListMayContinueWhereTheOtherEnds() {
    Config shorter = config("default:8:sync");
    Config longer = config("default:8:sync,cache:4:memory");

    assertThat(check(shorter, longer)).isEqualTo(Valid.getInstance());
    assertThat(check(longer, shorter)).isEqualTo(Valid.getInstance());
    assertThat(check(longer, longer)).isEqualTo(Valid.getInstance());
  }

  @Test
  void whatDiffersIsNamed() {
    assertThat(check(config("default:8:sync"), config("default:8:memory")))
        .isInstanceOfSatisfying(
            Invalid.class,
            invalid ->
                assertThat(invalid.errorMessages().mkString())
                    .isEqualTo(
                        "memdi.keyspaces: keyspace 1 is default:8:sync there and"
                            + " default:8:memory here"));
  }

  @Test
  void memberLeavesTheVerdictToANodeThatCanNameTheDifference() {
    Config joining = config("default:8:memory").withFallback(named(""));
    Config member = config("default:8:sync");

    assertThat(check(joining, member)).isEqualTo(Valid.getInstance());
    assertThat(check(member, joins(joining))).isInstanceOf(Invalid.class);
    assertThat(new KeyspacesCheck().advice("default:8:sync", "default:8:memory"))
        .contains(
            "the cluster: default:8:sync",
            "this node:   default:8:memory",
            "Set memdi.cluster.durability = sync,");
    assertThat(new KeyspacesCheck().advice("default:8:memory,b:1:sync", "default:8:sync,b:1:sync"))
        .contains("Set memdi.cluster.durability = memory, or that durability for keyspace default");
    assertThat(new KeyspacesCheck().advice("default:8:sync", "default:4:sync"))
        .doesNotContain("Set ");
  }

  @Test
  void missingKeyCountsAsNoClusterName() {
    ClusterNameCheck names = new ClusterNameCheck();
    Config keyless = ConfigFactory.empty();

    assertThat(names.check(keyless, named(""))).isEqualTo(Valid.getInstance());
    assertThat(names.check(keyless, joins(named("")))).isEqualTo(Valid.getInstance());
    assertThat(names.check(keyless, named("shop"))).isInstanceOf(Invalid.class);
    assertThat(names.check(keyless, joins(named("shop")))).isInstanceOf(Invalid.class);
    assertThat(names.check(named("shop"), joins(named("")))).isInstanceOf(Invalid.class);
  }

  @Test
  void copiesCannotBeAddedOrRemovedWhileOtherNodesRun() {
    CopiesCheck check = new CopiesCheck();
    Config some = leaderless(", copies = 3");
    Config all = leaderless("");

    assertThat(check.check(all, joins(some))).isInstanceOf(Invalid.class);
    assertThat(check.check(some, joins(all))).isInstanceOf(Invalid.class);
    assertThat(check.check(leaderless(", copies = 2"), joins(some))).isEqualTo(Valid.getInstance());
    assertThat(check.check(ConfigFactory.empty(), joins(some))).isEqualTo(Valid.getInstance());
    assertThat(check.advice("-a,-carts", "-a,+carts")).contains("carts", "stop all nodes");
  }

  private static Config leaderless(String more) {
    return NodeConfig.of(
        ConfigFactory.parseString(
            "memdi.keyspaces = [{ name = default }, { name = carts, mode = leaderless%s }]"
                .formatted(more)));
  }

  private static Config named(String name) {
    return ConfigFactory.parseMap(Map.of(ClusterNameCheck.KEY, name));
  }

  private static Config joins(Config config) {
    return config.withFallback(ConfigFactory.parseMap(Map.of(JoinCheck.JOINS, true)));
  }

  @Test
  void aNodeThatSaysNothingIsLetIn() {
    assertThat(check(ConfigFactory.empty(), config("default:8:sync")))
        .isEqualTo(Valid.getInstance());
  }

  @Test
  void whatPekkoIsToSendAlongIsNamed() {
    assertThat(new KeyspacesCheck().requiredKeys().mkString()).isEqualTo(KeyspacesCheck.KEY);
  }
}
