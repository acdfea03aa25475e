package dev.memdi.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.base.DescribedPredicate.or;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.time.Duration;

/**
 * The allowed imports: {@link PackageImports}'s table, and where each foreign library may appear.
 */
final class ImportRules {
  static final ArchRule EVERY_PACKAGE_HAS_A_ROW =
      classes()
          .should(haveARow())
          .because("a new package needs a row in the import table before it has classes");

  static final ArchRule PACKAGES_IMPORT_ONLY_WHAT_THE_TABLE_ALLOWS =
      classes().should(importOnlyWhatTheTableAllows());

  /** Nullness annotations say something about a type and bring no behaviour. */
  private static final DescribedPredicate<JavaClass> JSPECIFY =
      resideInAPackage("org.jspecify.annotations..");

  static final ArchRule API_NEEDS_THE_JDK_ONLY =
      classes()
          .that()
          .resideInAPackage("dev.memdi.api..")
          .should()
          .onlyDependOnClassesThat(or(resideInAnyPackage("java..", "dev.memdi.api.."), JSPECIFY));

  /**
   * Values, collections, functions over them, byte buffers and lengths of time: no I/O, no clock.
   */
  private static final DescribedPredicate<JavaClass> VALUES_OF_THE_JDK =
      or(
          resideInAnyPackage(
              "java.lang",
              "java.lang.annotation",
              "java.lang.runtime",
              "java.util",
              "java.util.function",
              "java.util.stream",
              "java.nio"),
          describe("Duration", type -> type.isEquivalentTo(Duration.class)));

  static final ArchRule CORES_ARE_PLAIN_VALUES =
      classes()
          .that()
          .resideInAnyPackage(
              "dev.memdi.raft.core..",
              "dev.memdi.leaderless.core..",
              "dev.memdi.placement.core..",
              "dev.memdi.resharding.core..")
          .should()
          .onlyDependOnClassesThat(
              or(
                  VALUES_OF_THE_JDK,
                  JSPECIFY,
                  resideInAnyPackage(
                      "dev.memdi.api..",
                      "dev.memdi.raft.core..",
                      "dev.memdi.leaderless.core..",
                      "dev.memdi.placement.core..",
                      "dev.memdi.resharding.core..")))
          .because("a core decides: it has no actor, clock, random, logger, thread or I/O");

  static final ArchRule PEKKO_HTTP_ONLY_IN_EDGE_HTTP =
      only(
          "org.apache.pekko.http..",
          resideInAnyPackage("dev.memdi.edge.http..", "dev.memdi.pekko"));

  static final ArchRule PEKKO_CLUSTER_ONLY_IN_CLUSTER_AND_NODE =
      only(
          "org.apache.pekko.cluster..",
          resideInAnyPackage(
              "dev.memdi.cluster..", "dev.memdi.node..", PackageImports.ROOT_PACKAGE));

  static final ArchRule PEKKO_PERSISTENCE_ONLY_IN_DURABLE =
      only(
          "org.apache.pekko.persistence..",
          resideInAnyPackage("dev.memdi.durable..", "dev.memdi.pekko"));

  static final ArchRule NETTY_ONLY_IN_EDGES_CLIENT_LINK_AND_TLS =
      only(
          "io.netty..",
          resideInAnyPackage(
              "dev.memdi.edge..", "dev.memdi.client..", "dev.memdi.link..", "dev.memdi.tls.."));

  static final ArchRule OPTIONAL_LIBRARIES_ONLY_WHERE_THEY_ARE_THERE =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.memdi.cli..")
          .and()
          .haveNameNotMatching(
              "dev\\.memdi\\.(Main|node\\.(logging\\.\\w+|PekkoAdviceFilter)|testkit\\.QuietLogs"
                  + "|testkit\\.MemdiCluster"
                  + "|jcache\\.SpringBootCacheType)(\\$.*)?")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "ch.qos..",
              "picocli..",
              "org.jline..",
              "org.springframework..",
              "org.junit..",
              "org.apache.pekko.actor.testkit..")
          .because("applications don't get these libraries with memdi");

  static final ArchRule GRPC_ONLY_IN_ITS_EDGE =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.memdi.edge.grpc..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.grpc..", "com.google.protobuf..", "com.google.common..", "dev.memdi.grpc..")
          .because("applications don't get these libraries with memdi");

  static final ArchRule ROCKSDB_ONLY_IN_ITS_ENGINE =
      only("org.rocksdb..", resideInAPackage("dev.memdi.engine.rocksdb.."));

  static final ArchRule LUCENE_ONLY_IN_THE_SEARCH_INDEX =
      only("org.apache.lucene..", resideInAPackage("dev.memdi.search.index"));

  static final ArchRule AWS_ONLY_IN_THE_ARCHIVE_STORE =
      only("software.amazon..", resideInAPackage("dev.memdi.recovery.archive.store.."));

  /** It comes with the contract of journals and snapshot stores; all other tests are JUnit's. */
  static final ArchRule SCALATEST_ONLY_IN_THE_TCK_TESTS =
      only(
          "org.scalatest..",
          describe(
              "test the contract of the plugins",
              type ->
                  type.getName()
                      .matches(
                          "dev\\.memdi\\.((durable\\.(journal|snapshot)|pekko)\\.\\w+TckTest|testing\\.TckSuites)(\\$.*)?")));

  private ImportRules() {}

  private static ArchRule only(String library, DescribedPredicate<JavaClass> home) {
    return noClasses().that(not(home)).should().dependOnClassesThat().resideInAPackage(library);
  }

  private static ArchCondition<JavaClass> haveARow() {
    return new ArchCondition<>("have a row in the import table") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        String row =
            PackageImports.of(type)
                .map(PackageImports::packageName)
                .orElse("no row of the import table");
        events.add(
            new SimpleConditionEvent(
                type, PackageImports.of(type).isPresent(), type.getName() + " lives in " + row));
      }
    };
  }

  private static ArchCondition<JavaClass> importOnlyWhatTheTableAllows() {
    return new ArchCondition<>("import only what the table allows their row") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        type.getDirectDependenciesFromSelf().stream()
            .filter(dependency -> PackageImports.isMemdis(dependency.getTargetClass()))
            .filter(dependency -> !isAllowed(dependency))
            .map(dependency -> SimpleConditionEvent.violated(type, dependency.getDescription()))
            .forEach(events::add);
      }
    };
  }

  // A class outside every row is EVERY_PACKAGE_HAS_A_ROW's to report.
  private static boolean isAllowed(Dependency dependency) {
    var from = PackageImports.of(dependency.getOriginClass());
    var to = PackageImports.of(dependency.getTargetClass());
    return from.isEmpty() || to.isEmpty() || from.get().mayUse(to.get());
  }
}
