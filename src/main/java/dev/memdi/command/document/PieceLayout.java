package dev.memdi.command.document;

/** The sizes of a document's nodes. Tests use small ones, and plant a bug by overriding. */
class PieceLayout {
  /** Replicas must cut documents alike, so these sizes never change. */
  static final PieceLayout STANDARD = new PieceLayout(2048, 32);

  private final int pieceBytes;
  private final int fanOut;

  PieceLayout(int pieceBytes, int fanOut) {
    this.pieceBytes = pieceBytes;
    this.fanOut = Math.max(3, fanOut); // both halves of a split need two children
  }

  /** The most bytes of a piece, which has height 0, or the most entries of an index node. */
  final int capacity(int height) {
    return height == 0 ? pieceBytes : fanOut;
  }

  /** Whether the first byte of a piece belongs to an escape that the piece before has begun. */
  boolean startsEscaped(boolean followsBackslash) {
    return followsBackslash;
  }
}
