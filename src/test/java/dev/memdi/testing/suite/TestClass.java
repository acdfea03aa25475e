package dev.memdi.testing.suite;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toSet;
import static org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder.request;

import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestTag;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * A top-level test class, and what it needs of the machine.
 *
 * @param name the class's name below {@code dev.memdi}
 * @param tags the tags of the class itself, without those of its methods
 */
record TestClass(String name, Kind kind, Set<String> tags) {
  static final String PREFIX = "dev.memdi.";

  /** Tests in these packages have no timeout in real time, unless they start nodes. */
  private static final Pattern WITHOUT_CLOCK =
      Pattern.compile(
          "(sim|store|table|leaderless|coordination|linearizability|search|command|lua|script|rdb"
              + "|api|architecture|raft\\.core|placement\\.core|resharding\\.core)\\..*");

  /** The exceptions in these packages: they wait for actors, threads or another program. */
  private static final Pattern WITH_CLOCK =
      Pattern.compile(".*(Comparison|Recording|LogReplay|StaleLog|Glob|OtherJvmDeterminism)Test");

  /** Classes of different kinds never share a JVM. */
  enum Kind {
    /** Cores and simulations. They get only the CPU time that the other kinds leave. */
    VIRTUAL_TIME,
    /** Actors, sockets and files, without nodes. */
    REAL_TIME,
    /** Nodes in the JVM of the tests. */
    NODES,
    /** Nodes in processes of their own. */
    PROCESSES
  }

  /** Finds the classes in the order of their names. Nested classes are not listed. */
  static List<TestClass> discover(List<? extends DiscoverySelector> selectors) {
    LauncherConfig plain =
        LauncherConfig.builder().enableLauncherSessionListenerAutoRegistration(false).build();
    TestPlan plan = LauncherFactory.create(plain).discover(request().selectors(selectors).build());
    return plan.getRoots().stream()
        .flatMap(engine -> plan.getChildren(engine).stream())
        .filter(test -> !typeOf(test).getName().contains("$"))
        .collect(groupingBy(test -> typeOf(test).getName(), TreeMap::new, toSet()))
        .values()
        .stream()
        .map(ofEachEngine -> of(plan, ofEachEngine))
        .toList();
  }

  boolean has(String tag) {
    return tags.contains(tag);
  }

  /** Returns whether the text is this class's name, with or without its package. */
  boolean isNamed(String text) {
    return ("." + PREFIX + name).endsWith("." + text);
  }

  private static TestClass of(TestPlan plan, Set<TestIdentifier> ofEachEngine) {
    Class<?> type = typeOf(ofEachEngine.iterator().next());
    String name = type.getName().substring(PREFIX.length());
    Set<String> tags = tagsOf(ofEachEngine.stream());
    if (name.endsWith("IT")) {
      return new TestClass(name, Kind.PROCESSES, tags);
    }
    Stream<TestIdentifier> tests =
        ofEachEngine.stream().flatMap(c -> plan.getDescendants(c).stream());
    if (tagsOf(tests).contains("cluster")) {
      return new TestClass(name, Kind.NODES, tags);
    }
    boolean virtual = WITHOUT_CLOCK.matcher(name).matches() && !WITH_CLOCK.matcher(name).matches();
    return new TestClass(name, virtual ? Kind.VIRTUAL_TIME : Kind.REAL_TIME, tags);
  }

  private static Set<String> tagsOf(Stream<TestIdentifier> tests) {
    return tests.flatMap(test -> test.getTags().stream()).map(TestTag::getName).collect(toSet());
  }

  private static Class<?> typeOf(TestIdentifier test) {
    return ((ClassSource) test.getSource().orElseThrow()).getJavaClass();
  }
}
