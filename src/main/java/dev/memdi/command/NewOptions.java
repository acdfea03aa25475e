package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.feature.Feature;
import java.util.List;

/**
 * An action that {@link Feature#COMMAND_OPTIONS} changes if one of some words is among its
 * arguments. A value may equal such a word: then the higher feature level changes nothing.
 */
sealed class NewOptions implements DataCommand.Action {
  private final DataCommand.Action action;
  private final List<String> words;

  private NewOptions(DataCommand.Action action, List<String> words) {
    this.action = action;
    this.words = words;
  }

  static DataCommand.Action around(DataCommand.Action action, List<String> words) {
    return action instanceof Planner planner
        ? new Planned(planner, words)
        : new NewOptions(action, words);
  }

  @Override
  public ReplyValue run(Arguments in, Keys keys) {
    return action.run(in, keys);
  }

  @Override
  public List<Feature> correctionsOf(List<Bytes> arguments) {
    for (Bytes argument : arguments) {
      for (String word : words) {
        if (argument.length() == word.length()
            && Arguments.latin1(argument).equalsIgnoreCase(word)) {
          return List.of(Feature.COMMAND_OPTIONS);
        }
      }
    }
    return List.of();
  }

  private static final class Planned extends NewOptions implements Planner {
    private final Planner planner;

    Planned(Planner planner, List<String> words) {
      super(planner, words);
      this.planner = planner;
    }

    @Override
    public StepPlan plan(Arguments in) {
      return planner.plan(in);
    }
  }
}
