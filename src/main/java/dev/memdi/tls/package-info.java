/**
 * TLS for all connections of a node. {@link dev.memdi.tls.Certificates} holds what the files
 * contain and looks for changes. New connections use the newest certificates.
 *
 * <pre>
 *   cert-file ┐                     ┌─► ClientTls    HTTP and the Redis protocol
 *   key-file  ├─► CertificateSet ───┼─► Tls          links between nodes
 *   ca-file   ┘   (in Certificates) └─► RemotingTls  Pekko's remoting
 * </pre>
 *
 * <p>Nodes always show each other a certificate with the DNS name {@code memdi.tls.node-name}.
 * {@link dev.memdi.tls.CertificateAuthority} makes such files. Clients see a second certificate if
 * there is one, in {@code server-cert-file}.
 */
@NullMarked
package dev.memdi.tls;

import org.jspecify.annotations.NullMarked;
