package dev.memdi.access;

import dev.memdi.api.Bytes;
import dev.memdi.command.registry.ScriptCommand;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Turns rules such as {@code +@all -@dangerous} into permissions. HTTP and gRPC know verbs and no
 * commands for the cluster, so a verb follows from the commands that are as powerful.
 */
record CommandRules(List<String> rules, List<RuledCommand> table) {
  /**
   * Commands of operators that a user may lack, as by {@code -@search}, and still be an operator.
   */
  private static final Pattern HARMLESS_TO_DENY =
      Pattern.compile("ft\\.config\\|set|hotkeys\\|.*|bgrewriteaof");

  /** The names of Redis 8.8 and its Sentinel that memdi lacks. Rules for Redis may have them. */
  private static final Set<String> ONLY_IN_REDIS =
      Set.of(
          """
          @array arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems
          arlen armget armset arnext arop arring arscan arseek arset asking
          cluster|addslots cluster|addslotsrange cluster|bumpepoch cluster|count-failure-reports
          cluster|delslots cluster|delslotsrange cluster|failover cluster|flushslots
          cluster|forget cluster|links cluster|meet cluster|migration cluster|myshardid
          cluster|replicas cluster|replicate cluster|reset cluster|saveconfig
          cluster|set-config-epoch cluster|setslot cluster|slaves cluster|slot-stats
          cluster|syncslots debug digest failover increx lolwut
          memory|doctor memory|malloc-stats memory|purge
          migrate module|load module|loadex module|unload pfdebug pfselftest psync replconf
          replicaof restore-asking script|debug sentinel|config sentinel|debug
          sentinel|flushconfig sentinel|info-cache sentinel|is-master-down-by-addr
          sentinel|monitor sentinel|pending-scripts sentinel|remove sentinel|set
          sentinel|simulate-failure shutdown slaveof sync trimslots vadd vcard vdim vemb vgetattr
          vinfo vismember vlinks vrandmember vrange vrem vsetattr vsim xcfgset xidmprecord xnack
          """
              .split("\\s+"));

  /** Whether a rule can have this name. */
  static boolean exists(String target, List<RuledCommand> table) {
    return ONLY_IN_REDIS.contains(target) || table.stream().anyMatch(it -> it.isNamed(target));
  }

  /**
   * @param own the grants of roles, which come with the commands that they suffice for
   * @param patterns keys and channels alone
   */
  Grants applyTo(List<Grant> own, List<Grant> patterns) {
    User byGrants = new User("user", List.of(), new Grants(own));
    Set<String> allowed = new TreeSet<>();
    Set<String> denied = new TreeSet<>();
    for (RuledCommand command : table) {
      (allows(command, byGrants) ? allowed : denied).add(command.name());
    }
    List<Grant> all = new ArrayList<>(patterns);
    for (Grant grant : own) {
      Set<Verb> verbs = EnumSet.copyOf(grant.verbs());
      verbs.removeIf(verb -> verb.target() == Verb.Target.CLUSTER);
      if (!verbs.isEmpty()) {
        all.add(new Grant(verbs, grant.keyspace(), grant.prefix()));
      }
    }
    boolean operates =
        byGrants.grants().allows(Verb.OPERATE)
            ? allowed.contains("config|set")
            : hasAllKeys(new Grants(all)) // for backups, and to drop keyspaces
                && allowed.contains("flushall")
                && table.stream()
                    .filter(it -> !HARMLESS_TO_DENY.matcher(it.name()).matches())
                    .noneMatch(it -> it.need() == Need.OPERATE && denied.contains(it.name()));
    // every role may send INFO, but gets only a part without this verb
    User ofStatus = byGrants.grants().allows(Verb.STATUS) ? byGrants : User.NOBODY;
    add(
        all,
        Verb.STATUS,
        table.stream().anyMatch(it -> it.name().equals("info") && allows(it, ofStatus)));
    add(all, Verb.OPERATE, operates);
    add(all, Verb.MANAGE, allowed.contains("acl|setuser"));
    return new Grants(all, CommandPermissions.of(allowed, denied));
  }

  private boolean allows(RuledCommand command, User byGrants) {
    boolean isEnvelope = CommandPermissions.ENVELOPES.contains(command.name());
    for (String rule : rules.reversed()) {
      if (command.isNamed(rule.substring(1)) && !(isEnvelope && rule.startsWith("@", 1))) {
        return rule.startsWith("+") || command.need() == Need.NOTHING;
      }
    }
    return isEnvelope
        || command.need() == Need.NOTHING
        || (!byGrants.grants().list().isEmpty()
            && command.need().isMetBy(byGrants)
            && (!managesScripts(command) || hasAllKeys(byGrants.grants())));
  }

  private static boolean managesScripts(RuledCommand command) {
    return Stream.of(ScriptCommand.values())
        .anyMatch(
            it -> it.kind() == ScriptCommand.Kind.MANAGES && it.word().equals(command.name()));
  }

  private static boolean hasAllKeys(Grants grants) {
    return grants.channels(Verb.READ).isAll() && grants.channels(Verb.WRITE).isAll();
  }

  private static void add(List<Grant> grants, Verb verb, boolean isAllowed) {
    if (isAllowed) {
      grants.add(new Grant(Set.of(verb), Optional.empty(), Bytes.EMPTY));
    }
  }
}
