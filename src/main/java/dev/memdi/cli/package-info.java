/**
 * The subcommands of {@code memdi}. This package has only {@code help} and {@code version}.
 *
 * <pre>
 *   server    memdi node, registry, log   options and files ─ NodeOptions ─► Config ─► a node
 *   local     memdi local, rehearse       child processes, or the nodes of a training run
 *   admin     memdi status, drain, …      ClusterCommand ─► NodeClient ─► a node's admin routes
 *   keys      memdi cli                   CliCommand or Repl ─► a KeyCommand ─► NodeClient
 *   backup    memdi backup, restore       NodeClient ◄─► BackupWriter, BackupReader ◄─► a file
 *   security  memdi certs, user           files on this machine
 *   client    the HTTP client of these commands, and their base class
 *   terminal  tables, confirmations and escaped text
 * </pre>
 *
 * Exit codes: 0 success, 1 failure, 2 an error in the command line or the configuration.
 */
@NullMarked
package dev.memdi.cli;

import org.jspecify.annotations.NullMarked;
