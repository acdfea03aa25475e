package dev.memdi.tls;

import io.netty.handler.ssl.OpenSsl;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides whether this process uses BoringSSL. Its library is built for glibc. With musl, as in
 * Alpine Linux, merely loading it can kill the JVM. So nothing else may touch {@link OpenSsl}.
 */
final class BoringSsl {
  /** Why the JDK's TLS is used instead; empty if BoringSSL is loaded. */
  static final Optional<String> UNAVAILABLE =
      whyNot(Path.of("/proc/self/maps"), () -> Optional.ofNullable(OpenSsl.unavailabilityCause()));

  private BoringSsl() {}

  /**
   * @param maps lists the files that the process has mapped. An installed musl would prove nothing.
   * @param load loads the library, and returns the failure
   */
  static Optional<String> whyNot(Path maps, Supplier<Optional<Throwable>> load) {
    return usesMusl(maps)
        ? Optional.of("it needs glibc, and this JVM runs with musl")
        : load.get().map(String::valueOf);
  }

  private static boolean usesMusl(Path maps) {
    try {
      return Files.readString(maps, StandardCharsets.ISO_8859_1).contains("/ld-musl-");
    } catch (IOException e) { // not Linux
      return false;
    }
  }
}
