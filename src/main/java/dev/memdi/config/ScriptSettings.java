package dev.memdi.config;

/** The settings in {@code memdi.scripts}. */
public record ScriptSettings(long maxSteps) {
  private static final String MAX_STEPS = "memdi.scripts.max-steps";

  static ScriptSettings read(ConfigReader reader) {
    return new ScriptSettings(reader.count(MAX_STEPS));
  }

  void check(Problems problems) {
    problems.expect(
        maxSteps >= 1 && maxSteps <= 1L << 60, MAX_STEPS, maxSteps, "must be from 1 to 2^60");
  }
}
