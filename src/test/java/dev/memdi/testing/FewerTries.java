package dev.memdi.testing;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Gives each property of a class a tenth of its tries in the quick tier, a fifth in a full run, and
 * all in the soak. Add it with {@code @AddLifecycleHook(FewerTries.class)}.
 */
public final class FewerTries implements AroundPropertyHook {
  private static final int JQWIK_DEFAULT = 1_000;

  @Override
  public PropagationMode propagateTo() {
    return PropagationMode.ALL_DESCENDANTS;
  }

  @Override
  public PropertyExecutionResult aroundProperty(
      PropertyLifecycleContext context, PropertyExecutor property) {
    int all = context.attributes().tries().orElse(JQWIK_DEFAULT);
    context.attributes().setTries(TestProfile.count(Math.ceilDiv(all, 10), all));
    return property.execute();
  }
}
