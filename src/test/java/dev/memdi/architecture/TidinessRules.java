package dev.memdi.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import dev.memdi.CannotStartException;
import dev.memdi.api.Refusal;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Rules on names, cycles and default methods, and against methods that fail on some machines. */
final class TidinessRules {
  static final ArchRule NO_CYCLES_BETWEEN_TOP_LEVEL_PACKAGES =
      noCyclesBetween(
          "top-level packages", name -> name.replaceFirst("^(dev\\.memdi\\.\\w+).*", "$1"));

  static final ArchRule NO_CYCLES_BETWEEN_PACKAGES = noCyclesBetween("packages", name -> name);

  static final ArchRule NAMES_SAY_WHAT_A_CLASS_DOES =
      classes()
          .should(haveATellingName())
          .because(
              "a name such as Manager or Util says only that nobody knew what the class is for");

  static final ArchRule EVERY_PACKAGE_IS_NULL_MARKED =
      classes()
          .should(liveInANullMarkedPackage())
          .because("NullAway is silent about a package that is not");

  static final ArchRule FREE_SPACE_IS_KNOWN_IN_A_CHROOT =
      noClasses()
          .should()
          .callMethod(Files.class, "getFileStore", Path.class)
          .because("it throws in a chroot that is no mount point: use File.getUsableSpace");

  static final ArchRule NOTHING_WAITS_FOR_THE_COMMON_POOL =
      noClasses()
          .should()
          .callMethodWhere(describe("it uses the common pool", TidinessRules::usesCommonPool))
          .because("an application may block all its threads: pass an executor");

  /** {@code NodeSocket} reads the error of a handshake, which is a text of the Redis protocol. */
  static final ArchRule ONLY_CODECS_READ_A_KIND_FROM_A_MESSAGE =
      noClasses()
          .that()
          .haveNameNotMatching(
              "dev\\.memdi\\.(api\\.Refusal\\$Invalid|api\\.codec\\.RefusalCodec|client\\.NodeSocket)")
          .should()
          .callConstructor(Refusal.Invalid.class, String.class)
          .because("a user's text in the message could change the kind: use RefusalKind.with");

  /** Listeners, and the rules in which tests plant bugs, are told of events and have no task. */
  static final ArchRule NO_DEFAULT_METHOD_IS_EMPTY =
      noMethods()
          .that(describe("are empty default methods", TidinessRules::isEmptyDefault))
          .should()
          .beDeclaredInClassesThat()
          .haveNameNotMatching(".*(Listener|Rules)")
          .allowEmptyShould(true)
          .because("an implementation that forgets one seems to succeed: make it abstract");

  /** As words of a camel-case name: an Implicit is no Impl. */
  private static final Pattern EMPTY_WORD =
      Pattern.compile("(Manager|Helper|Util(ity|itie)?|Common|Impl|Master|Slave)s?(?![a-z])");

  private static final Pattern EMPTY_PACKAGE_WORD =
      Pattern.compile("\\b(manager|helper|util(ity|itie)?|common|impl|master|slave)s?\\b");

  private TidinessRules() {}

  /**
   * The root package is a slice too. Only {@code CannotStartException} is exempt: {@code node}
   * throws it, and as a released type it can't leave the root package.
   */
  private static ArchRule noCyclesBetween(String description, UnaryOperator<String> sliceOf) {
    SliceAssignment byPackage =
        new SliceAssignment() {
          @Override
          public SliceIdentifier getIdentifierOf(JavaClass type) {
            return PackageImports.isMemdis(type)
                ? SliceIdentifier.of(sliceOf.apply(type.getPackageName()))
                : SliceIdentifier.ignore();
          }

          @Override
          public String getDescription() {
            return description;
          }
        };
    return slices()
        .assignedFrom(byPackage)
        .should()
        .beFreeOfCycles()
        .ignoreDependency(
            resideInAPackage("dev.memdi.node.."), equivalentTo(CannotStartException.class));
  }

  private static boolean isEmptyDefault(JavaMethod method) {
    return method.getOwner().isInterface()
        && Collections.disjoint(
            method.getModifiers(), List.of(JavaModifier.ABSTRACT, JavaModifier.SYNTHETIC))
        && method.getRawReturnType().isEquivalentTo(void.class)
        && method.getAccessesFromSelf().isEmpty();
  }

  private static boolean usesCommonPool(JavaMethodCall call) {
    JavaClass owner = call.getTargetOwner();
    return (owner.isAssignableTo(CompletionStage.class) || owner.isAssignableTo(HttpClient.class))
        && call.getName().matches(".*Async|delayedExecutor")
        && call.getTarget().getRawParameterTypes().stream()
            .noneMatch(type -> type.isEquivalentTo(Executor.class));
  }

  private static ArchCondition<JavaClass> haveATellingName() {
    return new ArchCondition<>(
        "have names without Manager, Helper, Util, Common, Impl and the like") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        boolean empty =
            EMPTY_WORD.matcher(type.getSimpleName()).find()
                || EMPTY_PACKAGE_WORD.matcher(type.getPackageName()).find();
        events.add(new SimpleConditionEvent(type, !empty, type.getName() + " is a class's name"));
      }
    };
  }

  private static ArchCondition<JavaClass> liveInANullMarkedPackage() {
    return new ArchCondition<>("live in a package whose package-info has @NullMarked") {
      @Override
      public void check(JavaClass type, ConditionEvents events) {
        boolean marked = type.getPackage().isAnnotatedWith(NullMarked.class);
        events.add(
            new SimpleConditionEvent(
                type,
                marked,
                "%s lives in %s, which %s @NullMarked"
                    .formatted(type.getName(), type.getPackageName(), marked ? "is" : "is not")));
      }
    };
  }
}
