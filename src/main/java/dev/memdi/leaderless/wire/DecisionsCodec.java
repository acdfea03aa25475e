package dev.memdi.leaderless.wire;

import dev.memdi.api.Bytes;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.leaderless.core.Decisions;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Encodes the value that the sequencer keeps for a partition.
 *
 * <pre>
 *   plain       last stamp | number of writes | writes
 *   encrypted   last stamp | ENCRYPTED | name of the secret, 8 bytes | nonce | plain, in AES-GCM
 * </pre>
 */
public final class DecisionsCodec {
  public static final int SECRET_BYTES = 32;
  public static final int NONCE_BYTES = 12;

  /** No possible number of writes. Only 0.1.0 has stored plain values. */
  private static final long ENCRYPTED = Long.MAX_VALUE;

  private static final int TAG_BITS = 128;

  /** A key for AES, with the name under which its partition stores it. */
  public record Secret(long name, Bytes key) {}

  private DecisionsCodec() {}

  private static Bytes plain(Decisions decisions) {
    ByteWriter out = new ByteWriter(256);
    out.putSigned(decisions.lastStamp());
    out.putList(decisions.writes(), put -> StatesCodec.write(put, out));
    return out.toBytes();
  }

  /** Encrypts decisions. The nonce must be new for this secret. */
  public static Bytes write(Decisions decisions, Secret secret, Bytes nonce) {
    ByteWriter out = new ByteWriter(256);
    out.putSigned(decisions.lastStamp());
    out.putVarint(ENCRYPTED);
    out.putLong(secret.name());
    out.putBytes(nonce);
    out.putBytes(crypt(Cipher.ENCRYPT_MODE, secret, nonce, plain(decisions)));
    return out.toBytes();
  }

  /** The stamp of the latest decision, which needs no secret. */
  public static long lastStamp(Bytes value) {
    return new ByteReader(value).takeSigned();
  }

  /** The name of the secret that a value needs; empty if it is plain. */
  public static Optional<Long> secretName(Bytes value) {
    ByteReader in = new ByteReader(value);
    in.takeSigned();
    return in.takeVarint() == ENCRYPTED ? Optional.of(in.takeLong()) : Optional.empty();
  }

  /** Decodes a plain value. */
  public static Decisions read(Bytes value) {
    ByteReader in = new ByteReader(value);
    long lastStamp = in.takeSigned();
    return new Decisions(lastStamp, in.takeList("writes", () -> StatesCodec.readPut(in)));
  }

  /** Decrypts a value with the secret that it names. */
  public static Decisions read(Bytes value, Secret secret) {
    ByteReader in = new ByteReader(value);
    in.takeSigned();
    in.takeVarint();
    in.takeLong();
    return read(crypt(Cipher.DECRYPT_MODE, secret, in.takeBytes(), in.takeBytes()));
  }

  private static Bytes crypt(int mode, Secret secret, Bytes nonce, Bytes input) {
    try {
      Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
      cipher.init(
          mode,
          new SecretKeySpec(secret.key().array(), "AES"),
          new GCMParameterSpec(TAG_BITS, nonce.array()));
      return Bytes.wrap(cipher.doFinal(input.array()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-GCM has failed for the decisions of a partition", e);
    }
  }
}
