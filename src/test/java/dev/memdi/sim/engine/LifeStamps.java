package dev.memdi.sim.engine;

import dev.memdi.durable.disk.Stamps;
import java.util.HashMap;
import java.util.Map;

/** The timestamps and numbers in the files of a process, derived from the seed. */
final class LifeStamps implements Stamps {
  private final Life life;
  private final Map<String, String> writers = new HashMap<>();

  LifeStamps(Life life) {
    this.life = life;
  }

  @Override
  public long millis(long given) {
    return life.node().clock().wallMillis();
  }

  @Override
  public String writer(String given) {
    return writers.computeIfAbsent(
        given, _ -> "%s-%d-%d".formatted(life.node().name(), life.number(), writers.size() + 1));
  }
}
