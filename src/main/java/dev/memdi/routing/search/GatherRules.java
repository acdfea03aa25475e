package dev.memdi.routing.search;

/** The rules of a search over shards. Tests break one at a time, to prove that they notice. */
public interface GatherRules {

  GatherRules SOUND = _ -> true;

  enum Rule {
    ONLY_THE_MERGE_APPLIES_THE_OFFSET,
    WORD_COUNTS_ARE_GLOBAL,
    EVERY_PREFIX_IS_CHECKED,
    RETIREMENT_RESTARTS_THE_SEARCH
  }

  boolean follows(Rule rule);
}
