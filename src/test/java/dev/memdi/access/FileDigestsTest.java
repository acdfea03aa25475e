package dev.memdi.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.config.UserFeed;
import dev.memdi.config.UserFeed.Digests;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FileDigestsTest {
  private static final String BOB = "users.bob.roles = [reader]";

  private final List<Integer> rounds = new ArrayList<>(); // of each hash
  private final UserFeed feed = new UserFeed();
  private UserList file = new UserList(List.of(), User.NOBODY);

  /** Each call takes a new salt, as each node does. */
  private static UserList file(String password, String others) throws UserFileException {
    String text =
        "users.admin { roles = [admin], secrets = [\"%s\"] }\n%s"
            .formatted(Secrets.storedPassword(password, StoredSecret.MIN_ROUNDS), others);
    return new UserList(new UserText(text, "users.conf").accounts(), User.NOBODY);
  }

  private FileDigests nodeWith(String secret) {
    return new FileDigests(feed, () -> file, Optional.of(secret), this::quickHash);
  }

  private Bytes quickHash(Bytes password, Bytes salt, int asked) {
    rounds.add(asked);
    return Secrets.pbkdf2(password, salt, StoredSecret.MIN_ROUNDS);
  }

  private Digests digests(String cluster, String secret, UserList users) {
    file = users;
    feed.setCatalogId(cluster);
    nodeWith(secret).resalt();
    return feed.fileDigests();
  }

  @Test
  void onlyEqualFilesOfOneClusterHaveEqualDigests() throws UserFileException {
    Digests first = digests("a", "horse", file("horse", ""));
    Digests second = digests("a", "horse", file("horse", ""));

    assertThat(second.exact()).isNotEqualTo(first.exact());
    assertThat(second.resalted()).isNotEmpty().isEqualTo(first.resalted());
    assertThat(
            List.of(
                digests("a", "staple", file("staple", "")),
                digests("a", "horse", file("horse", BOB)),
                digests("b", "horse", file("horse", ""))))
        .map(Digests::resalted)
        .doesNotContain(first.resalted(), "");
  }

  @Test
  void passwordThatTheFileLacksGivesOnlyTheExactDigest() throws UserFileException {
    assertThat(digests("a", "horse", file("staple", ""))).isEqualTo(new Digests(file.digest(), ""));
  }

  @Test
  void passwordIsHashedInAllRoundsAndOnlyAfterAChange() throws UserFileException {
    file = file("horse", "");
    FileDigests node = nodeWith("horse");
    node.resalt();
    node.publish();
    assertThat(feed.fileDigests()).as("before the salt is known").isEqualTo(Digests.NONE);

    feed.setCatalogId("a");
    node.resalt();
    node.resalt();
    assertThat(rounds).containsExactly(StoredSecret.MIN_ROUNDS, Secrets.ROUNDS);

    file = file("horse", BOB);
    node.publish();
    assertThat(feed.fileDigests()).isEqualTo(Digests.NONE);
    node.resalt();
    assertThat(feed.fileDigests().exact()).isEqualTo(file.digest());
  }
}
