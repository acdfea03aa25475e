package dev.memdi.recovery.backup;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import javax.crypto.Cipher;
import javax.crypto.CipherInputStream;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/** Encrypts one temporary file, with a key that only this object has. */
public final class ScratchCipher {
  private static final int BLOCK = 16;

  private final SecretKeySpec key;

  public ScratchCipher() {
    byte[] random = new byte[2 * BLOCK];
    new SecureRandom().nextBytes(random);
    key = new SecretKeySpec(random, "AES");
  }

  /** Returns the remaining bytes as the file has them at that position. */
  ByteBuffer encrypt(ByteBuffer plain, long position) {
    byte[] bytes = new byte[plain.remaining()];
    plain.get(bytes);
    return bytes.length == 0 ? plain : ByteBuffer.wrap(at(position).update(bytes));
  }

  public InputStream read(Path file) throws IOException {
    return new CipherInputStream(new BufferedInputStream(Files.newInputStream(file)), at(0));
  }

  private Cipher at(long position) {
    try {
      Cipher cipher = Cipher.getInstance("AES/CTR/NoPadding");
      byte[] counter = ByteBuffer.allocate(BLOCK).putLong(Long.BYTES, position / BLOCK).array();
      cipher.init(Cipher.ENCRYPT_MODE, key, new IvParameterSpec(counter));
      var _ = cipher.update(new byte[(int) (position % BLOCK)]);
      return cipher;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e); // each JDK has AES
    }
  }
}
