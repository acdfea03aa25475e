package dev.memdi.edge.http.route;

import dev.memdi.api.Bytes;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.zip.GZIPInputStream;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;

/** Decompresses request bodies. */
final class Gzip {
  private static final int PIECE = 16 * 1024;

  /** Allowance for the file name that {@code gzip} writes into the header. */
  private static final int NAME = 1024;

  private Gzip() {}

  /** Whether a request's body is gzip; rejects the request if it has another encoding. */
  static boolean isUsed(HttpRequest request) {
    String codings = HeaderLines.joined(request, "Content-Encoding").orElse("");
    return switch (codings.toLowerCase(Locale.ROOT)) {
      case "", "identity" -> false;
      case "gzip", "x-gzip" -> true;
      default ->
          throw new Rejection(
              Problem.of(
                      ProblemType.UNSUPPORTED_ENCODING,
                      "Content-Encoding '%s' is not supported; use gzip or none".formatted(codings))
                  .with(RawHeader.create("Accept-Encoding", "gzip")));
    };
  }

  /** How many bytes gzip adds at most to {@code bytes} bytes that do not compress. */
  static long overhead(long bytes) {
    return bytes / 1000 + NAME;
  }

  /**
   * Decompresses {@code packed}; rejects the request if the result is longer than {@code limit} or
   * if {@code reserve} has no memory left for it.
   */
  static Bytes unpack(Bytes packed, BodyLimit limit, IntPredicate reserve) {
    BodyBuffer bytes = new BodyBuffer();
    byte[] piece = new byte[PIECE];
    try (InputStream in = new GZIPInputStream(new ByteArrayInputStream(packed.array()), PIECE)) {
      for (int read = in.read(piece); read >= 0; read = in.read(piece)) {
        if (bytes.size() + (long) read > limit.bytes()) {
          throw new Rejection(limit.exceeded());
        }
        if (!reserve.test(read)) {
          throw new Rejection(Problem.noCapacity());
        }
        bytes.write(piece, read);
      }
    } catch (EOFException e) {
      throw Rejection.invalid(limit.what() + " is not gzip, or is incomplete");
    } catch (IOException e) {
      throw Rejection.invalid(limit.what() + " is not gzip: " + e.getMessage());
    }
    return bytes.toBytes();
  }
}
