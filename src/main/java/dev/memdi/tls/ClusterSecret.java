package dev.memdi.tls;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigValueFactory;
import dev.memdi.api.TextFile;
import dev.memdi.config.InvalidConfigException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * The secret that the nodes of a cluster share. {@link SecretTls} proves it. Its derivation must
 * never change, or nodes of two releases would refuse each other.
 */
public final class ClusterSecret {
  public static final String VARIABLE = "MEMDI_CLUSTER_SECRET";
  private static final int MIN_LENGTH = 16;

  /** Tells an actor system its file, or is empty for the variable. No setting has the secret. */
  private static final String SOURCE = "memdi-secret-source";

  private static final String DERIVED_PREFIX = "mdk_";
  private static final Pattern DERIVED = Pattern.compile(DERIVED_PREFIX + "[A-Za-z0-9_-]{43}");

  /** A secret that memdi has generated can't be guessed, so it needs no slow derivation. */
  private static final Pattern GENERATED = Pattern.compile("mdi_[A-Za-z0-9_-]{43}");

  /** Everybody sees the public key, and can test guesses against it. */
  private static final int ROUNDS = 600_000;

  private static final byte[] SALT = "memdi cluster secret".getBytes(UTF_8);

  private final String text;

  /** White space around the secret is no part of it. */
  public ClusterSecret(String text) {
    this.text = text.strip();
  }

  /**
   * Reads a file, or else the variable.
   *
   * @throws InvalidConfigException if there is no secret of enough characters
   */
  public static ClusterSecret read(Optional<Path> file, Map<String, String> environment) {
    String place = file.map(path -> "memdi.cluster.secret-file = " + path).orElse(VARIABLE);
    String text;
    try {
      text = file.isPresent() ? TextFile.read(file.get()) : environment.getOrDefault(VARIABLE, "");
    } catch (IOException e) {
      throw new InvalidConfigException(List.of(place + ": can't be read: " + e));
    }
    if (text.strip().length() < MIN_LENGTH) {
      throw new InvalidConfigException(
          List.of(
              "%s: the secret has fewer than %d characters; make one with: openssl rand -hex 32"
                  .formatted(place, MIN_LENGTH)));
    }
    return new ClusterSecret(text);
  }

  /** Makes the actor system of that configuration {@link #read} its secret there. */
  public static Config readFrom(Optional<Path> file, Config config) {
    return config.withValue(
        SOURCE, ConfigValueFactory.fromAnyRef(file.map(Path::toString).orElse("")));
  }

  static Optional<ClusterSecret> of(Config config) {
    if (!config.hasPath(SOURCE)) {
      return Optional.empty();
    }
    Optional<String> file = Optional.of(config.getString(SOURCE)).filter(name -> !name.isEmpty());
    return Optional.of(read(file.map(Path::of), System.getenv()));
  }

  /** The same secret in a form that is quick to load, and hides the password that it was. */
  public String derivedText() {
    return DERIVED_PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(key());
  }

  /** The 32 bytes of the private key. */
  byte[] key() {
    if (DERIVED.matcher(text).matches()) {
      return Base64.getUrlDecoder().decode(text.substring(DERIVED_PREFIX.length()));
    }
    int rounds = GENERATED.matcher(text).matches() ? 1 : ROUNDS;
    try {
      return SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256")
          .generateSecret(new PBEKeySpec(text.toCharArray(), SALT, rounds, 256))
          .getEncoded();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM lacks PBKDF2", e);
    }
  }
}
