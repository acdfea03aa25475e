package dev.memdi.edge.http.admin;

import dev.memdi.edge.http.HttpEdgeFixture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegistryRoutesTest extends HttpEdgeFixture {
  @Test
  void reportedNodesAreListed() {
    String first = "{\"name\":\"a\",\"host\":\"10.0.0.7\",\"port\":1,\"cluster\":\"c\"}";
    String second = "{\"name\":\"b\",\"host\":\"127.0.0.1\",\"port\":2}";

    post("/registry", first).isJson(200, "{\"nodes\":[" + first + "]}");
    post("/registry", "{\"name\":\"b\",\"port\":2}")
        .isJson(200, "{\"nodes\":[" + first + "," + second + "]}");
    get("/registry").isJson(200, "{\"nodes\":[" + first + "," + second + "]}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{}                                    | name",
        "{'name':'','port':1}                  | 1 to 255",
        "{'name':'a'}                          | port",
        "{'name':'a','port':0}                 | a:0",
        "{'name':'a','port':70000}             | 70000",
        "{'name':'a','port':1,'host':'x y'}    | x y",
        "{'name':'a','port':1,'host':''}       | address",
        "{'name':'a','port':1,'zone':'x'}      | zone",
        "nonsense                              | JSON"
      })
  void wrongReportsAreRejected(String body, String reason) {
    String detail = reason.equals("a:0") ? ":0" : reason;
    post("/registry", body.replace('\'', '"')).isProblem(400, "invalid", "refused", detail);
  }
}
