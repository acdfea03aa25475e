package dev.memdi.cluster.admission;

import java.io.IOException;

/** Keeps the {@link Identity} of a data directory. */
public interface IdentityFile {
  /** For a node without a data directory. */
  IdentityFile NONE =
      new IdentityFile() {
        @Override
        public Identity found() {
          return Identity.NONE;
        }

        @Override
        public void write(Identity identity) {}
      };

  /** The identity that the directory had when the node started. */
  Identity found();

  /** Replaces the identity, which is durable when this returns. Waits for the disk. */
  void write(Identity identity) throws IOException;
}
