package dev.memdi.document;

/** Counts the cost of work on documents. Its methods throw to stop that work. */
public interface DocumentBudget {
  DocumentBudget UNLIMITED =
      new DocumentBudget() {

        @Override
        public void hold(long bytes) {}

        @Override
        public void work(long steps) {}
      };

  /** The heap for a match, an edit or an entry of a map, without its text. */
  int ITEM_BYTES = 64;

  /** Counts work. A step is about as much as scanning one byte. */
  void work(long steps);

  /** Counts memory before it is allocated. */
  void hold(long bytes);

  /** Counts the growth of the largest temporary copy. */
  default void holdBriefly(long bytes) {
    hold(bytes);
  }

  /** Counts an array and the work to fill it, and allocates it. */
  default byte[] allocate(long length) {
    hold(length);
    work(length / 4);
    return new byte[Math.toIntExact(length)];
  }
}
