package dev.memdi.admin;

import dev.memdi.api.Finding;
import dev.memdi.api.Findings;
import dev.memdi.config.PerSystem;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;

/** The problems of the servers for clients in one actor system. They start after its node. */
public final class EdgeFindings {
  private static final PerSystem<EdgeFindings> INSTANCE = new PerSystem<>(_ -> new EdgeFindings());

  private final Findings findings = new Findings();

  private EdgeFindings() {}

  public static EdgeFindings of(ActorSystem<?> system) {
    return INSTANCE.of(system);
  }

  /**
   * Reports a server while it {@code isFull}.
   *
   * @param text what it rejects, and what to do
   */
  public void watchClients(BooleanSupplier isFull, String text) {
    findings.watch(() ->
        isFull.getAsBoolean()
            ? List.of(new Finding(Finding.Kind.TOO_MANY_CLIENTS, text))
            : List.of());
  }

  public List<Finding> current() {
    return findings.current();
  }
}
