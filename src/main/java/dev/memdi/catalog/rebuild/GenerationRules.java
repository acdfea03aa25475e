package dev.memdi.catalog.rebuild;

/**
 * The decisions that keep a rebuilt catalog from being replaced by an earlier one. Each is a method
 * of its own, so that tests can take it wrongly.
 */
public class GenerationRules {
  public static final GenerationRules SOUND = new GenerationRules();

  /**
   * Whether a node that takes part in the generation {@code accepted} changes to the one that
   * another node follows. Generations are never left for an earlier one.
   */
  public boolean mayFollow(int accepted, int other) {
    return other > accepted;
  }

  /**
   * Whether a node promises a rebuild to accept no generation before {@code wanted}. So of two
   * concurrent rebuilds, one fails.
   */
  public boolean mayPromise(int accepted, int promised, int wanted) {
    return wanted > accepted && wanted > promised;
  }

  /** Whether a node helps to bootstrap a generation. */
  public boolean mayBootstrap(int accepted, int promised, int wanted) {
    return wanted > accepted && wanted >= promised;
  }

  /**
   * Whether a node that has just started waits until the others have reported which generation they
   * know. It may have been away while the catalog was rebuilt, and so may a majority of the earlier
   * catalog's voters.
   */
  public boolean asksFirst() {
    return true;
  }

  /**
   * Whether a catalog can be used. A rebuilt one gets its generation last, after all other entries.
   */
  public boolean isWhole(int generation, int ofCatalog) {
    return generation == ofCatalog;
  }
}
