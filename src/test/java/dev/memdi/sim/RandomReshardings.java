package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.admin.ReshardingStatus;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** An operator who asks for one resharding after another, and changes or cancels some. */
final class RandomReshardings extends LoopingClients {
  private static final int MAX_SHARDS = 4;

  private final Reshardings reshardings;

  RandomReshardings(World world, Cluster cluster, Watchers watchers) {
    super(world, cluster);
    this.reshardings = new Reshardings(world, cluster, watchers);
  }

  @Override
  public void play() {
    loop(
        1_000,
        next ->
            atAnyNode(life -> {
              if (isIdle(life) || random.nextInt(10) == 0) {
                reshardings.request(life, random.nextInt(MAX_SHARDS + 1), _ -> {});
              }
              next.run();
            }));
  }

  private boolean isIdle(Cluster.Life life) {
    ReshardingStatus status = reshardings.status(life);
    return status.phase() == ReshardingStatus.Phase.IDLE
        && reshardings.hasSettledAt(status.shards());
  }

  /** Each run switches at least once, and its last request must succeed without the operator. */
  @Override
  public void finish() {
    await("a switch", () -> reshardings.shards.generations().size() > 1);
    awaitLoops();
    await("the end of the resharding", () -> cluster.lives().stream().allMatch(this::isIdle));
  }

  private void await(String what, BooleanSupplier condition) {
    long deadline = world.nanos() + Duration.ofSeconds(90).toNanos();
    do {
      assertThat(world.nanos()).as(() -> what + "\n" + reshardings.describe()).isLessThan(deadline);
      world.run(Duration.ofSeconds(1));
    } while (!condition.getAsBoolean());
  }
}
