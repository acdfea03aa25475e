package dev.memdi.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.OtherJvm;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class UserFileLockTest {
  @Test
  void anotherProcessGetsTheLockOnlyAfterItsRelease(@TempDir Path folder) throws Exception {
    Path users = folder.resolve("users.conf");
    try (UserFileLock _ = UserFileLock.of(users, Duration.ZERO)) {
      assertThat(OtherJvm.run(LockAttempt.class, List.of(), users)).contains("another process");
    }
    assertThat(OtherJvm.run(LockAttempt.class, List.of(), users)).isEqualTo("locked");
  }

  static final class LockAttempt {
    private LockAttempt() {}

    static void main(String[] arguments) {
      try (UserFileLock _ = UserFileLock.of(Path.of(arguments[0]), Duration.ZERO)) {
        System.out.println("locked");
      } catch (IOException e) {
        System.out.println(e.getMessage());
      }
    }
  }
}
