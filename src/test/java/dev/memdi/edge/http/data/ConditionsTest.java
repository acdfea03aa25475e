package dev.memdi.edge.http.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Condition;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Revision;
import dev.memdi.edge.http.HttpEdgeFixture;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Conditional requests by RFC 9110, 13.1, of a key at revision 2. */
class ConditionsTest extends HttpEdgeFixture {

  @BeforeEach
  void writeTwice() {
    put("/kv/a", "1").is(201);
    assertThat(put("/kv/a", "2").header("ETag")).isEqualTo("\"2\"");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          If-Match      | *                   | 200 | 200 | 204
          If-Match      | "2"                 | 200 | 200 | 204
          If-Match      | "1"                 | 412 | 412 | 412
          If-Match      | "1", "2"            | 200 | 200 | 204
          If-Match      | "2","1"             | 200 | 200 | 204
          If-Match      | , "x,y" ,, "2"      | 200 | 200 | 204
          If-Match      | "1", "3"            | 412 | 412 | 412
          If-Match      | W/"2"               | 412 | 412 | 412
          If-Match      | W/"2", "2"          | 200 | 200 | 204
          If-Match      | "abc"               | 412 | 412 | 412
          If-Match      | "02"                | 412 | 412 | 412
          If-Match      | "0"                 | 412 | 412 | 412
          If-Match      | "99999999999999999999" | 412 | 412 | 412
          If-None-Match | *                   | 304 | 412 | 412
          If-None-Match | "2"                 | 304 | 412 | 412
          If-None-Match | W/"2"               | 304 | 412 | 412
          If-None-Match | "1", W/"2"          | 304 | 412 | 412
          If-None-Match | "1"                 | 200 | 200 | 204
          If-None-Match | "1", "22", "x"      | 200 | 200 | 204
          """)
  void aConditionDecides(String name, String tags, int get, int put, int delete) {
    get("/kv/a", name, tags).is(get);
    send("HEAD", "/kv/a", "", name, tags).is(get);
    put("/kv/a", "3", name, tags).is(put);
    if (put == 200) { // it is at another revision now
      router.reset();
      writeTwice();
    }
    delete("/kv/a", name, tags).is(delete);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          If-Match      | *        | 412
          If-Match      | "0"      | 412
          If-Match      | "1", "2" | 412
          If-None-Match | *        | 201
          If-None-Match | "1", "0" | 201
          """)
  void withoutTheKeyThereIsNoTag(String name, String tags, int put) {
    get("/kv/b", name, tags).is(404);
    put("/kv/b", "1", name, tags).is(put);
  }

  @Test
  void aRefusalHasTheRevision() {
    for (String tags : new String[] {"\"1\"", "\"1\", \"3\"", "W/\"2\"", "\"abc\""}) {
      Answer refused = put("/kv/a", "3", "If-Match", tags);
      refused.isProblem(412, "condition-failed", "refused", "it is at revision 2");
      assertThat(refused.json().path("revision").asInt()).isEqualTo(2);
    }
  }

  @Test
  void bothHeadersMustHold() {
    put("/kv/a", "3", "If-Match", "*", "If-None-Match", "\"2\"").is(412);
    put("/kv/a", "3", "If-Match", "\"2\"", "If-None-Match", "\"1\"").is(200);
    put("/kv/a", "4", "If-Match", "*", "If-None-Match", "*").is(412);
    put("/kv/b", "4", "If-Match", "*", "If-None-Match", "*").is(412);
  }

  @Test
  void severalLinesAreOneList() throws IOException {
    String lines = "If-None-Match: \"1\"\r\nIf-None-Match: \"2\"\r\n";
    assertThat(raw("GET /kv/a HTTP/1.1\r\nHost: h\r\nConnection: close\r\n" + lines + "\r\n"))
        .startsWith("HTTP/1.1 304 ");
  }

  @Test
  void aListAsLongAsAHeaderMayBeIsRead() {
    put("/kv/a", "3", "If-Match", "\"1\",".repeat(7000) + "\"2\"").is(200);
    assertThat(get("/kv/a").text()).isEqualTo("3");
  }

  @Test
  void aKeyThatChangesMeanwhileIsTriedAgain() {
    router.next(new Refusal.ConditionFailed(Key.utf8("a"), new Revision(1)));
    put("/kv/a", "3", "If-Match", "\"9\", \"2\", \"1\"").is(200);
    assertThat(router.lastRequest().operation())
        .isInstanceOfSatisfying(
            Operation.Set.class,
            set ->
                assertThat(set.condition()).isEqualTo(new Condition.AtRevision(new Revision(2))));
  }
}
