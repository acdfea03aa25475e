package dev.memdi.config;

/** The settings in {@code memdi.scripts}. */
public record ScriptSettings(long maxSteps) {
  static ScriptSettings read(ConfigReader reader) {
    return new ScriptSettings(
        reader.count("memdi.scripts.max-steps", SettingRange.from(1L, 1L << 60, "1 to 2^60")));
  }
}
