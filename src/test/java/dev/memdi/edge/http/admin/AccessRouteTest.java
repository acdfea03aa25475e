package dev.memdi.edge.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.access.Access;
import dev.memdi.access.FixedAccess;
import dev.memdi.edge.http.HttpAuthenticationTest;
import dev.memdi.edge.http.HttpEdgeFixture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AccessRouteTest extends HttpEdgeFixture {
  private final FixedAccess access = new FixedAccess();

  @Override
  public Access access() {
    return access;
  }

  @BeforeEach
  void noUsers() {
    access.reset();
  }

  @Test
  void aUserLearnsWhatItMayDo() {
    access.with(
        "shop", "s1", "read default/", "write default/orders:", "subscribe news.", "status");
    assertThat(
            get("/access/me", "Authorization", HttpAuthenticationTest.basic("shop", "s1")).text())
        .startsWith("{\"user\":\"shop\",")
        .contains("\"cluster\":[\"status\"]")
        .contains("{\"keyspace\":\"default\",\"read\":[\"\"],\"write\":[\"orders:\"]}")
        .contains("\"channels\":{\"publish\":[],\"subscribe\":[\"news.\"]}");
  }

  @Test
  void aKeyspaceOfWhichTheUserMayDoNothingIsNotListed() {
    access.with("shop", "s1", "read cache/");
    assertThat(
            get("/access/me", "Authorization", HttpAuthenticationTest.basic("shop", "s1")).text())
        .doesNotContain("\"default\"");
  }

  @Test
  void anonymousClientGetsThePermissionsOfEverybody() {
    access.withAnonymous("read");
    assertThat(get("/access/me").is(200).text()).startsWith("{\"user\":null,").contains("[\"\"]");
  }
}
