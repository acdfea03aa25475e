package dev.memdi.access;

import dev.memdi.access.AuditLog.Outcome;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Writes the changes of a node's user file to the audit log, as the rules that would make them. */
final class FileAudit {
  /** The node can't know who has edited the file. */
  private static final Caller EDITOR = new Caller(new Origin("file", ""), () -> User.NOBODY);

  private final Supplier<UserList> file;
  private final AuditLog audit;
  private Map<String, List<String>> known;

  FileAudit(Supplier<UserList> file, AuditLog audit) {
    this.file = file;
    this.audit = audit;
    this.known = rulesByUser(file.get());
  }

  /** Call it after each reload. */
  synchronized void recordChanges() {
    Map<String, List<String>> now = rulesByUser(file.get());
    now.forEach((name, rules) -> {
      if (!rules.equals(known.get(name))) {
        audit.record(EDITOR, "change-user", name, Outcome.DONE, rules);
      }
    });
    known.keySet().stream()
        .filter(name -> !now.containsKey(name))
        .forEach(name -> audit.record(EDITOR, "remove-user", name, Outcome.DONE));
    known = now;
  }

  /** The empty name stands for anonymous clients, whose role the file may define. */
  private static Map<String, List<String>> rulesByUser(UserList users) {
    Map<String, List<String>> all = new TreeMap<>();
    all.put("", rulesOf(users.anonymous(), List.of()));
    users.accounts().forEach(it -> all.put(it.user().name(), rulesOf(it.user(), it.secrets())));
    return all;
  }

  /** Has grants in place of roles, because the file may change what a role allows. */
  private static List<String> rulesOf(User user, List<StoredSecret> secrets) {
    List<String> rules = new ArrayList<>(List.of("reset", "on"));
    secrets.forEach(secret -> rules.add("#" + secret.text()));
    user.grants().list().forEach(grant -> rules.add("grant=" + grant));
    return rules;
  }
}
