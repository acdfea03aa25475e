package dev.memdi.testing;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

class PropertySeedsTest {
  /** Only the result of a property tells which seed jqwik has used. */
  static final class ChecksSeed implements AroundPropertyHook {
    @Override
    public PropertyExecutionResult aroundProperty(
        PropertyLifecycleContext context, PropertyExecutor property) {
      PropertyExecutionResult result = property.execute();
      assertThat(result.seed()).contains(Long.toString(TestProfile.firstSeed()));
      return result;
    }
  }

  @Property(tries = 1)
  @AddLifecycleHook(ChecksSeed.class)
  void propertyHasTheSeedOfTheBuild() {}
}
