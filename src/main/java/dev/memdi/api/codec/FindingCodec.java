package dev.memdi.api.codec;

import dev.memdi.api.Finding;
import java.util.Arrays;
import java.util.List;

/** Encodes and decodes the {@link Finding}s of a node. */
public final class FindingCodec {
  private FindingCodec() {}

  public static void write(List<Finding> findings, ByteWriter out) {
    out.putVarint(findings.size());
    for (Finding finding : findings) {
      out.putText(finding.kind().label());
      out.putBoolean(finding.kind().isProblem());
      out.putText(finding.text());
      out.putList(finding.keyspaces(), out::putText);
    }
  }

  /** A kind of a later version stays a problem or a warning, and keeps its text. */
  public static List<Finding> read(ByteReader in) {
    return in.takeList("findings", () -> takeFinding(in));
  }

  private static Finding takeFinding(ByteReader in) {
    Finding.Kind kind = kind(in.takeText(), in.takeBoolean());
    return new Finding(kind, in.takeText(), in.takeList("keyspaces", in::takeText));
  }

  private static Finding.Kind kind(String label, boolean isProblem) {
    return Arrays.stream(Finding.Kind.values())
        .filter(kind -> kind.label().equals(label))
        .findFirst()
        .orElse(isProblem ? Finding.Kind.OTHER_PROBLEM : Finding.Kind.OTHER_WARNING);
  }
}
