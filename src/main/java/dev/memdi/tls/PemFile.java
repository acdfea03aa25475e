package dev.memdi.tls;

import dev.memdi.api.Bytes;
import dev.memdi.api.TextFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.Key;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECKey;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The contents of a PEM file (RFC 7468). Text outside of its blocks is ignored.
 *
 * @param path for messages
 */
record PemFile(String path, Bytes content) {
  private static final Pattern BLOCK =
      Pattern.compile("-----BEGIN ([A-Z0-9 ]+)-----(.*?)-----END \\1-----", Pattern.DOTALL);
  private static final Pattern BEGIN = Pattern.compile("-----BEGIN ");

  private static final String CERTIFICATE = "CERTIFICATE";
  private static final String PRIVATE_KEY = "PRIVATE KEY";
  private static final String RSA = "1.2.840.113549.1.1.1";
  private static final String EC = "1.2.840.10045.2.1";
  private static final int LINE = 64;

  static PemFile read(Path file) throws IOException {
    return new PemFile(file.toString(), Bytes.wrap(Files.readAllBytes(file)));
  }

  private record Block(String label, String text) {}

  static String text(X509Certificate certificate) throws GeneralSecurityException {
    return text(CERTIFICATE, certificate.getEncoded());
  }

  static String text(Key key) {
    return text(PRIVATE_KEY, key.getEncoded());
  }

  private static String text(String label, byte[] bytes) {
    String lines =
        Base64.getMimeEncoder(LINE, "\n".getBytes(StandardCharsets.US_ASCII)).encodeToString(bytes);
    return "-----BEGIN " + label + "-----\n" + lines + "\n-----END " + label + "-----\n";
  }

  private List<Block> blocks() throws TlsFileException {
    String text;
    try {
      text = TextFile.decode(content.array(), "it");
    } catch (TextFile.NotUtf8Exception e) {
      throw new TlsFileException(path, e.getMessage() + ", or convert a binary file to PEM");
    }
    List<Block> blocks = new ArrayList<>();
    Matcher block = BLOCK.matcher(text);
    while (block.find()) {
      blocks.add(new Block(block.group(1), block.group(2)));
    }
    if (blocks.size() < BEGIN.matcher(text).results().count()) {
      throw new TlsFileException(path, "is incomplete: a block has no valid end");
    }
    return blocks;
  }

  private byte[] decode(Block block) throws TlsFileException {
    try {
      return Base64.getMimeDecoder().decode(block.text());
    } catch (IllegalArgumentException e) { // its text could have parts of a key
      throw new TlsFileException(path, "is damaged: a block is not in Base64");
    }
  }

  /** All certificates in the file; there is at least one. */
  List<X509Certificate> certificates() throws TlsFileException {
    List<X509Certificate> found = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (Block block : blocks()) {
        if (block.label().equals(CERTIFICATE)) {
          found.add(
              (X509Certificate)
                  factory.generateCertificate(new ByteArrayInputStream(decode(block))));
        }
      }
    } catch (CertificateException e) {
      throw new TlsFileException(path, "has a damaged certificate: " + e.getMessage());
    }
    if (found.isEmpty()) {
      throw new TlsFileException(path, "has no certificate (-----BEGIN CERTIFICATE-----)");
    }
    return found;
  }

  /** The private key in the file, which must be of the same kind as {@code publicKey}. */
  PrivateKey keyFor(PublicKey publicKey) throws TlsFileException {
    for (Block block : blocks()) {
      if (block.label().endsWith(PRIVATE_KEY)) {
        try {
          return KeyFactory.getInstance(publicKey.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(pkcs8(block, publicKey)));
        } catch (GeneralSecurityException | IOException e) { // its text could have parts of the key
          throw new TlsFileException(
              path, "is damaged, or of another kind than the certificate's key");
        }
      }
    }
    throw new TlsFileException(path, "has no private key (-----BEGIN PRIVATE KEY-----)");
  }

  /** A key in PKCS#8 (RFC 5208) is one in PKCS#1 or SEC1, after the name of its algorithm. */
  private byte[] pkcs8(Block block, PublicKey publicKey)
      throws TlsFileException, GeneralSecurityException, IOException {
    if (block.label().startsWith("ENCRYPTED") || block.text().contains("Proc-Type:")) {
      throw new TlsFileException(
          path,
          "has a key with a password; remove that: openssl pkcs8 -topk8 -nocrypt -in %s -out new.key"
              .formatted(path));
    }
    return switch (block.label()) {
      case PRIVATE_KEY -> decode(block);
      case "RSA " + PRIVATE_KEY -> pkcs8(RSA, Der.value(0x05), block);
      case "EC " + PRIVATE_KEY -> pkcs8(EC, curveOf(publicKey), block);
      default ->
          throw new TlsFileException(
              path, "has an %s, but must be in PKCS#8, PKCS#1 or SEC1".formatted(block.label()));
    };
  }

  private byte[] pkcs8(String algorithm, byte[] parameters, Block key) throws TlsFileException {
    return Der.sequence(
        Der.integer(BigInteger.ZERO),
        Der.sequence(Der.identifier(algorithm), parameters),
        Der.octets(decode(key)));
  }

  private static byte[] curveOf(PublicKey key) throws GeneralSecurityException, IOException {
    if (!(key instanceof ECKey onCurve)) {
      throw new InvalidKeyException("the certificate has no key on a curve");
    }
    AlgorithmParameters curve = AlgorithmParameters.getInstance("EC");
    curve.init(onCurve.getParams());
    return curve.getEncoded();
  }
}
