package dev.memdi.edge.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Assurance;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The routes for members and fields; {@code HttpCollectionsTest} has them with a real node. */
class CollectionRoutesTest extends HttpEdgeFixture {

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          members | {"add":["a"]                    | 400 | invalid   | the body is not JSON
          members | ["a"]                           | 400 | invalid   | the body is not a JSON object
          members | {}                              | 400 | invalid   | name members in 'add' or 'remove'
          members | {"add":[],"remove":[]}          | 400 | invalid   | name members in 'add' or 'remove'
          members | {"add":"a"}                     | 400 | invalid   | 'add' is not an array
          members | {"add":["a",7]}                 | 400 | invalid   | 'add[1]' is not a string
          members | {"addBase64":["a"]}             | 400 | invalid   | 'addBase64[0]' is not base64
          members | {"add":["\\udc00"]}             | 400 | invalid   | 'add[0]' has an unpaired surrogate
          members | {"add":["a"],"del":["b"]}       | 400 | invalid   | unknown field 'del'
          members | {"add":["a"],"removeBase64":["YQ=="]} | 400 | invalid | adds and removes the member 'a'
          members | {"add":["a","b","c","d"]}       | 413 | too-large | add has 4 elements, over the limit of 3
          fields  | {}                              | 400 | invalid   | name fields in 'set' or 'remove'
          fields  | {"set":{}}                      | 400 | invalid   | name fields in 'set' or 'remove'
          fields  | {"set":["a"]}                   | 400 | invalid   | 'set' is not a JSON object
          fields  | {"set":{"a":1}}                 | 400 | invalid   | 'set.a' is not a string
          fields  | {"set":{"a":"1","a":"2"}}       | 400 | invalid   | Duplicate
          fields  | {"set":{"a":"1"},"setBase64":{"YQ==":"MQ=="}} | 400 | invalid | 'setBase64.YQ==' is given twice
          fields  | {"set":{"a":"1"},"remove":["a"]} | 400 | invalid  | adds and removes the field 'a'
          fields  | {"set":{"a":"1","b":"1","c":"1","d":"1"}} | 413 | too-large | set has 4 elements
          """)
  void whatMakesNoSenseIsNamedAndChangesNothing(
      String route, String body, int status, String type, String detail) {
    post("/kv/k/" + route, body).isProblem(status, type, "refused", detail);
    assertThat(router.requests).isEmpty();
  }

  @Test
  void valuesFieldsAndMembersHaveTheLimitOfValues() {
    String large = "x".repeat(1025);
    post("/kv/k/members", "{\"add\":[\"" + large + "\"]}")
        .isProblem(413, "too-large", "refused", "the member of 1025 bytes is over the limit");
    post("/kv/k/fields", "{\"remove\":[\"" + large + "\"]}")
        .isProblem(413, "too-large", "refused", "the field of 1025 bytes is over the limit");
    post("/kv/k/fields", "{\"set\":{\"f\":\"" + large + "\"}}")
        .isProblem(413, "too-large", "refused", "the value of 1025 bytes is over the limit");
    post("/kv/k/fields", " ".repeat(8193)).isProblem(413, "too-large", "refused", "the body");
    assertThat(router.requests).isEmpty();
  }

  @Test
  void parametersAndHeadersAreChecked() {
    get("/kv/k/members?limit=6")
        .isProblem(400, "invalid", "refused", "limit: 6 is not from 1 to 5");
    get("/kv/k/fields?count=true&after=a")
        .isProblem(400, "invalid", "refused", "count=true can't be combined");
    get("/kv/k/members?prefix=a")
        .isProblem(400, "invalid", "refused", "unknown query parameters [prefix]");
    post("/kv/k/fields/f/incr?by=x", "").isProblem(400, "invalid", "refused", "by: 'x' is not");
    post("/kv/k/members", "{\"add\":[\"a\"]}", "If-Match", "\"1\"")
        .isProblem(400, "invalid", "refused", "this route does not take If-Match");
    assertThat(router.requests).isEmpty();
  }

  @Test
  void nextPageBeginsAfterAnyBytes() {
    post("/kv/k/members", "{\"add\":[\"a&b\",\"ä\"],\"addBase64\":[\"/w==\"]}").is(200);
    get("/kv/k/members?limit=1").isJson(200, "{\"members\":[\"a&b\"],\"next\":\"a%26b\"}");
    get("/kv/k/members?limit=1&after=a%26b")
        .isJson(200, "{\"members\":[\"ä\"],\"next\":\"%C3%A4\"}");
    get("/kv/k/members?limit=1&after=%C3%A4")
        .isJson(200, "{\"members\":[],\"membersBase64\":[\"/w==\"]}");
  }

  @Test
  void answersHaveTheirAssurance() {
    Answer written = post("/kv/k/members?ack=disk", "{\"add\":[\"a\"]}").is(200);
    assertThat(written.header("Memdi-Ack")).isEqualTo("disk");
    for (String read : List.of("/kv/k/members", "/kv/k/members/a", "/kv/k/members/b")) {
      assertThat(get(read + "?read=local").header("Memdi-Staleness-Millis")).isEqualTo("7");
    }
  }

  @Test
  void additionsAndRemovalsAreOneTransaction() {
    post("/kv/k/members", "{\"add\":[\"a\"],\"remove\":[\"b\"]}").is(200);
    assertThat(((Operation.Steps) router.lastRequest().operation()).isTransaction()).isTrue();
  }

  /** As in a leaderless keyspace whose memory is full. */
  @Test
  void changeThatWasDoneInPartIsNotRefused() {
    String change = "{\"add\":[\"a\"],\"remove\":[\"b\"]}";
    router.next(full(1));
    post("/kv/k/members", change).isProblem(504, "unknown", "unknown", "done in part: the memory");
    router.next(full(0));
    post("/kv/k/members", change).isProblem(507, "full", "refused", "the memory for data");
  }

  private static Outcome full(long removed) {
    return new Outcome.Done(
        new Result.Many(List.of(new Result.Failed(Refusal.Busy.FULL), new Result.Counted(removed))),
        new Assurance.Acknowledged(Ack.QUORUM));
  }
}
