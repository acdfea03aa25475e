package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class ForwardingRouterTest {
  /** These wrap the views of the delegate. */
  private static final List<String> VIEWS = List.of("pinned", "pinnedAt");

  static Stream<Method> methods() {
    return Stream.of(Router.class.getMethods())
        .filter(method -> Modifier.isAbstract(method.getModifiers()))
        .filter(method -> !VIEWS.contains(method.getName()));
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

  /** A value that no router would make up. */
  private static Object sample(Class<?> type) {
    return switch (type.getName()) {
      case "int" -> -7;
      case "long" -> -8L;
      case "boolean" -> true;
      default -> null;
    };
  }
}
