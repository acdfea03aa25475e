package dev.memdi.edge.resp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.SharesClusters;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** What holds for collections in any keyspace, also for large ones and in pipelines. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SharesClusters
abstract class CollectionExpectations {
  private RespNode node;
  private RawRespClient client;

  /** The keyspace under test. */
  String keyspace() {
    return "default";
  }

  final RespNode node() {
    return node;
  }

  final RawRespClient client() {
    return client;
  }

  @BeforeAll
  void start() {
    node = RespNode.sharedOne();
    client = node.raw(0);
    assertThat(client.call("CLIENT", "KEYSPACE", keyspace())).isEqualTo("+OK");
  }

  @AfterAll
  void stop() {
    client.close();
  }

  @AfterEach
  void empty() {
    assertThat(client.call("FLUSHALL")).isEqualTo("+OK");
    assertThat(client.call("DBSIZE")).isEqualTo(":0");
  }

  @Test
  void pipelineReadsKeysOfAllTypes() {
    client.write("SET {k}a 1\r\nHSET {k}h f v\r\nSADD {k}s m\r\n"); // one batch reads what follows
    assertThat(List.of(client.read(), client.read(), client.read()))
        .containsExactly("+OK", ":1", ":1");
    client.write(
        "GET {k}a\r\nGET {k}h\r\nEXISTS {k}a {k}h\r\nTYPE {k}s\r\nHGET {k}h f\r\n"
            + "TTL {k}h\r\nMGET {k}a {k}h\r\nSCARD {k}s\r\n");
    List<String> answers = new ArrayList<>();
    for (int i = 0; i < 8; i++) {
      answers.add(client.read());
    }
    assertThat(answers.get(1)).startsWith("-WRONGTYPE");
    answers.remove(1);
    assertThat(answers).containsExactly("1", ":2", "+set", "v", ":-1", "[1, nil]", ":1");
  }

  @Test
  void scanFindsAllTypesOrOne() {
    client.call("SET", "a", "1");
    client.call("HSET", "h", "f", "v");
    client.call("SADD", "s", "m");
    assertThat(client.call("SCAN", "0", "COUNT", "100")).isEqualTo("[0, [a, h, s]]");
    assertThat(client.call("SCAN", "0", "COUNT", "100", "TYPE", "hash")).isEqualTo("[0, [h]]");
    assertThat(client.call("SCAN", "0", "COUNT", "100", "TYPE", "String")).isEqualTo("[0, [a]]");
    assertThat(client.call("KEYS", "*")).isEqualTo("[a, h, s]");
  }

  @Test
  void largeHashIsScannedInPages() {
    for (int i = 0; i < 1000; i++) {
      client.write("HSET big f%04d %d\r\n".formatted(i, i));
    }
    for (int i = 0; i < 1000; i++) {
      assertThat(client.read()).isEqualTo(":1");
    }
    Set<String> found = new HashSet<>();
    String cursor = "0";
    int pages = 0;
    do {
      String page = client.call("HSCAN", "big", cursor, "COUNT", "200");
      cursor = page.substring(1, page.indexOf(','));
      found.addAll(List.of(page.substring(page.indexOf(", [") + 3, page.length() - 2).split(", ")));
      pages++;
    } while (!cursor.equals("0"));
    assertThat(pages).isEqualTo(5);
    assertThat(found).hasSize(2000).contains("f0000", "f0999", "999");
  }

  @Test
  void tooLargeAnswerIsRefused() {
    String value = "x".repeat(1 << 20);
    for (int i = 0; i < 5; i++) { // together they exceed the limit of an answer
      assertThat(client.call("HSET", "big", "f" + i, value)).isEqualTo(":1");
    }
    assertThat(client.call("HGETALL", "big")).startsWith("-ERR the answer of");
    assertThat(client.call("HKEYS", "big")).isEqualTo("[f0, f1, f2, f3, f4]");
    assertThat(client.call("HLEN", "big")).isEqualTo(":5");
  }
}
