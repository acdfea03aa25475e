package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.resharding.Continuation;
import dev.memdi.api.resharding.ShardGeneration;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ForwardingRouterTest {
  /** These follow from the level, so a router that changes its level needs no second override. */
  private static final List<String> DERIVED = List.of("has", "allowsCollections");

  static Stream<Method> methods() {
    return Stream.of(Router.class.getMethods())
        .filter(method -> !Modifier.isStatic(method.getModifiers()))
        .filter(method -> !DERIVED.contains(method.getName()));
  }

  @ParameterizedTest
  @MethodSource("methods")
  void eachMethodOfRouterReachesTheSameMethodOfTheDelegate(Method method) throws Exception {
    List<Object> calls = new ArrayList<>();
    Router delegate =
        (Router)
            Proxy.newProxyInstance(
                Router.class.getClassLoader(),
                new Class<?>[] {Router.class},
                (_, called, arguments) -> {
                  calls.add(called);
                  calls.add(arguments == null ? List.of() : Arrays.asList(arguments));
                  return sample(called.getReturnType());
                });
    Router forwarding =
        new PinnedRouter() {
          @Override
          protected Router delegate() {
            return delegate;
          }
        };
    Object[] arguments =
        Stream.of(method.getParameterTypes()).map(ForwardingRouterTest::sample).toArray();

    assertThat(method.invoke(forwarding, arguments)).isEqualTo(sample(method.getReturnType()));
    assertThat(calls).containsExactly(method, Arrays.asList(arguments));
  }

  @Test
  void eachInternalMethodIsForwardedToo() {
    assertThat(
            Stream.of(ForwardingRouter.class.getMethods())
                .filter(method -> method.getDeclaringClass() == NodeRouter.class))
        .as("the inherited methods")
        .isNotEmpty()
        .allMatch(method -> (method.getModifiers() & (Modifier.STATIC | Modifier.FINAL)) != 0);
  }

  @Test
  void routerWithOnlyTheApiIsAdaptedOnceAndHasOneGeneration() {
    NodeRouter adapted = NodeRouter.of(new PlainRouter());
    ShardGeneration only = new ShardGeneration(0, 1);
    List<Optional<Continuation>> continuations = new ArrayList<>();

    adapted.continueAfter(only, continuations::add);

    assertThat(continuations).containsExactly(Optional.of(Continuation.atPresent(only)));
    assertThat(NodeRouter.of(adapted)).isSameAs(adapted);
    assertThat(adapted.pinned()).isSameAs(adapted);
    assertThat(adapted.pinnedAt(0)).containsSame(adapted);
    assertThat(adapted.pinnedAt(1)).isEmpty();
    assertThat(adapted.initial()).isEqualTo(only);
    assertThat(adapted.lastChange(0)).isZero();
  }

  /** Differs from the defaults of {@link Router}, where the type is primitive. */
  private static Object sample(Class<?> type) {
    return switch (type.getName()) {
      case "int" -> -7;
      case "long" -> -8L;
      case "boolean" -> true;
      default -> null;
    };
  }
}
