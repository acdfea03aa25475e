package dev.memdi.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GrantTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "read",
        "read,write default/orders:",
        "read cache/",
        "subscribe news.",
        "publish,subscribe",
        "status,operate,manage",
        "write default/with space/and slash"
      })
  void aGrantIsPrintedAsItIsRead(String text) {
    assertThat(Grant.parse(text)).hasToString(text);
  }

  @Test
  void aGrantForKeysNamesTheirKeyspace() {
    assertThat(Grant.parse("  write,read   default/a/b"))
        .isEqualTo(
            new Grant(
                EnumSet.of(Verb.READ, Verb.WRITE), Optional.of("default"), Bytes.utf8("a/b")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          raed default/a         | 'raed' is not one of read, write, publish, subscribe, status
          ``                     | '' is not one of read
          read,                  | '' is not one of read
          READ                   | 'READ' is not one of read
          read orders:           | write keys as KEYSPACE/PREFIX
          read */orders:         | write keys as KEYSPACE/PREFIX
          read,publish default/a | make it two grants
          operate default/a      | take no prefix
          read,status default/a  | take no prefix
          read default/orders:*  | leave out the *
          subscribe news.*       | leave out the *
          `read default/orders ` | ends with a space
          `read `                | ends with a space
          """)
  void aWrongGrantSaysWhatIsWrong(String text, String why) {
    assertThatThrownBy(() -> Grant.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("'" + text + "'")
        .hasMessageContaining(why);
  }

  @Test
  void prefixesLeaveOutWhatAnotherCovers() {
    assertThat(new Prefixes(names("b", "ab", "a", "b", "abc", "ba")).inOrder())
        .isEqualTo(names("a", "b"));
    assertThat(new Prefixes(names("x", "")).isAll()).isTrue();
  }

  @Test
  void prefixesAreNarrowedToWhatTheyShare() {
    Prefixes prefixes = new Prefixes(names("order:eu:", "order:us:", "user:"));

    assertThat(prefixes.within(Bytes.utf8("order:")).inOrder())
        .isEqualTo(names("order:eu:", "order:us:"));
    assertThat(prefixes.within(Bytes.utf8("order:eu:7")).inOrder()).isEqualTo(names("order:eu:7"));
    assertThat(prefixes.within(Bytes.utf8("cart:")).isEmpty()).isTrue();
    assertThat(Prefixes.NONE.within(Bytes.EMPTY).isEmpty()).isTrue();
  }

  @Test
  void patternAddsOnlyTheNamesThatItMatches() {
    Prefixes keys = new Prefixes(names("user:"), names("order:?", "cart:?"));

    assertThat(names("order:1", "user:12")).allMatch(new PrefixMatcher(keys)::matches);
    assertThat(names("order:12", "other")).noneMatch(keys::contains);
    assertThat(keys.within(Bytes.utf8("other")).isEmpty()).isTrue();
    assertThat(keys.ranges(Bytes.EMPTY)).isEqualTo(names("cart:", "order:", "user:"));
    assertThat(keys.ranges(Bytes.utf8("order:1"))).isEqualTo(names("order:1"));
  }

  @Test
  void flushDeletesOnlyPrefixesThatBothSetsHave() {
    Prefixes written = new Prefixes(names("a", "bb", "c"));
    Prefixes withPattern = new Prefixes(names("a"), names("b?"));

    assertThat(written.flushable(new Prefixes(names("aa", "b"))).inOrder())
        .isEqualTo(names("aa", "bb"));
    assertThat(written.flushable(withPattern)).isEqualTo(Prefixes.NONE);
    assertThat(withPattern.flushable(written)).isEqualTo(Prefixes.NONE);
  }

  @ParameterizedTest
  @CsvSource({"read, true", "write, true", "subscribe, false"})
  void requestOfEitherKindNeedsReadOrWrite(String grant, boolean isMet) {
    assertThat(Need.READ_OR_WRITE.isMetBy(new User("u", List.of(), grants(grant))))
        .isEqualTo(isMet);
  }

  @Test
  void grantsOfOneKeyspaceDoNotCountInAnother() {
    Grants grants = grants("read default/a", "write cache/", "read,write default/b", "subscribe n");

    assertThat(grants.keys(Verb.READ, "default").inOrder()).isEqualTo(names("a", "b"));
    assertThat(grants.keys(Verb.WRITE, "default").inOrder()).isEqualTo(names("b"));
    assertThat(grants.keys(Verb.READ, "cache").isEmpty()).isTrue();
    assertThat(grants.keys(Verb.WRITE, "cache").isAll()).isTrue();
    assertThat(grants.channels(Verb.SUBSCRIBE).inOrder()).isEqualTo(names("n"));
    assertThat(grants.channels(Verb.PUBLISH).isEmpty()).isTrue();
    assertThat(grants.allows(Verb.OPERATE)).isFalse();
  }

  @Test
  void onlyAllVerbsOnEverythingAreUnlimited() {
    assertThat(Grants.ALL.isUnlimited()).isTrue();
    assertThat(grants("read,write,publish,subscribe", "status,operate,manage").isUnlimited())
        .isTrue();
    assertThat(grants("read,write,publish,subscribe", "status,operate").isUnlimited()).isFalse();
    assertThat(
            grants("read,publish,subscribe,status,operate,manage", "write default/").isUnlimited())
        .isFalse();
  }

  private static Grants grants(String... texts) {
    return new Grants(List.of(texts).stream().map(Grant::parse).toList());
  }

  private static List<Bytes> names(String... texts) {
    return List.of(texts).stream().map(Bytes::utf8).toList();
  }

  @Test
  void spaceMayFollowTheCommaBetweenVerbs() {
    assertThat(Grant.parse("read, write default/a, b")).hasToString("read,write default/a, b");
    assertThat(Grant.parse("read,  write")).hasToString("read,write");
    assertThat(Grant.parse("subscribe ,a")).hasToString("subscribe ,a");
  }
}
