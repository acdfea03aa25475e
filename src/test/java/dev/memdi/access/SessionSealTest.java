package dev.memdi.access;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class SessionSealTest {
  private static final Grants SOME = new Grants(List.of(Grant.parse("write default/a:")));
  private static final StoredSecret OLD = new StoredSecret.Generated(Bytes.utf8("old"));
  private static final StoredSecret FRESH = new StoredSecret.Generated(Bytes.utf8("fresh"));

  private final SessionSeal shop = SessionSeal.of(SOME, List.of(OLD));
  private final SessionSeal ada = SessionSeal.of(SOME, List.of(FRESH));

  @Test
  void sealFitsItsUserAndItsSessionAlone() {
    long seal = shop.on("a", -5);
    assertThat(SessionSeal.of(SOME, List.of(OLD)).fits("a", -5, seal))
        .as("at another node")
        .isTrue();
    assertThat(shop.fits("a", -4, seal)).isFalse();
    assertThat(shop.fits("a", -5, seal + 1)).isFalse();
    assertThat(ada.fits("a", -5, seal)).isFalse();
    assertThat(SessionSeal.COMMON.fits("a", -5, seal)).isFalse();
  }

  @Test
  void sealLastsWhileTheSecretIsReplaced() {
    long seal = shop.on("a", -5);
    assertThat(SessionSeal.of(SOME, List.of(FRESH, OLD)).fits("a", -5, seal)).isTrue();
    assertThat(SessionSeal.of(SOME, List.of(FRESH)).fits("a", -5, seal)).isFalse();
  }

  @Test
  void aUserWithLimitedPermissionsNeedsASecret() {
    assertThat(new User("", List.of(), SOME).seal().isUsable()).isFalse();
    assertThat(new User("", List.of(), SOME).seal().fits("a", -5, 0)).isFalse();
    assertThat(User.ANYBODY.seal().isUsable()).isTrue();
  }

  @Test
  void sealWithoutAClusterIsThatOfEarlierReleases() {
    assertThat(SessionSeal.COMMON.on("", -5)).isEqualTo(8113455895249375217L);
  }
}
