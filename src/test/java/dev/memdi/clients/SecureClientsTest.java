package dev.memdi.clients;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.memdi.MemdiClient;
import dev.memdi.RefusedException;
import dev.memdi.Texts;
import dev.memdi.api.Refusal;
import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.SslOptions;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertPathBuilderException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.resps.ClusterShardInfo;

/**
 * The usual clients connect with TLS and a user, and accept no server that their CA has not signed.
 */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("cluster")
@Tag("long")
@Tag("programs")
class SecureClientsTest {
  private static final int KEYS = 40; // every node leads some

  @TempDir private static Path directory;
  private static SecureCluster cluster;

  @BeforeAll
  static void start() throws Exception {
    cluster = new SecureCluster(directory);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static void writeAndRead(BinaryOperator<String> set, UnaryOperator<String> get) {
    for (int i = 0; i < KEYS; i++) {
      assertThat(set.apply("key" + i, "value" + i)).isEqualTo("OK");
    }
    for (int i = 0; i < KEYS; i++) {
      assertThat(get.apply("key" + i)).isEqualTo("value" + i);
    }
  }

  private static DefaultJedisClientConfig jedisOptions(redis.clients.jedis.SslOptions tls) {
    return DefaultJedisClientConfig.builder()
        .sslOptions(tls)
        .user(SecureCluster.SHOP)
        .password(SecureCluster.SHOP_SECRET)
        .build();
  }

  private static DefaultJedisClientConfig jedisOptions() {
    return jedisOptions(
        redis.clients.jedis.SslOptions.builder()
            .truststore(cluster.trustStore().toFile(), SecureCluster.TRUST_STORE_PASSWORD)
            .trustStoreType("PKCS12")
            .build());
  }

  @Test
  void memdisOwnClientConnects() throws Exception {
    try (MemdiClient client = own(SecureCluster.SHOP_SECRET, cluster.tls())) {
      Texts store = client.keyValues().texts();
      writeAndRead(
          (key, value) -> {
            store.set(key, value);
            return "OK";
          },
          key -> store.get(key).orElseThrow());
    }
    assertThatThrownBy(() -> own("wrong", cluster.tls()))
        .isInstanceOfSatisfying(
            RefusedException.class,
            e -> assertThat(((Refusal.Invalid) e.refusal()).isDenied()).isTrue());
    assertThatThrownBy(() -> own(SecureCluster.SHOP_SECRET, SSLContext.getDefault()))
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("SSLHandshakeException");
  }

  private static MemdiClient own(String secret, SSLContext tls) {
    return MemdiClient.connect(
        "memdis://%s:%s@127.0.0.1:%d".formatted(SecureCluster.SHOP, secret, cluster.respPort()),
        tls);
  }

  @Test
  void jedisConnects() {
    HostAndPort one = new HostAndPort("127.0.0.1", cluster.respPort());
    try (Jedis jedis = new Jedis(one, jedisOptions())) {
      writeAndRead(jedis::set, jedis::get);
    }
    assertThatThrownBy(
            () -> new Jedis(one, jedisOptions(redis.clients.jedis.SslOptions.defaults())))
        .hasRootCauseInstanceOf(CertPathBuilderException.class);
    try (UnifiedJedis jedis =
        redis.clients.jedis.RedisClusterClient.builder()
            .nodes(Set.of(new HostAndPort("127.0.0.1", cluster.redirectingPorts().getFirst())))
            .clientConfig(jedisOptions())
            .build()) {
      writeAndRead(jedis::set, jedis::get);
    }
  }

  @Test
  void shardsHavePortsForTls() {
    HostAndPort one = new HostAndPort("127.0.0.1", cluster.respPort());
    try (Jedis jedis = new Jedis(one, jedisOptions())) {
      assertThat(jedis.clusterShards())
          .flatExtracting(ClusterShardInfo::getNodes)
          .isNotEmpty()
          .allSatisfy(node -> assertThat(node.getTlsPort()).isEqualTo(node.getPort()));
    }
  }

  private static RedisURI lettuceUri(int port) {
    return RedisURI.builder()
        .withHost("127.0.0.1")
        .withPort(port)
        .withSsl(true)
        .withAuthentication(SecureCluster.ADA, SecureCluster.ADA_PASSWORD)
        .build();
  }

  @Test
  void lettuceConnects() {
    SslOptions trusting = SslOptions.builder().trustManager(cluster.ca().toFile()).build();
    RedisURI one = lettuceUri(cluster.respPort());
    try (RedisClient client = RedisClient.create(one)) {
      assertThatThrownBy(client::connect).hasRootCauseInstanceOf(CertPathBuilderException.class);
      client.setOptions(ClientOptions.builder().sslOptions(trusting).build());
      try (StatefulRedisConnection<String, String> connection = client.connect()) {
        writeAndRead(connection.sync()::set, connection.sync()::get);
      }
    }
    RedisURI redirecting = lettuceUri(cluster.redirectingPorts().getFirst());
    try (RedisClusterClient client = RedisClusterClient.create(redirecting)) {
      client.setOptions(ClusterClientOptions.builder().sslOptions(trusting).build());
      try (StatefulRedisClusterConnection<String, String> connection = client.connect()) {
        writeAndRead(connection.sync()::set, connection.sync()::get);
      }
    }
  }

  @Test
  void redisCliConnects() throws IOException {
    assumeTrue(Programs.isInstalled("redis-cli"), "there is no redis-cli here");
    for (int i = 0; i < 8; i++) {
      assertThat(redisCli("--cacert", cluster.ca().toString(), "set", "cli" + i, "v"))
          .endsWith("OK");
    }
    assertThat(redisCli("get", "cli0")).contains("certificate verify failed");
  }

  /** Follows redirections. */
  private static String redisCli(String... options) throws IOException {
    List<String> command = new ArrayList<>(List.of("redis-cli", "-c", "--tls"));
    command.addAll(List.of("-p", cluster.redirectingPorts().getFirst().toString()));
    command.addAll(List.of("--user", SecureCluster.SHOP));
    command.addAll(List.of(options));
    return Programs.run(Map.of("REDISCLI_AUTH", SecureCluster.SHOP_SECRET), command);
  }

  @ParameterizedTest
  @CsvSource({"ioredis, plain", "ioredis, cluster", "node-redis, plain", "node-redis, cluster"})
  void clientsOfNpmConnect(String library, String mode) throws Exception {
    assumeNpm();
    ProcessBuilder builder = npmProgram(library, mode);
    builder.environment().put("NODE_EXTRA_CA_CERTS", cluster.ca().toString());
    Process program = builder.start();
    try (BufferedReader out = program.inputReader(StandardCharsets.UTF_8)) {
      assertThat(out.readLine()).isEqualTo("READY");
      program.getOutputStream().write("STOP\n".getBytes(StandardCharsets.UTF_8));
      program.getOutputStream().flush();
      assertThat(out.readLine()).startsWith("DONE ");
    } finally {
      program.destroyForcibly();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"ioredis", "node-redis"})
  void clientsOfNpmNeedTheCa(String library) throws Exception {
    assumeNpm();
    Process program = npmProgram(library, "plain").start();
    try (BufferedReader out = program.inputReader(StandardCharsets.UTF_8)) {
      assertThat(out.readLine()).contains("unable to verify the first certificate");
    } finally {
      program.destroyForcibly();
    }
  }

  private static void assumeNpm() throws Exception {
    assumeTrue(
        NpmPrograms.install(), "there is no Node.js, or no package: see target/node/npm.log");
  }

  private static ProcessBuilder npmProgram(String library, String mode) {
    List<Integer> ports =
        mode.equals("plain") ? List.of(cluster.respPort()) : cluster.redirectingPorts();
    ProcessBuilder program = NpmPrograms.program(library, mode, ports).redirectErrorStream(true);
    program.environment().put("MEMDI_USER", SecureCluster.SHOP);
    program.environment().put("MEMDI_SECRET", SecureCluster.SHOP_SECRET);
    return program;
  }

  @Test
  void curlConnects() throws IOException {
    assumeTrue(Programs.isInstalled("curl"), "there is no curl here");
    assertThat(curl("--cacert", cluster.ca().toString(), "-X", "PUT", "-d", "hello")).isEmpty();
    assertThat(curl("--cacert", cluster.ca().toString())).isEqualTo("hello");
    assertThat(curl()).contains("certificate problem");
  }

  private static String curl(String... options) throws IOException {
    List<String> command = new ArrayList<>(List.of("curl", "-sS"));
    command.addAll(List.of("-u", SecureCluster.ADA + ":" + SecureCluster.ADA_PASSWORD));
    command.addAll(List.of(options));
    command.add("https://127.0.0.1:%d/kv/curl".formatted(cluster.httpPort()));
    return Programs.run(Map.of(), command);
  }

  @Test
  void browserConnects() throws IOException {
    assumeTrue(Programs.isInstalled("chromium"), "there is no chromium here");
    assumeTrue(Programs.isInstalled("certutil"), "there is no certutil here");
    Path trusting = Browser.homeThatTrusts(cluster.ca(), directory.resolve("trusting"));
    assertThat(browser(trusting)).contains("\"node\":\"node-0\"");
    assertThat(browser(Files.createDirectories(directory.resolve("other"))))
        .contains("ERR_CERT_AUTHORITY_INVALID");
  }

  /** What a browser shows whose user has this home. */
  private static String browser(Path home) throws IOException {
    return Programs.run(
        Map.of("HOME", home.toString()),
        List.of(
            "chromium",
            "--headless=new",
            "--no-sandbox", // root can't have one
            "--disable-gpu",
            "--user-data-dir=" + home.resolve("profile"),
            "--dump-dom",
            "https://%s:%s@127.0.0.1:%d/status"
                .formatted(SecureCluster.ADA, SecureCluster.ADA_PASSWORD, cluster.httpPort())));
  }
}
