package dev.memdi.command.document;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.command.Keys;
import java.lang.reflect.Proxy;
import org.junit.jupiter.api.Test;

class CommandBudgetTest {
  @Test
  void textAboveAGibibyteIsRefusedWhateverTheMemory() {
    Keys unbounded =
        (Keys)
            Proxy.newProxyInstance(
                Keys.class.getClassLoader(), new Class<?>[] {Keys.class}, (_, _, _) -> null);
    CommandBudget budget = new CommandBudget(unbounded);
    budget.hold(1 << 30);

    assertThatThrownBy(() -> budget.hold((1 << 30) + 1)).hasMessageContaining("1 GiB");
  }
}
