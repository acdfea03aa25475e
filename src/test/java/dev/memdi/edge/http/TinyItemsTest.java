package dev.memdi.edge.http;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.api.codec.CopyStream;
import dev.memdi.api.codec.OperationCodec;
import dev.memdi.config.LiveSettings;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Bodies within the limit on bytes, which have too many items for the heap. */
@Tag("long")
class TinyItemsTest extends HttpEdgeFixture {
  private static final Key KEY = Key.utf8("a");

  private static final LiveSettings TWO_MIB =
      LiveSettings.of(
          ConfigFactory.parseString(
              "memdi { node.http.port = 0, limits { value = 1KiB, message = 2MiB } }"));

  @Override
  public LiveSettings settings() {
    return TWO_MIB;
  }

  @ParameterizedTest
  @ValueSource(strings = {"/mget", "/mset", "/batch", "/command", "/kv/a/members", "/kv/a/fields"})
  void jsonIsRefusedBeforeItsTreeIsBuilt(String route) {
    assertRefused(post(route, "{\"keys\":[{}" + ",{}".repeat(140_000) + "]}"));
  }

  @Test
  void scalarsCountAndTheirMemoryIsReleased() {
    for (int i = 0; i < 3; i++) {
      assertRefused(post("/command", "{\"words\":[1" + ",1".repeat(350_000) + "]}"));
      post("/mget", "{\"keys\":[1" + ",1".repeat(30_000) + "]}")
          .isProblem(413, "too-large", "refused", "keys has 30001 elements");
    }
  }

  @Test
  void stringThatNoValueCanBeIsRefusedBeforeItIsDecoded() {
    post("/mget", "{\"other\": \"\\\"" + "x".repeat(1 << 20) + "\"}")
        .isProblem(413, "too-large", "refused", "memdi.limits.value");
    post("/mget", "{\"other\": \"" + "\\u0041".repeat(200_000) + "\"}")
        .isProblem(400, "invalid", "refused", "'keys' is missing");
  }

  @Test
  void partsOfAPageShareOneBudget() {
    assertRefused(postPage(70_000, 1));
    assertRefused(postPage(100, 3_500));
    get("/kv/a").is(404);
  }

  private Answer postPage(int parts, int members) {
    List<Element> elements = nCopies(members, Element.named(Bytes.utf8("m")));
    Bytes part = new CollectionPart(CollectionType.SET, true, elements).toBytes();
    var entry = new Result.Entry(KEY, part, new Revision(1), Optional.empty());
    byte[] page = CopyStream.pageBytes(nCopies(parts, entry)).array();
    return send(request("POST", "/collections", page));
  }

  @Test
  void writesOfAnImportShareOneBudget() {
    ByteWriter out = new ByteWriter();
    var write = new Operation.Steps(List.of(), nCopies(40_000, new Step.Look(KEY)));
    OperationCodec.write(write, out);
    OperationCodec.write(write, out);
    assertRefused(send(request("POST", "/import", out.toBytes().array())));
  }

  @Test
  void formIsReadOnlyUpToItsSecondField() {
    post("/set/a", "a&".repeat(1000)).isProblem(400, "invalid", "refused", "it has [a, a]");
    post("/set/a", "&&%76alue=1=%41&&").is(200);
    assertThat(get("/get/a").text()).isEqualTo("1=A");
  }

  private static void assertRefused(Answer answer) {
    answer.isProblem(413, "too-large", "refused", "the request's memory for items");
    assertThat(answer.text()).contains("memdi.limits.message");
  }
}
