package dev.memdi.access;

import dev.memdi.api.Bytes;
import dev.memdi.api.jdk.Digests;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.Optional;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/** Generates secrets, and computes the hashes that are stored of them. */
public final class Secrets {
  /** OWASP's recommendation for PBKDF2 with HMAC-SHA256. */
  static final int ROUNDS = 600_000;

  /** The longest secret in bytes. A longer one is rejected without hashing. */
  public static final int MAX_BYTES = 1_024;

  private static final Bytes PREFIX = Bytes.utf8("mdi_");
  private static final int RANDOM_BYTES = 32;
  private static final int SALT_BYTES = 16;
  private static final int HASH_BITS = 256;

  /** Four bytes of the prefix, and 32 random bytes in Base64. */
  private static final int GENERATED_LENGTH = 4 + 43;

  private static final SecureRandom RANDOM = new SecureRandom();

  private Secrets() {}

  /** A new secret for a program. */
  public static String generate() {
    return PREFIX.utf8()
        + Base64.getUrlEncoder().withoutPadding().encodeToString(random(RANDOM_BYTES));
  }

  static byte[] random(int length) {
    byte[] random = new byte[length];
    RANDOM.nextBytes(random);
    return random;
  }

  /**
   * Why clients could not authenticate with a secret that a person chose; it continues "the
   * secret".
   */
  public static Optional<String> flaw(String secret) {
    if (secret.chars().anyMatch(Character::isISOControl)) { // RFC 7617 forbids them
      return Optional.of("has a line break or another control character: leave it out");
    }
    if (secret.indexOf('\uFEFF') >= 0) {
      return Optional.of("has an invisible byte order mark: save its file without one");
    }
    if (secret.indexOf('\uFFFD') >= 0) {
      return Optional.of("is not valid UTF-8: give it in UTF-8, and set LC_ALL=C.UTF-8");
    }
    return Bytes.utf8(secret).length() > MAX_BYTES
        ? Optional.of("has more than %d bytes: choose a shorter one".formatted(MAX_BYTES))
        : Optional.empty();
  }

  /** Whether a secret looks generated. No password may look so. */
  public static boolean isGenerated(Bytes secret) {
    return secret.length() == GENERATED_LENGTH && secret.startsWith(PREFIX);
  }

  /** The text to store for a generated secret or a password. */
  public static String stored(String secret) {
    return isGenerated(Bytes.utf8(secret)) ? storedGenerated(secret) : storedPassword(secret);
  }

  /** The text to store for a generated secret. */
  public static String storedGenerated(String secret) {
    return new StoredSecret.Generated(sha256(Bytes.utf8(secret))).text();
  }

  /** The text to store for a password. Takes a few tenths of a second. */
  public static String storedPassword(String password) {
    return storedPassword(password, ROUNDS);
  }

  static String storedPassword(String password, int rounds) {
    Bytes salt = Bytes.wrap(random(SALT_BYTES));
    Bytes hash = pbkdf2(Bytes.utf8(password), salt, rounds);
    return new StoredSecret.Password(rounds, salt, hash).text();
  }

  public static Bytes sha256(Bytes secret) {
    return Bytes.wrap(Digests.sha256().digest(secret.array()));
  }

  static byte[] hmac(byte[] key, byte[]... parts) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, mac.getAlgorithm()));
      Stream.of(parts).forEach(mac::update);
      return mac.doFinal();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JVM has HmacSHA256", e);
    }
  }

  static Bytes pbkdf2(Bytes password, Bytes salt, int rounds) {
    char[] text = password.utf8().toCharArray();
    PBEKeySpec spec = new PBEKeySpec(text, salt.array(), rounds, HASH_BITS);
    try {
      return Bytes.wrap(
          SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(spec).getEncoded());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM has no PBKDF2WithHmacSHA256", e);
    } finally {
      spec.clearPassword();
    }
  }
}
