package dev.memdi.multijvm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.testing.Await;
import dev.memdi.testing.TestProfile;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import redis.clients.jedis.Jedis;

/** Sidekiq and a producer, at two nodes that stay alive. Each job must be done once. */
final class SidekiqJobs implements KillWorkload {
  private static final String JOBS =
      Path.of("src/test/resources/dev/memdi/multijvm/sidekiq-jobs.rb").toAbsolutePath().toString();

  private final List<String> jobs = new ArrayList<>();
  private final Path logs;
  private final Jedis redis;
  private final Process sidekiq;
  private final Process producer;
  private final PrintStream toProducer;

  SidekiqJobs(List<Node> nodes, Path logs) throws IOException {
    this.logs = logs;
    Node edge = nodes.getFirst();
    redis = new Jedis("127.0.0.1", edge.respPort(), 120_000);
    sidekiq = ruby(edge, "sidekiq", "-c", "5", "-q", "critical", "-q", "default", "-r", JOBS);
    producer = ruby(nodes.getLast(), "ruby", JOBS);
    toProducer = new PrintStream(producer.getOutputStream(), true, UTF_8);
    enqueue(20);
  }

  /** Returns while most jobs are still to be done. */
  @Override
  public void awaitWork() {
    Await.that("the first jobs", () -> redis.llen("performed") >= jobs.size());
    enqueue(TestProfile.size(150, 500));
    Await.that("further jobs", () -> redis.llen("performed") > 40);
  }

  @Override
  public void noteKill() {
    enqueue(20);
    toProducer.close();
  }

  @Override
  public void check() throws IOException, InterruptedException {
    assertThat(producer.waitFor()).as(said("ruby")).isZero();
    Await.that("all jobs", () -> redis.llen("performed") >= jobs.size());
    Await.that("a heartbeat", () -> ("" + jobs.size()).equals(redis.get("stat:processed")));
    assertThat(redis.smembers("processes")).hasSize(1).allMatch(it -> redis.hexists(it, "beat"));
    sidekiq.destroy();
    assertThat(sidekiq.waitFor()).isZero();
    assertThat(redis.lrange("performed", 0, -1)).containsExactlyInAnyOrderElementsOf(jobs);
    assertThat(said("sidekiq")).doesNotContain("ERROR", "maxmemory");
  }

  private void enqueue(int count) {
    for (int i = 0; i < count; i++) {
      jobs.add(List.of("later", "urgent", "now", "now", "now").get(i % 5) + jobs.size());
      toProducer.println(jobs.getLast());
    }
  }

  private Process ruby(Node edge, String... command) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(logs.resolve(command[0] + ".txt").toFile());
    builder.environment().remove("REDIS_PROVIDER");
    builder.environment().put("REDIS_URL", "redis://127.0.0.1:" + edge.respPort());
    return builder.start();
  }

  private String said(String program) throws IOException {
    return Files.readString(logs.resolve(program + ".txt"));
  }

  @Override
  public void close() {
    sidekiq.destroyForcibly();
    producer.destroyForcibly();
    redis.close();
  }
}
