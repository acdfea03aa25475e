package dev.memdi.testkit;

import dev.memdi.Memdi;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Optional;

/** A protocol for clients, in the order in which a server opens its ports. */
enum Protocol {
  RESP,
  GRPC,
  HTTP;

  /** Its section below {@code memdi.node}. */
  String listener() {
    return name().toLowerCase(Locale.ROOT);
  }

  /** Opens the port. Empty if the protocol is disabled. */
  Optional<InetSocketAddress> serve(Memdi node) {
    return switch (this) {
      case RESP -> node.serveResp();
      case GRPC -> node.serveGrpc();
      case HTTP -> node.serveHttp();
    };
  }
}
