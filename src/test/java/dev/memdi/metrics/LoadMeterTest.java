package dev.memdi.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Clock;
import dev.memdi.api.NodeLoad;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LoadMeterTest {
  private final AtomicLong nanos = new AtomicLong();
  private final AtomicLong cpu = new AtomicLong();
  private final AtomicLong commands = new AtomicLong();
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final LoadMeter meter = new LoadMeter(clock(), registry, cpu::get);

  private Clock clock() {
    return new Clock() {
      @Override
      public long nanos() {
        return nanos.get();
      }

      @Override
      public long epochMillis() {
        return 0;
      }
    };
  }

  private void passes(Duration time) {
    nanos.addAndGet(time.toNanos());
  }

  @Test
  void aNodeTellsWhatItDidSinceTheLastQuestion() {
    FunctionCounter.builder("memdi.resp.requests", commands, AtomicLong::get).register(registry);
    registry.counter("memdi.http.key.requests").increment();
    commands.set(7);
    passes(Duration.ofSeconds(4));
    meter.look();

    commands.addAndGet(99);
    registry.counter("memdi.http.key.requests").increment();
    cpu.addAndGet(Duration.ofMillis(500).toNanos());
    passes(Duration.ofSeconds(2));
    NodeLoad load = meter.look();

    assertThat(load.window()).isEqualTo(Duration.ofSeconds(2));
    assertThat(load.requests()).isEqualTo(100);
    assertThat(load.requestRate()).isEqualTo(50);
    assertThat(load.processors()).isEqualTo(0.25);
    assertThat(load.heap().used()).isPositive();
  }

  @Test
  void callsOfGrpcAreRequestsToo() {
    Timer.builder("memdi.grpc.requests").register(registry).record(Duration.ofMillis(1));
    passes(Duration.ofSeconds(2));

    assertThat(meter.look().requests()).isEqualTo(1);
  }

  @Test
  void questionsThatFollowAtOnceGetTheSameAnswer() {
    passes(Duration.ofSeconds(2));
    NodeLoad first = meter.look();
    passes(Duration.ofMillis(999));

    assertThat(meter.look()).isEqualTo(first);
  }
}
