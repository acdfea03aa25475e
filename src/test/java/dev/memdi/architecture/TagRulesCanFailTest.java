package dev.memdi.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each rule about tags reports the specimens that lack their tag, and no others. */
@Tag("long")
class TagRulesCanFailTest {
  private static final String SPECIMENS =
      """
      static class Fixture {
        static Object node() { return dev.memdi.testkit.MemdiTestKit.start(1); }
        static Object process() throws Exception { return new ProcessBuilder("true").start(); }
        static Object harmless() { return ""; }
      }
      static class Starter implements Runnable {
        public void run() { Fixture.node(); }
      }
      static class Held { static final Object NODE = Fixture.node(); }
      abstract static class Base { void start() { Fixture.node(); } }
      @org.junit.jupiter.api.Tag("cluster") abstract static class TaggedBase extends Base {}

      static class DirectTest { Object node = dev.memdi.Memdi.get(null); }
      static class LambdaTest { Supplier<Object> node = () -> Fixture.node(); }
      static class ReferenceTest { Supplier<Object> node = Fixture::node; }
      static class InterfaceTest { Runnable starter = new Starter(); }
      static class FieldTest { Object node = Held.NODE; }
      static class HeirTest extends Base {}
      @org.junit.jupiter.api.Tag("long") static class OtherTagTest extends Base {}
      static class TaggedHeirTest extends TaggedBase {}
      static class HarmlessTest { Object text = Fixture.harmless(); }

      static class ProcessTest { Callable<Object> process = Fixture::process; }
      @org.junit.jupiter.api.Tag("cluster") @org.junit.jupiter.api.Tag("long")
      static class BothTest extends Base { Callable<Object> process = Fixture::process; }

      static class UntaggedIT {}
      @org.junit.jupiter.api.Tag("long") static class TaggedIT {}
      """;

  private static JavaClasses classes;

  @BeforeAll
  static void compile(@TempDir Path folder) throws IOException {
    List<Specimen> all = new Specimens("").innocent("dev.memdi", "Tagged", SPECIMENS).all();
    classes = new ClassFileImporter().importPath(new Compilation(folder).of(all));
  }

  private static List<String> reportedBy(ArchRule rule) {
    return rule.evaluate(classes).getFailureReport().getDetails().stream()
        .map(line -> line.replaceFirst("^dev\\.memdi\\.Tagged\\$(\\w+).*", "$1"))
        .toList();
  }

  @Test
  void testThatReachesANodeNeedsTheTagCluster() {
    assertThat(reportedBy(TagRules.REAL_NODES_NEED_THE_TAG_CLUSTER))
        .containsExactlyInAnyOrder(
            "DirectTest",
            "LambdaTest",
            "ReferenceTest",
            "InterfaceTest",
            "FieldTest",
            "HeirTest",
            "OtherTagTest");
  }

  @Test
  void testThatReachesAProcessNeedsTheTagLong() {
    assertThat(reportedBy(TagRules.PROCESSES_NEED_THE_TAG_LONG)).containsExactly("ProcessTest");
  }

  @Test
  void integrationTestNeedsTheTagLongUnlessItIsTheSmokeTest() {
    assertThat(reportedBy(TagRules.INTEGRATION_TESTS_NEED_THE_TAG_LONG))
        .containsExactly("UntaggedIT");
  }
}
