package dev.memdi.tls;

import dev.memdi.api.Findings;
import dev.memdi.config.PerSystem;
import dev.memdi.config.Settings;
import dev.memdi.config.TlsSettings;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.netty.channel.Channel;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.dispatch.Dispatchers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * TLS of one actor system. Certificates protect all its connections. Without them, a {@link
 * ClusterSecret} protects Pekko's remoting.
 */
public final class Tls {
  private static final Logger LOG = LoggerFactory.getLogger(Tls.class);

  private static final PerSystem<Tls> INSTANCE = new PerSystem<>(Tls::new);

  /** A changed file is read again after this time, since its writer may not have finished. */
  private static final Duration SETTLES_WITHIN = Duration.ofSeconds(1);

  private final TlsSettings settings;
  private final Optional<Certificates> certificates;
  private final Optional<SSLContext> ofSecret;
  private final Executor handshakes = handshakes();

  private Tls(ActorSystem system) {
    Settings all = Settings.from(system.settings().config());
    this.settings = all.tls();
    this.certificates =
        settings.isOn()
            ? Optional.of(Certificates.read(all, InstantSource.system()))
            : Optional.empty();
    this.ofSecret =
        ClusterSecret.of(system.settings().config()).map(it -> SecretTls.context(it.key()));
    certificates.ifPresent(files -> scheduleReload(system, files, settings.reloadEvery()));
    if (isOn()) {
      BoringSsl.UNAVAILABLE.ifPresent(why ->
          LOG.info(
              "links between nodes use the JDK's TLS, which takes more CPU time: BoringSSL can't be"
                  + " loaded ({})",
              why));
    }
  }

  /**
   * For the slow parts of clients' handshakes, since many clients may connect at once. It uses half
   * of the cores at most, and its threads end when there is nothing to do.
   */
  private static Executor handshakes() {
    int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory("memdi-tls", true));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  public static Tls of(ClassicActorSystemProvider system) {
    return INSTANCE.of(system);
  }

  /**
   * Checks the files of a node that is about to start.
   *
   * @throws dev.memdi.config.InvalidConfigException names the file that can't be used, and why
   */
  public static void check(Settings settings) {
    if (settings.tls().isOn()) {
      var _ = Certificates.read(settings, InstantSource.system());
    }
  }

  private void scheduleReload(ActorSystem system, Certificates files, Duration pause) {
    var _ =
        system
            .scheduler()
            .scheduleOnce(
                pause,
                () -> {
                  Duration usual = settings.reloadEvery();
                  Duration next = usual;
                  try {
                    boolean soon = files.reloadIfChanged();
                    next = soon && usual.compareTo(SETTLES_WITHIN) > 0 ? SETTLES_WITHIN : usual;
                  } finally { // even if a file has broken this check
                    scheduleReload(system, files, next);
                  }
                },
                system.dispatchers().lookup(Dispatchers.DefaultBlockingDispatcherId()));
  }

  public boolean isOn() {
    return certificates.isPresent();
  }

  /** Whether this node proves the cluster's secret, in place of a certificate. */
  public boolean hasSecret() {
    return ofSecret.isPresent();
  }

  /** For both sides of Pekko's remoting; empty if memdi does not protect it. */
  Optional<SSLContext> remoting() {
    return toNodes().or(() -> ofSecret);
  }

  /** How the connections of clients begin. */
  public ClientTls clients() {
    return new ClientTls(settings, certificates, handshakes);
  }

  /** Puts TLS in front of a link, for the side that listens. */
  public void protectListening(Channel channel) {
    certificates.ifPresent(files ->
        channel.pipeline().addFirst(files.current().linkServer().newHandler(channel.alloc())));
  }

  /** Puts TLS in front of a link, for the side that connects. */
  public void protectConnecting(Channel channel) {
    certificates.ifPresent(files ->
        channel.pipeline().addFirst(files.current().linkClient().newHandler(channel.alloc())));
  }

  /** For HTTP requests to other nodes, whose certificates are checked; empty without TLS. */
  public Optional<SSLContext> toNodes() {
    return certificates.map(files -> files.current().remoting());
  }

  /** The DNS name in the certificate of every node. */
  public String nodeName() {
    return settings.nodeName();
  }

  /** Reports when the certificates expire: as metrics, and as findings when that is soon. */
  public void report(MeterRegistry registry, Findings findings) {
    certificates.ifPresent(files -> {
      measure(registry, "memdi.tls.expires", "of this node", files.node());
      files
          .server()
          .ifPresent(
              server -> measure(registry, "memdi.tls.server.expires", "for clients", server));
      findings.watch(files::expiries);
    });
  }

  private static void measure(
      MeterRegistry registry, String name, String which, WatchedCertificate certificate) {
    Gauge.builder(name, certificate, now -> now.left().toSeconds())
        .baseUnit("seconds")
        .description("Time until the certificate " + which + " expires, or one of its CAs")
        .register(registry);
  }
}
