package dev.memdi.access;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValueFactory;
import dev.memdi.access.UserList.Account;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The text of a file of users, which people edit too. Adds and removes single lines where that is
 * possible. Otherwise it writes the text anew, and keeps the comments but not the layout.
 */
record UserText(String text, String place) {
  private static final ConfigRenderOptions HOCON =
      ConfigRenderOptions.defaults().setOriginComments(false).setJson(false);

  /** Throws {@link UserFileException} if the text has problems. */
  List<Account> accounts() throws UserFileException {
    return UserFile.read(text, place, "").accounts();
  }

  /** The names of the built-in roles, and of those in the text. */
  List<String> roles() throws UserFileException {
    accounts(); // names what is wrong with the text
    List<String> roles = new ArrayList<>(Roles.builtIn().keySet());
    Config file = parsed().resolve();
    if (file.hasPath("roles")) {
      roles.addAll(new TreeSet<>(file.getObject("roles").keySet()));
    }
    return roles;
  }

  UserText with(String name, List<String> roles, String secret) throws UserFileException {
    return with(
        path(name),
        "{ roles = %s, secrets = %s }".formatted(list(roles), list(List.of(secret))),
        Map.of("roles", roles, "secrets", List.of(secret)));
  }

  UserText withRole(String role, List<Grant> grants) throws UserFileException {
    if (roles().contains(role)) {
      throw new UserFileException(
          List.of("%s: there is a role %s already: remove it first".formatted(place, role)));
    }
    List<String> texts = grants.stream().map(Grant::toString).toList();
    return with(rolePath(role), "= " + list(texts), texts);
  }

  /**
   * @param written the rest of the line, which says the same as {@code value}
   */
  private UserText with(String path, String written, Object value) throws UserFileException {
    String lineEnd = text.contains("\r\n") ? "\r\n" : "\n";
    String before = text.isEmpty() || text.endsWith("\n") ? text : text + lineEnd;
    UserText longer =
        new UserText(before + "users {}", place).isValid() // not if all of it is in braces
            ? new UserText(before + path + " " + written + lineEnd, place)
            : rendered(parsed().withValue(path, ConfigValueFactory.fromAnyRef(value)));
    longer.accounts(); // names what is wrong, such as a role that does not exist
    return longer;
  }

  private static String list(List<String> texts) {
    return texts.stream().map(ConfigUtil::quoteString).collect(Collectors.joining(", ", "[", "]"));
  }

  /** The secrets of a user, as they are stored. */
  List<String> secrets(String name) {
    Config file = parsed().resolve();
    return file.hasPath(secretsPath(name)) ? file.getStringList(secretsPath(name)) : List.of();
  }

  /** The user with these secrets in place of all that it has. */
  UserText withSecrets(String name, List<String> secrets) throws UserFileException {
    UserText anew =
        rendered(parsed().withValue(secretsPath(name), ConfigValueFactory.fromIterable(secrets)));
    List<Account> expected = anew.accounts();
    Pattern list =
        Pattern.compile(
            "(?m)^(" + Pattern.quote(path(name)) + " \\{[^{}\\n]*secrets = )\\[[^]\\n]*]");
    UserText changed =
        new UserText(
            list.matcher(text).replaceFirst("$1" + Matcher.quoteReplacement(list(secrets))), place);
    return changed.isValid() && same(changed.accounts(), expected) ? changed : anew;
  }

  private static String secretsPath(String name) {
    return path(name) + ".secrets";
  }

  UserText without(String name) throws UserFileException {
    List<Account> expected = new ArrayList<>(accounts());
    expected.removeIf(account -> account.user().name().equals(name));
    Pattern line = Pattern.compile("(?m)^" + Pattern.quote(path(name)) + " \\{[^{}\\n]*\\}\\R?");
    UserText shorter = new UserText(line.matcher(text).replaceFirst(""), place);
    if (shorter.isValid() && same(shorter.accounts(), expected)) {
      return shorter;
    }
    UserText anew = rendered(parsed().withoutPath(path(name)));
    if (anew.isValid() && same(anew.accounts(), expected)) {
      return anew;
    }
    throw new UserFileException(
        List.of(
            "%s: user %s is written in several places: remove it by hand".formatted(place, name)));
  }

  /** Removes a role, unless there is none of that name or a user has it. */
  UserText withoutUnusedRole(String role) throws UserFileException {
    if (!roles().contains(role)) {
      return this;
    }
    Pattern line = Pattern.compile("(?m)^" + Pattern.quote(rolePath(role)) + " = \\[.*\"]$\\R?");
    for (UserText shorter :
        List.of(
            new UserText(line.matcher(text).replaceFirst(""), place),
            rendered(parsed().withoutPath(rolePath(role))))) {
      if (shorter.isValid()
          && !shorter.roles().contains(role)
          && same(shorter.accounts(), accounts())) {
        return shorter;
      }
    }
    return this;
  }

  private static String rolePath(String role) {
    return "roles." + ConfigUtil.joinPath(role);
  }

  private boolean isValid() {
    try {
      accounts();
      return true;
    } catch (UserFileException e) {
      return false;
    }
  }

  private static boolean same(List<Account> some, List<Account> others) {
    return describe(some).equals(describe(others));
  }

  private static List<Object> describe(List<Account> accounts) {
    return accounts.stream()
        .<Object>map(account ->
            List.of(
                account.user().name(),
                account.user().roles(),
                account.user().grants().list(),
                account.secrets()))
        .toList();
  }

  private static String path(String name) {
    return "users." + ConfigUtil.joinPath(name);
  }

  private Config parsed() {
    return ConfigFactory.parseString(text);
  }

  private UserText rendered(Config config) {
    return new UserText(config.root().render(HOCON), place);
  }
}
