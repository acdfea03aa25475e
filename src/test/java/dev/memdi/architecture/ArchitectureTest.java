package dev.memdi.architecture;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import dev.memdi.Main;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;

/** memdi keeps its own rules. */
@Tag("long")
@Tag("ci")
class ArchitectureTest {
  @TestFactory
  Stream<DynamicTest> mainCodeKeeps() {
    JavaClasses main =
        new ClassFileImporter()
            .importUrl(Main.class.getProtectionDomain().getCodeSource().getLocation())
            .that(resideOutsideOfPackage("dev.memdi.grpc.v1")); // generated

    assertThat(main.contain(Main.class)).as("memdi's classes are where we look").isTrue();
    return Stream.concat(
        Rules.all().entrySet().stream()
            .map(rule -> dynamicTest(rule.getKey(), () -> rule.getValue().check(main))),
        Stream.of(
            dynamicTest(
                "each class that PekkoInternals lists still uses them",
                () -> assertThat(PekkoInternals.usersIn(main)).containsAll(PekkoInternals.USERS))));
  }

  @TestFactory
  Stream<DynamicTest> testCodeKeeps() {
    JavaClasses tests =
        ArchConfiguration.withThreadLocalScope((ArchConfiguration scope) -> {
          scope.setResolveMissingDependenciesFromClassPath(false); // their names are enough here
          return new ClassFileImporter()
              .importUrl(
                  ArchitectureTest.class.getProtectionDomain().getCodeSource().getLocation());
        });

    assertThat(tests.contain(ArchitectureTest.class)).as("tests are where we look").isTrue();
    return Stream.of(
            ImportRules.SCALATEST_ONLY_IN_THE_TCK_TESTS,
            TagRules.REAL_NODES_NEED_THE_TAG_CLUSTER,
            TagRules.PROCESSES_NEED_THE_TAG_LONG,
            TagRules.INTEGRATION_TESTS_NEED_THE_TAG_LONG)
        .map(rule -> dynamicTest(rule.getDescription(), () -> rule.check(tests)));
  }
}
