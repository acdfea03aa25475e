package dev.memdi.edge.resp;

import dev.memdi.tls.TestCertificates;
import org.junit.jupiter.api.Tag;

@Tag("cluster")
@Tag("long")
class SlowReaderOverTlsTest extends SlowReaderTest {
  private static final TestCertificates CERTIFICATES = TestCertificates.create();

  @Override
  RespNode start(String settings) {
    return RespNode.startWithTls(1, settings, CERTIFICATES);
  }
}
