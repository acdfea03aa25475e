package dev.memdi.config;

/** The settings in {@code memdi.scripts}. */
public record ScriptSettings(int maxSteps) {
  private static final String MAX_STEPS = "memdi.scripts.max-steps";

  static ScriptSettings read(ConfigReader reader) {
    return new ScriptSettings(reader.integer(MAX_STEPS));
  }

  void check(Problems problems) {
    problems.expectCount(MAX_STEPS, maxSteps);
  }
}
