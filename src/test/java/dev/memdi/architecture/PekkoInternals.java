package dev.memdi.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.properties.CanBeAnnotated;
import com.tngtech.archunit.lang.ArchRule;
import java.util.List;

/**
 * The classes that use Pekko's internal APIs. Review them before you change Pekko's version. Also
 * review {@code RemotingEnd} and {@code LogLevels}, which name internal actors and loggers in
 * strings.
 */
final class PekkoInternals {
  static final List<String> USERS =
      List.of(
          "cluster.GossipEdits",
          "cluster.GossipPace",
          "cluster.Introduction",
          "cluster.Merging",
          "cluster.discovery.ClusterNodes",
          "cluster.discovery.MembershipProbe",
          "cluster.transport.ActorLocator",
          "cluster.transport.Relays",
          "durable.PluginRefs",
          "durable.SnapshotNote",
          "durable.journal.EmbeddedJournal",
          "durable.journal.JournalWriter",
          "link.ReceiverNumbers",
          "link.RemotingReset",
          "pekko.MemdiProjection",
          "pekko.ProjectionRun",
          "testkit.TestNode");

  private static final String PEKKO = "org.apache.pekko.";

  /**
   * Types, with their nested types, and methods that only Scala's {@code private[pekko]} hides. In
   * class files they are public, and have no annotation.
   */
  private static final List<String> UNANNOTATED =
      List.of(
          "actor.ActorCell",
          "actor.ActorPath.uid",
          "actor.ActorRefWithCell",
          "cluster.GossipEnvelope",
          "cluster.InternalClusterAction",
          "cluster.Member.upNumber",
          "io.TcpConnection",
          "persistence.JournalProtocol",
          "persistence.SnapshotProtocol",
          "persistence.SnapshotSelectionCriteria.limit",
          "remote.RemoteActorRefProvider",
          "remote.RemoteTransport");

  static final ArchRule PEKKO_INTERNALS_ONLY_IN_LISTED_CLASSES =
      noClasses()
          .that(
              describe(
                  "PekkoInternals does not list", (JavaClass type) -> !USERS.contains(name(type))))
          .should()
          .dependOnClassesThat(describe("are internal to Pekko", PekkoInternals::isInternalType))
          .orShould()
          .accessTargetWhere(describe("it is internal to Pekko", PekkoInternals::isInternalAccess))
          .because("any release of Pekko may change its internals");

  private PekkoInternals() {}

  static List<String> usersIn(JavaClasses classes) {
    return classes.stream()
        .filter(PekkoInternals::usesInternals)
        .map(PekkoInternals::name)
        .toList();
  }

  private static boolean usesInternals(JavaClass type) {
    return type.getAccessesFromSelf().stream().anyMatch(PekkoInternals::isInternalAccess)
        || type.getDirectDependenciesFromSelf().stream()
            .anyMatch(dependency -> isInternalType(dependency.getTargetClass()));
  }

  private static boolean isInternalType(JavaClass type) {
    return type.getName().startsWith(PEKKO)
        && (isAnnotated(type) || UNANNOTATED.contains(name(type)));
  }

  private static boolean isInternalAccess(JavaAccess<?> access) {
    AccessTarget target = access.getTarget();
    return target.getOwner().getName().startsWith(PEKKO)
        && (isAnnotated(target)
            || UNANNOTATED.contains(name(target.getOwner()) + "." + target.getName()));
  }

  private static boolean isAnnotated(CanBeAnnotated element) {
    return element.isAnnotatedWith(PEKKO + "annotation.InternalApi")
        || element.isAnnotatedWith(PEKKO + "annotation.InternalStableApi");
  }

  /** The name of the top-level class, below the root package of memdi or Pekko. */
  private static String name(JavaClass type) {
    return type.getName().replaceAll("^dev\\.memdi\\.|^org\\.apache\\.pekko\\.|\\$.*", "");
  }
}
