package dev.memdi.access;

import dev.memdi.api.Bytes;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The hash of a secret, as the file of users stores it. */
sealed interface StoredSecret {
  Pattern GENERATED = Pattern.compile("sha256:(\\p{XDigit}{64})");
  Pattern PASSWORD =
      Pattern.compile("pbkdf2-sha256:(\\d{1,8}):((?:\\p{XDigit}{2}){8,64}):(\\p{XDigit}{64})");

  /** Fewer rounds protect too little, and more would keep others waiting for too long. */
  int MIN_ROUNDS = 1_000;

  int MAX_ROUNDS = 10_000_000;

  /** The text in the file. */
  String text();

  /** The hash of a secret that memdi generated. It is too long to guess, so one round is enough. */
  record Generated(Bytes hash) implements StoredSecret {
    @Override
    public String text() {
      return "sha256:" + HexFormat.of().formatHex(hash.array());
    }

    @Override
    public String toString() {
      return "sha256:…";
    }
  }

  /** The hash of a password that a person chose. */
  record Password(int rounds, Bytes salt, Bytes hash) implements StoredSecret {
    @Override
    public String text() {
      HexFormat hex = HexFormat.of();
      return "pbkdf2-sha256:%d:%s:%s"
          .formatted(rounds, hex.formatHex(salt.array()), hex.formatHex(hash.array()));
    }

    @Override
    public String toString() {
      return "pbkdf2-sha256:…";
    }
  }

  /** Reads the text in a file. Empty if it is none. */
  static Optional<StoredSecret> parse(String text) {
    Matcher generated = GENERATED.matcher(text);
    if (generated.matches()) {
      return Optional.of(new Generated(hex(generated.group(1))));
    }
    Matcher password = PASSWORD.matcher(text);
    if (!password.matches()) {
      return Optional.empty();
    }
    int rounds = Integer.parseInt(password.group(1));
    return rounds < MIN_ROUNDS || rounds > MAX_ROUNDS
        ? Optional.empty()
        : Optional.of(new Password(rounds, hex(password.group(2)), hex(password.group(3))));
  }

  private static Bytes hex(String text) {
    return Bytes.wrap(HexFormat.of().parseHex(text));
  }

  /** Compares two hashes in a time that does not depend on them. */
  static boolean areEqual(Bytes one, Bytes other) {
    return MessageDigest.isEqual(one.array(), other.array());
  }
}
