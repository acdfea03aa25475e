package dev.memdi.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaAnnotation;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Tags;

/** The build selects test classes by their tags. These rules are for the test code. */
final class TagRules {
  static final ArchRule REAL_NODES_NEED_THE_TAG_CLUSTER =
      classes()
          .should(
              new TaggedIfItCalls(
                  "cluster",
                  "dev.memdi.Memdi.get",
                  "dev.memdi.Memdi.start",
                  "dev.memdi.testkit.MemdiTestKit.start",
                  "dev.memdi.testkit.MemdiCluster.ofNodes",
                  "dev.memdi.cluster.RealNode.<init>"))
          .because("real nodes stall beside other tests");

  static final ArchRule PROCESSES_NEED_THE_TAG_LONG =
      classes()
          .should(
              new TaggedIfItCalls(
                  "long",
                  "java.lang.ProcessBuilder.start",
                  "java.lang.ProcessBuilder.startPipeline",
                  "java.lang.Runtime.exec",
                  "org.openqa.selenium.chrome.ChromeDriver.<init>"))
          .because("mvn verify is quick, and needs only a JDK");

  static final ArchRule INTEGRATION_TESTS_NEED_THE_TAG_LONG =
      classes()
          .that()
          .haveSimpleNameEndingWith("IT")
          .should(
              new ArchCondition<JavaClass>("have @Tag(\"long\")") {
                @Override
                public void check(JavaClass test, ConditionEvents events) {
                  if (!hasTag(test, "long")) {
                    events.add(SimpleConditionEvent.violated(test, test.getName()));
                  }
                }
              })
          .because("mvn verify starts no node processes");

  private TagRules() {}

  /** A class also has the tags of its superclasses. */
  private static boolean hasTag(JavaClass test, String tag) {
    return test.getClassHierarchy().stream()
        .flatMap(type -> type.getAnnotations().stream())
        .flatMap(TagRules::tags)
        .anyMatch(tag::equals);
  }

  private static Stream<Object> tags(JavaAnnotation<?> annotation) {
    if (annotation.getRawType().isEquivalentTo(Tags.class)) {
      return Stream.of((JavaAnnotation<?>[]) annotation.get("value").orElseThrow())
          .flatMap(TagRules::tags);
    }
    return annotation.getRawType().isEquivalentTo(Tag.class)
        ? annotation.get("value").stream()
        : Stream.empty();
  }

  /** Follows the calls of each test class through the test code, and not into the main code. */
  private static final class TaggedIfItCalls extends ArchCondition<JavaClass> {
    private final String tag;
    private final Predicate<JavaAccess<?>> needsTag;
    private Set<JavaClass> testCode = Set.of();

    TaggedIfItCalls(String tag, String... methods) {
      super("have @Tag(\"%s\") if they are tests that reach %s", tag, String.join(", ", methods));
      Set<String> names = Set.of(methods);
      this.tag = tag;
      this.needsTag =
          call -> names.contains(call.getTargetOwner().getName() + "." + call.getName());
    }

    @Override
    public void init(Collection<JavaClass> all) {
      testCode = Set.copyOf(all);
    }

    @Override
    public void check(JavaClass test, ConditionEvents events) {
      if (test.getSimpleName().endsWith("Test")
          && !test.getModifiers().contains(JavaModifier.ABSTRACT)
          && !hasTag(test, tag)) {
        reached(test)
            .map(call -> test.getName() + ": " + call.getDescription())
            .ifPresent(why -> events.add(SimpleConditionEvent.violated(test, why)));
      }
    }

    private Optional<JavaAccess<?>> reached(JavaClass test) {
      Set<JavaCodeUnit> seen = new HashSet<>();
      Deque<JavaCodeUnit> open = new ArrayDeque<>(allCode(test).toList());
      testCode.stream()
          .filter(type -> type.getName().startsWith(test.getName() + "$"))
          .forEach(nested -> open.addAll(nested.getCodeUnits()));
      while (!open.isEmpty()) {
        JavaCodeUnit code = open.pop();
        if (seen.add(code)) {
          for (JavaAccess<?> access : code.getAccessesFromSelf()) {
            if (needsTag.test(access)) {
              return Optional.of(access);
            }
            targets(access).forEach(open::add);
          }
        }
      }
      return Optional.empty();
    }

    /** Any method of a new object may run, since a call through an interface names no class. */
    private Stream<JavaCodeUnit> targets(JavaAccess<?> access) {
      JavaClass owner = access.getTargetOwner();
      if (!testCode.contains(owner)) {
        return Stream.empty();
      }
      if (access.getName().equals("<init>")) {
        return allCode(owner);
      }
      return Stream.concat(
              owner.getStaticInitializer().stream(), access.getTarget().resolveMember().stream())
          .filter(JavaCodeUnit.class::isInstance)
          .map(JavaCodeUnit.class::cast);
    }

    private Stream<JavaCodeUnit> allCode(JavaClass type) {
      return type.getClassHierarchy().stream()
          .filter(testCode::contains)
          .flatMap(each -> each.getCodeUnits().stream());
    }
  }
}
