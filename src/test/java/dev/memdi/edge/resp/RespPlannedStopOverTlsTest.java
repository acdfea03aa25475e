package dev.memdi.edge.resp;

import dev.memdi.tls.TestCertificates;
import org.junit.jupiter.api.Tag;

@Tag("cluster")
@Tag("long")
class RespPlannedStopOverTlsTest extends RespPlannedStopTest {
  @Override
  RespNode start() {
    return RespNode.startWithTls(3, "", TestCertificates.create());
  }
}
