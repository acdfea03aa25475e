package dev.memdi.config;

import java.util.regex.Pattern;

/**
 * The settings in {@code memdi.access}.
 *
 * @param file the file with users and roles; empty if there are no users
 * @param createAdmin whether a new node makes the file, if it is missing, with a first user
 * @param anonymous the role of clients that have not authenticated, or {@link #NO_ROLE}; empty for
 *     nothing, except for clients of this machine while there are no users
 * @param usersInMemory whether a catalog in memory takes passwords, which a restart forgets
 * @param auditWrites whether the audit log includes writes
 */
public record AccessSettings(
    String file,
    boolean createAdmin,
    String anonymous,
    boolean usersInMemory,
    boolean auditWrites) {
  /** Clients have to authenticate. */
  public static final String NO_ROLE = "none";

  /** As the role of anonymous clients, it leaves their permissions to the user default. */
  public static final String ADMIN = "admin";

  private static final Pattern ROLE = Pattern.compile("[A-Za-z0-9._-]{0,128}");

  /** Whether permissions depend on who the client is, or may come to. */
  public boolean isLimited() {
    return !file.isEmpty() || !anonymous.isEmpty();
  }

  static AccessSettings read(ConfigReader reader) {
    return new AccessSettings(
        reader.text("memdi.access.file"),
        reader.flag("memdi.access.create-admin"),
        reader.text(
            "memdi.access.anonymous",
            SettingRange.matching(ROLE, "must be the name of a role, or none")),
        reader.flag("memdi.access.users-in-memory"),
        reader.flag("memdi.access.audit-writes"));
  }

  void check(Problems problems) {
    problems.expect(
        !createAdmin || !file.isEmpty(),
        "memdi.access.create-admin",
        "needs memdi.access.file, the place for the users",
        "memdi.access.file");
  }
}
