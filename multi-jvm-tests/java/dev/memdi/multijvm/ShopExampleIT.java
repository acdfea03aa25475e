package dev.memdi.multijvm;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A copy of {@code examples/shop} builds outside the checkout, and passes its own tests. */
@Tag("long")
@Tag("release")
class ShopExampleIT {
  @TempDir private Path folder;

  @AfterEach
  void removeRepository() throws Exception {
    TestCommand.run(folder, List.of("rm", "-r", "repository"));
  }

  @Test
  void copyPassesItsTests() throws Exception {
    Path shop = Maven.copy(Path.of("examples/shop"), folder.resolve("shop"));

    TestCommand.run(Maven.in(shop, Maven.repositoryWithMemdi(folder), "test"));

    assertThat(Files.readString(shop.resolve("target/surefire-reports/shop.CartTest.txt")))
        .contains("Tests run: 1, Failures: 0, Errors: 0, Skipped: 0");
    assertThat(shop.resolve("data")).as("the application's real data").doesNotExist();
  }
}
