package dev.memdi.edge.http.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.memdi.api.Bytes;
import dev.memdi.api.codec.DecodeBudget;
import dev.memdi.config.FixedLimits;
import dev.memdi.config.Limits;
import dev.memdi.memory.Accounts;
import java.io.IOException;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.Test;

class JsonTest {
  @Test
  void bodyWithWideTextNeedsMemoryForItsCopies() {
    Json.checkHeap(Bytes.utf8("e".repeat(200)), 1000, Accounts.ample());

    assertThatThrownBy(() -> Json.checkHeap(Bytes.utf8("é".repeat(100)), 1000, Accounts.ample()))
        .isInstanceOf(Rejection.class);
  }

  @Test
  void stringAboveTheLimitOfAValueIsNotDecoded() {
    Bytes body = Bytes.utf8("{\"value\": \"" + "x".repeat(2 << 20) + "\"}");
    Limits limits = FixedLimits.of(32, 1024, 3, 5, 4 << 20);

    assertThatThrownBy(() ->
            Json.read(
                body, new DecodeBudget(1 << 30, _ -> new IllegalStateException(), _ -> {}), limits))
        .isInstanceOfSatisfying(
            Rejection.class,
            rejection ->
                assertThat(rejection.problem()).isEqualTo(BodyLimit.ofValue(1024).exceeded()));
  }

  @Test
  void bytesOfAnySizeBecomeTextOrBase64() throws IOException {
    for (int times : new int[] {1, 20_000}) {
      String text = "a\"\\\n\0ü😀".repeat(times);
      byte[] cut = Arrays.copyOf(Bytes.utf8(text).array(), Bytes.utf8(text).length() - 1);
      byte[] written =
          Json.write(json -> {
            json.writeStartObject();
            Json.writeBytes(json, "whole", Bytes.utf8(text));
            Json.writeBytes(json, "cut", Bytes.wrap(cut));
            json.writeEndObject();
          });

      JsonNode read = new JsonMapper().readTree(written);
      assertThat(read.path("whole").asText()).isEqualTo(text);
      assertThat(read.path("cutBase64").asText())
          .isEqualTo(Base64.getEncoder().encodeToString(cut));
    }
  }
}
