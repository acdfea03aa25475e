package dev.memdi.edge.resp.dispatch;

import dev.memdi.access.Need;
import dev.memdi.command.CommandInfo;
import dev.memdi.command.KeySpec;
import dev.memdi.edge.resp.plan.Plan;
import java.util.Collections;
import java.util.Locale;
import java.util.Set;

/**
 * A row of the {@link CommandTable}.
 *
 * @param name in lower case; a subcommand has its parent's name in front, as in {@code client|id}
 * @param arity the number of arguments including the name; if negative, the minimum
 * @param flags the flags that Redis' {@code COMMAND} shows
 * @param needs what a user needs to use it; its keys and channels are checked as well
 * @param keys the positions of the keys
 * @param group the group in Redis' documentation
 * @param categories the ACL categories in Redis
 * @param summary a sentence for {@code COMMAND DOCS}, {@code HELP} and docs/redis-commands.md
 * @param mode whether it can run in a batch with other commands
 * @param action what it does; a command with only subcommands does nothing
 */
public record Command(
    String name,
    int arity,
    Set<Flag> flags,
    Need needs,
    KeySpec keys,
    String group,
    Set<Category> categories,
    String summary,
    Mode mode,
    Action action)
    implements CommandInfo {
  // Each request asks these sets. A wrapper around the fields would make the calls megamorphic.

  @Override
  public Set<Flag> flags() {
    return Collections.unmodifiableSet(flags);
  }

  @Override
  public Set<Category> categories() {
    return Collections.unmodifiableSet(categories);
  }

  /** The flags of Redis' command table, in its order. */
  public enum Flag {
    WRITE,
    READONLY,
    DENYOOM,
    ADMIN,
    PUBSUB,
    NOSCRIPT,
    BLOCKING,
    LOADING,
    STALE,
    SKIP_MONITOR,
    SKIP_SLOWLOG,
    FAST,
    NO_AUTH,
    NO_MANDATORY_KEYS,
    NO_ASYNC_LOADING,
    NO_MULTI,
    ALLOW_BUSY,
    MOVABLEKEYS;

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** How a command runs among the others of its connection. */
  public enum Mode {
    /** Can be in a batch with other commands. */
    BATCHED,
    /** Runs after the replies to earlier commands, and before later commands start. */
    ALONE,

    /**
     * Like {@link #ALONE}, but not allowed in a transaction. It changes the meaning of later
     * commands, or can't be atomic with them.
     */
    NO_MULTI,

    /** Like {@link #ALONE}, but never queued, since it controls the transaction. */
    NEVER_QUEUED
  }

  /** Plans a call. */
  public interface Action {
    /** Throws {@code CommandException} if the arguments are invalid. */
    Plan plan(Call call);
  }

  @Override
  public boolean isNoScript() {
    return has(Flag.NOSCRIPT) || group.equals("memdi");
  }

  /** This row for a port where it needs another permission, or does something else. */
  public Command with(Need need, Action other) {
    return new Command(name, arity, flags, need, keys, group, categories, summary, mode, other);
  }

  public boolean has(Flag flag) {
    return flags.contains(flag);
  }

  boolean writes() {
    return has(Flag.WRITE) || (isIn(Category.SCRIPTING) && !has(Flag.READONLY));
  }

  boolean readsIndex() {
    return readsAllKeys() && isIn(Category.SEARCH);
  }

  /** Whether it reads keys that it does not name, such as {@code DBSIZE}. */
  boolean readsAllKeys() {
    return mode == Mode.ALONE && needs == Need.READ;
  }

  /**
   * Whether it is a command without data that may have a long reply, as {@code INFO} does. No shard
   * bounds such replies, so only a few may be built before they are measured.
   */
  public boolean isReport() {
    return has(Flag.LOADING)
        && !has(Flag.FAST)
        && !writes()
        && !readsAllKeys()
        && !name.equals("client|caching");
  }

  public boolean isSubcommand() {
    return name.indexOf('|') >= 0;
  }

  public boolean isIn(Category category) {
    return categories.contains(category);
  }
}
