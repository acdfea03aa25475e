package dev.memdi.routing.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.Caller;
import dev.memdi.access.CommandPermissions;
import dev.memdi.access.Grant;
import dev.memdi.access.Grants;
import dev.memdi.access.Origin;
import dev.memdi.access.User;
import dev.memdi.api.Bytes;
import dev.memdi.routing.PlainRouter;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchPermitTest {
  private User user = reader(CommandPermissions.UNSTATED);

  private static User reader(CommandPermissions commands) {
    return new User("shop", List.of(), new Grants(List.of(Grant.parse("read")), commands));
  }

  @Test
  void watchEndsWhenItsUserLosesTheCommandGet() {
    Caller caller = new Caller(new Origin("http", "127.0.0.1"), () -> user);
    WatchPermit permit = new WatchPermit(caller, null, new PlainRouter(), Bytes.EMPTY);

    user = reader(new CommandPermissions(CommandPermissions.Kind.ALL_BUT, List.of("set")));
    assertThat(permit.hasSamePermissions()).isTrue();
    user = reader(new CommandPermissions(CommandPermissions.Kind.ALL_BUT, List.of("get")));
    assertThat(permit.hasSamePermissions()).isFalse();
  }
}
