package dev.memdi.testing;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherFactory;

class SkipsFailTest {
  /** No build runs nested classes; only this test does. */
  static class Specimen {
    @Test
    void assumes() {
      assumeTrue(Boolean.getBoolean("never.set"), "a program is missing");
    }

    @Test
    @EnabledIfSystemProperty(named = "never.set", matches = "true")
    void isDisabled() {}
  }

  @Test
  void aSkippedTestFailsAllButTheQuickTier() {
    assertThatThrownBy(() -> runSpecimen(new SkipsFail(true)))
        .hasMessageContainingAll("assumes()", "a program is missing", "isDisabled()");
    runSpecimen(new SkipsFail(false));
  }

  /** The launcher lacks the listeners of the run that this test is part of. */
  private static void runSpecimen(SkipsFail listener) {
    LauncherConfig config =
        LauncherConfig.builder()
            .enableLauncherSessionListenerAutoRegistration(false)
            .addLauncherSessionListeners(listener)
            .build();
    try (LauncherSession session = LauncherFactory.openSession(config)) {
      session.getLauncher().execute(request().selectors(selectClass(Specimen.class)).build());
    }
  }
}
