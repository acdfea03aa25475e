package dev.memdi.edge.http;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.ConfigFactory;
import dev.memdi.access.Access;
import dev.memdi.access.FixedAccess;
import dev.memdi.config.LiveSettings;
import dev.memdi.documents.ShellPage;
import dev.memdi.routing.Routers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs a transcript of HTTP requests and the examples of docs/access.md against fakes, and compares
 * the responses exactly; with {@code -Ddocs.rewrite=true} writes them there instead. TourIT runs
 * the other pages on HTTP, which show a real cluster.
 */
@Tag("cluster")
@Tag("long")
@Tag("programs")
class DocumentedExamplesTest extends HttpEdgeFixture {
  private static final List<Path> PAGES =
      List.of(
          Path.of("src/test/resources/dev/memdi/edge/http/transcript.md"),
          Path.of("docs", "access.md"));

  private final FixedAccess access =
      new FixedAccess().with("shop", "mdi_EXAMPLE", "read,write default/orders:");

  /** Most examples are of a node without users. */
  @Override
  public Access access() {
    return access;
  }

  @Override
  public LiveSettings settings() {
    return LiveSettings.of(ConfigFactory.parseString("memdi.node.http.port = 0"));
  }

  @Override
  public Routers routers() {
    return new Routers(List.of(router, InMemoryRouter.cache()));
  }

  @Override
  public Duration heartbeat() {
    return Duration.ofSeconds(5); // when curl learns that nobody reads it any more
  }

  @Test
  void theExamplesAnswerAsThePageSays() throws Exception {
    assumeTrue(ShellPage.run("curl --version").startsWith("curl "), "there is no curl here");
    for (Path page : PAGES) {
      ShellPage.compare(page, (command, _) -> answer(command));
    }
  }

  private String answer(String command) throws Exception {
    boolean needsUser = command.contains("/kv/orders:") || command.contains("/kv/carts:");
    access.withAnonymous(needsUser ? new String[0] : new String[] {"read,write", "status,operate"});
    String here =
        command.replaceFirst("^curl ", "curl -s ").replace("localhost:3001", "127.0.0.1:" + port());
    return ShellPage.run(here).replace("\r", "").replaceAll("(?m)^Date: .*\\n", "").strip();
  }
}
