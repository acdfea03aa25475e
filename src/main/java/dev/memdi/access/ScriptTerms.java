package dev.memdi.access;

/**
 * What a script may do, in each database alike, and what it reports for the audit log. {@link
 * ScriptTermsCodec} encodes the terms for the way to the script's coordinator.
 *
 * @param areRedisRules whether Redis' rules limit the user; see {@link Grants#areRedisRules}
 */
public record ScriptTerms(
    Prefixes read,
    Prefixes write,
    Prefixes publish,
    Prefixes subscribe,
    CommandPermissions commands,
    boolean areRedisRules,
    ScriptAudit.Scope audit) {

  /** The keys or channels on which the script may use a verb. */
  public Prefixes names(Verb verb) {
    return switch (verb) {
      case READ -> read;
      case WRITE -> write;
      case PUBLISH -> publish;
      case SUBSCRIBE -> subscribe;
      default -> Prefixes.NONE;
    };
  }
}
