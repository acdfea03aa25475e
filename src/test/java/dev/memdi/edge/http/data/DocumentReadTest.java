package dev.memdi.edge.http.data;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.cli.admin.HttpOf;
import dev.memdi.edge.resp.RawRespClient;
import dev.memdi.edge.resp.RespNode;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
@Tag("long")
class DocumentReadTest {
  @AutoClose private final RespNode node = RespNode.start(1);
  @AutoClose private final RawRespClient redis = node.raw(0);

  @AutoClose
  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private HttpResponse<String> get(String url, String... headers) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
    return http.send(
        (headers.length == 0 ? request : request.headers(headers)).build(),
        HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void documentIsJsonWithItsRevisionAndTtl() throws Exception {
    String keys = HttpOf.url(node.cluster().node(0)) + "/kv";
    String url = keys + "/doc?database=2";
    redis.call("SELECT", "2");
    redis.call("JSON.SET", "doc", "$", "{\"n\": 1.10}");
    redis.call("EXPIRE", "doc", "1000");
    redis.call("BF.MADD", "filter", "a", "b");

    HttpResponse<String> first = get(url);
    assertThat(first.body()).isEqualTo("{\"n\":1.10}");
    assertThat(first.headers().firstValue("Content-Type")).contains("application/json");
    assertThat(first.headers().firstValue("Memdi-Ttl-Millis")).isPresent();
    String tag = first.headers().firstValue("ETag").orElseThrow();
    assertThat(get(url, "If-None-Match", tag).statusCode()).isEqualTo(304);

    redis.call("JSON.SET", "doc", "$.n", "2");
    assertThat(get(url, "If-None-Match", tag).body()).isEqualTo("{\"n\":2}");
    assertThat(get(url, "If-Match", tag).statusCode()).isEqualTo(412);
    assertThat(get(keys + "/filter?database=2").body()).contains("wrong-type", "BF.EXISTS");
    assertThat(get(keys + "?database=2&sizes=true").body())
        .contains("ReJSON-RL", "\"elements\":2")
        .containsOnlyOnce("elements");
  }
}
