package dev.memdi.node.startup;

import com.typesafe.config.Config;
import dev.memdi.access.Access;
import dev.memdi.access.OpenPorts;
import dev.memdi.api.Finding;
import dev.memdi.cluster.admission.NodeUsers;
import dev.memdi.cluster.admission.NodeUsers.Own;
import dev.memdi.config.AccessSettings;
import dev.memdi.config.SecretSettings;
import dev.memdi.config.Settings;
import dev.memdi.node.storage.SecretMark;
import java.util.List;
import java.util.Optional;

/**
 * What follows if a node asks other nodes for neither a secret nor a certificate.
 *
 * @param config of its actor system
 */
public record NodeProof(Config config, Settings settings) {
  /** Certificates count too, so that a node does not open its cluster when they are removed. */
  public void markDirectory() {
    SecretMark.write(settings, NodeConfig.hasTls(config));
  }

  /** For the log of a start. The node checks its client ports itself. */
  public Optional<String> warning() {
    return NodeConfig.hasTls(config) || isOnLoopback()
        ? Optional.empty()
        : Optional.of(
            ("memdi.cluster.host is %s: without a secret (memdi.cluster.authentication) or TLS"
                    + " (memdi.tls), this node trusts everyone who can connect to that port")
                .formatted(settings.cluster().host()));
  }

  /** The step that remains for a node with users. */
  public List<Finding> findings(Access access) {
    return NodeConfig.hasTls(config) || !hasUsers(access) || (isOff() && isOnLoopback())
        ? List.of()
        : List.of(
            new Finding(
                Finding.Kind.NO_SECRET,
                "has users, but asks other nodes for no secret: once all nodes have this release, "
                    + SecretSettings.SWITCH_OVER));
  }

  /** For the handshakes of admission. */
  public NodeUsers users(Access access) {
    Own withoutFile = admitsNoAnonymous() ? Own.ANY_USER : Own.NOTHING;
    return new NodeUsers(
        settings.access().file().isEmpty() ? withoutFile : Own.FILE,
        !NodeConfig.hasTls(config) && hasUsers(access) && !isOff());
  }

  private boolean hasUsers(Access access) {
    return access.expectsAuthentication() || admitsNoAnonymous();
  }

  private boolean admitsNoAnonymous() {
    return settings.access().anonymous().equals(AccessSettings.NO_ROLE);
  }

  private boolean isOff() {
    return settings.secret().authentication() == SecretSettings.Authentication.OFF;
  }

  private boolean isOnLoopback() {
    return OpenPorts.isLoopback(settings.cluster().host());
  }
}
