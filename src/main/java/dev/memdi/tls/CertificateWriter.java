package dev.memdi.tls;

import dev.memdi.api.jdk.Digests;
import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/**
 * Makes key pairs and certificates (RFC 5280), signed with ECDSA. The JDK has a public class for
 * each part of a certificate, but none for the whole. Its {@code keytool} would need a key store
 * for each certificate, and conversions to PEM.
 */
final class CertificateWriter {
  private static final byte[] ECDSA_WITH_SHA256 =
      Der.sequence(Der.identifier("1.2.840.10045.4.3.2"));
  private static final byte[] SERVER = Der.identifier("1.3.6.1.5.5.7.3.1");
  private static final byte[] CLIENT = Der.identifier("1.3.6.1.5.5.7.3.2");
  private static final String SUBJECT_KEY = "2.5.29.14";
  private static final int KEY_ID_BYTES = 20;

  private static final SecureRandom RANDOM = new SecureRandom();

  /** The purpose of a certificate. */
  enum Use {
    CA,
    NODE,
    SERVER,
    CLIENT
  }

  /** A certificate that is to be made; {@code names} are DNS names, IP addresses and URIs. */
  record Template(Use use, X500Principal subject, List<String> names, Instant from, Instant until) {
    Template {
      names = List.copyOf(names);
    }
  }

  /** A certificate and its private key. */
  record Issued(X509Certificate certificate, PrivateKey key) {}

  private CertificateWriter() {}

  /** Makes a CA, which signs its own certificate. */
  static Issued selfSigned(Template template) throws GeneralSecurityException {
    KeyPair keys = keys();
    byte[] id = keyId(keys.getPublic());
    return issue(template, keys, template.subject(), id, keys.getPrivate());
  }

  static Issued signedBy(Issued ca, Template template) throws GeneralSecurityException {
    return signedBy(ca, template, keys());
  }

  /** Makes a certificate for keys of any kind. */
  static Issued signedBy(Issued ca, Template template, KeyPair keys)
      throws GeneralSecurityException {
    return issue(template, keys, ca.certificate().getSubjectX500Principal(), keyIdOf(ca), ca.key());
  }

  private static KeyPair keys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp256r1"), RANDOM);
    return generator.generateKeyPair();
  }

  private static Issued issue(
      Template template, KeyPair keys, X500Principal issuer, byte[] issuerKeyId, PrivateKey signing)
      throws GeneralSecurityException {
    byte[] body =
        Der.sequence(
            Der.value(0xa0, Der.integer(BigInteger.TWO)), // version 3
            Der.integer(new BigInteger(127, RANDOM).setBit(126)),
            ECDSA_WITH_SHA256,
            issuer.getEncoded(),
            Der.sequence(Der.time(template.from()), Der.time(template.until())),
            template.subject().getEncoded(),
            keys.getPublic().getEncoded(),
            Der.value(0xa3, extensions(template, keyId(keys.getPublic()), issuerKeyId)));
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(signing, RANDOM);
    signature.update(body);
    byte[] whole = Der.sequence(body, ECDSA_WITH_SHA256, Der.bits(0, signature.sign()));
    return new Issued(
        (X509Certificate)
            CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(whole)),
        keys.getPrivate());
  }

  private static byte[] extensions(Template template, byte[] keyId, byte[] issuerKeyId) {
    List<byte[]> all = new ArrayList<>();
    boolean ca = template.use() == Use.CA;
    all.add(critical("2.5.29.19", ca ? Der.sequence(Der.yes()) : Der.sequence()));
    all.add(critical("2.5.29.15", ca ? Der.bits(1, (byte) 0x06) : Der.bits(7, (byte) 0x80)));
    if (!ca) {
      byte[] uses =
          template.use() == Use.NODE
              ? Der.sequence(SERVER, CLIENT)
              : Der.sequence(template.use() == Use.SERVER ? SERVER : CLIENT);
      all.add(extension("2.5.29.37", uses));
    }
    if (!template.names().isEmpty()) {
      byte[][] names =
          template.names().stream().map(CertificateWriter::alternativeName).toArray(byte[][]::new);
      all.add(extension("2.5.29.17", Der.sequence(names)));
    }
    all.add(extension(SUBJECT_KEY, Der.octets(keyId)));
    all.add(extension("2.5.29.35", Der.sequence(Der.value(0x80, issuerKeyId))));
    return Der.sequence(all.toArray(byte[][]::new));
  }

  private static byte[] extension(String identifier, byte[] value) {
    return Der.sequence(Der.identifier(identifier), Der.octets(value));
  }

  private static byte[] critical(String identifier, byte[] value) {
    return Der.sequence(Der.identifier(identifier), Der.yes(), Der.octets(value));
  }

  private static byte[] alternativeName(String name) {
    int textTag = name.contains(":") ? 0x86 : 0x82; // a URI, or a DNS name
    return HostNames.address(name)
        .map(address -> Der.value(0x87, address.getAddress()))
        .orElseGet(() -> Der.value(textTag, name.getBytes(StandardCharsets.US_ASCII)));
  }

  /** RFC 7093, method 1. */
  private static byte[] keyId(PublicKey key) {
    return Arrays.copyOf(Digests.sha256().digest(key.getEncoded()), KEY_ID_BYTES);
  }

  /** The key ID in the CA's certificate, which another tool may have computed differently. */
  private static byte[] keyIdOf(Issued ca) {
    byte[] extension = ca.certificate().getExtensionValue(SUBJECT_KEY);
    return extension == null
        ? keyId(ca.certificate().getPublicKey())
        : Arrays.copyOfRange(extension, 4, extension.length); // an octet string in another
  }
}
