package dev.memdi.routing.guard;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.memdi.access.Grant;
import dev.memdi.access.Grants;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import java.lang.management.ManagementFactory;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The connections of a user share whatever grows with its rules. */
class SharedPermissionsTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private static User user(Stream<Grant> grants) {
    return new User("shop", List.of(), new Grants(grants.toList()));
  }

  /** The bytes that the guards of a new connection allocate until it has run a script. */
  private static long bytesOfConnection(User user, String keyspace) {
    long before = THREADS.getCurrentThreadAllocatedBytes();
    var _ = PermittedKeys.of(user, keyspace, false).allowed();
    var _ = user.grants().channels(Verb.PUBLISH);
    var _ = user.grants().channels(Verb.SUBSCRIBE);
    return THREADS.getCurrentThreadAllocatedBytes() - before;
  }

  @Test
  void furtherConnectionsAndKeyspacesTakeLittleHeapWhateverThePatterns() {
    var verbs = EnumSet.of(Verb.READ, Verb.WRITE, Verb.PUBLISH, Verb.SUBSCRIBE);
    User user =
        user(
            IntStream.range(0, 200)
                .mapToObj(
                    n -> new Grant(verbs, Optional.empty(), Bytes.utf8(n + ":"), n % 2 == 0)));

    assertThat(bytesOfConnection(user, "default")).isGreaterThan(10_000);
    assertThat(bytesOfConnection(user, "default")).isLessThan(1_000);
    assertThat(bytesOfConnection(user, "carts")).isLessThan(1_000);
  }

  @Test
  void keyspacesShareOnlyTheGrantsThatNameNone() {
    Grant everywhere = new Grant(EnumSet.of(Verb.READ), Optional.empty(), Bytes.utf8("z"));
    User user = user(Stream.of(Grant.parse("read a/x"), Grant.parse("read b/y"), everywhere));

    assertThat(Stream.of("c", "a", "b", "d", "a"))
        .map(keyspace -> PermittedKeys.of(user, keyspace, false))
        .map(permissions ->
            Stream.of("x", "y", "z")
                .filter(key -> permissions.readable().matches(Bytes.utf8(key)))
                .toList()
                .toString())
        .containsExactly("[z]", "[x, z]", "[y, z]", "[z]", "[x, z]");
  }

  @Test
  void nodesOfOneProcessKeepTheirOwnAuditOfScripts() {
    assertThat(PermittedKeys.of(User.ANYBODY, "default", false).allowed().commands())
        .contains("@events");
    assertThat(PermittedKeys.of(User.ANYBODY, "default", true).allowed().commands())
        .contains("@writes");
  }
}
