package dev.memdi.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectPackage;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.platform.engine.Filter;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.TagFilter;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherFactory;

/** The slices cover all long tests, and the full profile allows no skip. */
class ProfilesTest {
  /** Surefire does not run nested classes; only this test does. */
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
  void eachLongClassIsInExactlyOneSlice() {
    List<String> listed = Slices.all().stream().flatMap(List::stream).toList();
    assertThat(listed).as("the classes in slices.txt").doesNotHaveDuplicates();
    assertThat(listed)
        .as("the classes in slices.txt")
        .containsAll(classesWith(TagFilter.includeTags("long")))
        .containsAll(SliceFilter.SMOKE);
  }

  @Test
  @Tag("long")
  void aSliceRunsItsClassesAndNoOthers() {
    List<String> listed = Slices.all().stream().flatMap(List::stream).toList();
    assertThat(classesWith(new SliceFilter(Optional.of(listed))))
        .containsExactlyInAnyOrderElementsOf(listed);
  }

  @Test
  void anUnknownSliceIsRefused() {
    assertThatThrownBy(() -> Slices.numbered("0")).hasMessageContaining("no slice 0");
  }

  @Test
  void aSkippedTestFailsTheFullProfile() {
    assertThatThrownBy(() -> runSpecimen(new SkipsFail(true)))
        .hasMessageContainingAll("assumes()", "a program is missing", "isDisabled()");
    runSpecimen(new SkipsFail(false));
  }

  private static void runSpecimen(SkipsFail listener) {
    try (LauncherSession session =
        LauncherFactory.openSession(plain().addLauncherSessionListeners(listener).build())) {
      session.getLauncher().execute(request().selectors(selectClass(Specimen.class)).build());
    }
  }

  private static Set<String> classesWith(Filter<?> filter) {
    TestPlan plan =
        LauncherFactory.create(plain().build())
            .discover(request().selectors(selectPackage("dev.memdi")).filters(filter).build());
    Set<String> classes = new TreeSet<>();
    for (TestIdentifier engine : plan.getRoots()) {
      for (TestIdentifier child : plan.getChildren(engine)) {
        if (child.getSource().orElse(null) instanceof ClassSource source) {
          classes.add(source.getClassName());
        }
      }
    }
    return classes;
  }

  /** A launcher without the filter and the listener of the run that this test is part of. */
  private static LauncherConfig.Builder plain() {
    return LauncherConfig.builder()
        .enableLauncherSessionListenerAutoRegistration(false)
        .enablePostDiscoveryFilterAutoRegistration(false);
  }
}
