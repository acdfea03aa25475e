package dev.memdi.edge.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.Access;
import dev.memdi.access.FixedAccess;
import dev.memdi.edge.http.HttpAuthenticationTest;
import dev.memdi.edge.http.HttpEdgeFixture;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleRoutesTest extends HttpEdgeFixture {
  /** What a page loads by itself, and what a script imports. */
  private static final Pattern FILE =
      Pattern.compile("(?:href|src)=\"console/([^\"]+)\"|from '\\./([^']+)'");

  private final FixedAccess access = new FixedAccess();

  @Override
  public Access access() {
    return access;
  }

  @BeforeEach
  void everybodyMayDoEverything() {
    access.reset();
    access.withAnonymous("read,write", "publish,subscribe", "status,operate,manage");
  }

  @Test
  void everythingThatThePageNeedsIsServedWithItsType() {
    Answer page = get("/console").is(200);
    assertThat(page.header("Content-Type")).isEqualTo("text/html; charset=UTF-8");
    Set<String> seen = new TreeSet<>();
    Deque<String> texts = new ArrayDeque<>(Set.of(page.text()));
    while (!texts.isEmpty()) {
      FILE.matcher(texts.pop())
          .results()
          .map(found -> found.group(1) == null ? found.group(2) : found.group(1))
          .filter(seen::add)
          .forEach(name -> {
            Answer file = get("/console/" + name).is(200);
            assertThat(file.header("Content-Type")).as(name).startsWith(type(name));
            texts.push(file.text());
          });
    }
    assertThat(seen).contains("main.js", "console.css", "icon.svg", "dom.js");
  }

  private static String type(String name) {
    return switch (name.substring(name.indexOf('.'))) {
      case ".js" -> "text/javascript";
      case ".css" -> "text/css";
      case ".svg" -> "image/svg+xml";
      default -> throw new AssertionError(name);
    };
  }

  @Test
  void thePageMayLoadAndRunOnlyWhatItsNodeServes() {
    assertThat(get("/console").header("Content-Security-Policy"))
        .contains("default-src 'self'", "frame-ancestors 'none'")
        .doesNotContain("unsafe");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"none.js", "main", "js", ".js", "%2E%2E%2Flogback.xml", "..%2Fa%2Fb.js", "%FF.js"})
  void otherFilesAreNotServed(String name) {
    assertThat(get("/console/" + name).status()).isIn(400, 404);
  }

  @Test
  void aSlashAtTheEndLeadsToThePage() {
    assertThat(get("/console/").is(308).header("Location")).isEqualTo("../console");
  }

  @Test
  void theAddressOfTheNodeLeadsToThePage() {
    assertThat(get("/").is(307).header("Location")).isEqualTo("console");
  }

  /** Later the browser sends what it was told also with the requests of the scripts. */
  @Test
  void aBrowserAsksForTheUserBeforeItShowsThePage() {
    access.reset();
    access.with("shop", "s1", "read default/orders:");
    assertThat(get("/console").is(401).header("WWW-Authenticate")).startsWith("Basic ");
    get("/console", "Authorization", HttpAuthenticationTest.basic("shop", "s1")).is(200);
  }
}
