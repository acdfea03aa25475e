package dev.memdi.access;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigIncludeContext;
import com.typesafe.config.ConfigIncluder;
import com.typesafe.config.ConfigIncluderClasspath;
import com.typesafe.config.ConfigIncluderFile;
import com.typesafe.config.ConfigIncluderURL;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import dev.memdi.access.UserList.Account;
import dev.memdi.config.AccessSettings;
import dev.memdi.config.RedisConfText;
import java.io.File;
import java.net.URL;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Reads roles and users from HOCON, and collects all problems. Problems never quote a secret, since
 * someone may have written it down as it is.
 */
final class UserFile {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._@:/-]{1,128}");
  private static final String NAME_RULE = "a name has 1 to 128 letters, digits and . _ @ : / -";

  private final List<String> problems = new ArrayList<>();
  private final Map<String, Grants> roles = Roles.builtIn();
  private final Set<StoredSecret> known = new HashSet<>();

  private UserFile() {}

  /**
   * Reads a file.
   *
   * @param place the name of the file, for problems
   * @param anonymous see {@link AccessSettings}
   */
  static UserList read(String text, String place, String anonymous) throws UserFileException {
    if (RedisConfText.matches(text)) {
      throw new UserFileException(List.of(place + ": " + RedisConfText.advice(place)));
    }
    try {
      return new UserFile().readAll(text, place, anonymous);
    } catch (StackOverflowError e) { // the parser calls itself for each bracket
      throw new UserFileException(List.of(place + ": there are too many brackets in each other"));
    }
  }

  private UserList readAll(String text, String place, String anonymous) throws UserFileException {
    List<Account> accounts = new ArrayList<>();
    try {
      Config file =
          ConfigFactory.parseString(
                  text,
                  ConfigParseOptions.defaults()
                      .setOriginDescription(place)
                      .setIncluder(new NoIncludes()))
              .resolve();
      file.root()
          .forEach((key, value) -> {
            if (!key.equals("roles") && !key.equals("users")) {
              problem(value, key, "is unknown: the file has the sections roles and users");
            }
          });
      section(file, "roles").forEach(this::readRole);
      section(file, "users").forEach((name, value) -> accounts.add(readUser(name, value)));
    } catch (ConfigException e) {
      // its message may quote a secret
      String where = e.origin() == null ? place : e.origin().description();
      problems.add(
          where
              + (e instanceof ConfigException.UnresolvedSubstitution
                  ? ": a ${…} has no value"
                  : e instanceof NoIncludes.IncludeException
                      ? ": include is not supported here"
                      : ": this is not valid HOCON, or a quote or a bracket is missing before"));
    }
    User nobody = anonymous(anonymous, accounts.isEmpty());
    if (!problems.isEmpty()) {
      throw new UserFileException(problems);
    }
    return new UserList(accounts, nobody);
  }

  /** The permissions of clients that have not authenticated. */
  private User anonymous(String role, boolean noUsers) {
    if (role.isEmpty()) {
      return noUsers ? User.ANYBODY : User.NOBODY;
    }
    if (role.equals(AccessSettings.NO_ROLE)) {
      return User.NOBODY;
    }
    if (!roles.containsKey(role)) {
      problems.add("memdi.access.anonymous = " + role + ": " + unknownRole());
    }
    return new User("", List.of(role), roles.getOrDefault(role, Grants.NONE));
  }

  private Map<String, ConfigValue> section(Config file, String name) {
    return file.root().containsKey(name) ? section(file.root().get(name), name) : Map.of();
  }

  /** The entries of a section, by name. */
  private Map<String, ConfigValue> section(ConfigValue value, String path) {
    if (value instanceof ConfigObject section) {
      return new TreeMap<>(section);
    }
    problem(value, path, "must be a section { … }");
    return Map.of();
  }

  private void readRole(String name, ConfigValue value) {
    String path = "roles." + name;
    if (Roles.builtIn().containsKey(name) || name.equals(AccessSettings.NO_ROLE)) {
      problem(value, path, "is a built-in role: choose another name");
      return;
    }
    checkName(name, value, path);
    List<Grant> grants = new ArrayList<>();
    for (ConfigValue text : list(value, path)) {
      try {
        grants.add(Grant.parse(String.valueOf(text.unwrapped())));
      } catch (IllegalArgumentException e) {
        problem(text, path, String.valueOf(e.getMessage()));
      }
    }
    roles.put(name, new Grants(grants));
  }

  private Account readUser(String name, ConfigValue value) {
    String path = "users." + name;
    checkName(name, value, path);
    List<String> names = new ArrayList<>();
    List<Grant> grants = new ArrayList<>();
    List<StoredSecret> secrets = new ArrayList<>();
    section(value, path)
        .forEach((key, item) -> {
          switch (key) {
            case "roles" -> {
              for (ConfigValue role : list(item, path + ".roles")) {
                String text = String.valueOf(role.unwrapped());
                if (roles.containsKey(text)) {
                  names.add(text);
                  grants.addAll(roles.get(text).list());
                } else {
                  problem(role, path + ".roles", "there is no role " + text + ": " + unknownRole());
                }
              }
            }
            case "secrets" ->
                list(item, path + ".secrets").forEach(one -> readSecret(one, path, secrets));
            default -> problem(item, path + "." + key, "is unknown: a user has roles and secrets");
          }
        });
    Grants all = new Grants(grants);
    return new Account(
        new User(name, names, all, SessionSeal.of(all, secrets)), secrets, Optional.empty());
  }

  private void readSecret(ConfigValue value, String path, List<StoredSecret> secrets) {
    StoredSecret.parse(String.valueOf(value.unwrapped()))
        .ifPresentOrElse(
            secret -> {
              if (!known.add(secret)) {
                problem(value, path + ".secrets", "has a secret that is already in this file");
              }
              secrets.add(secret);
            },
            () ->
                problem(
                    value,
                    path + ".secrets",
                    "a secret is sha256:… or pbkdf2-sha256:…, as memdi user add writes it, and"
                        + " never the secret itself"));
  }

  private String unknownRole() {
    return "choose one of "
        + String.join(", ", roles.keySet())
        + ", or add it to the section roles";
  }

  private void checkName(String name, ConfigValue value, String path) {
    if (!NAME.matcher(name).matches()) {
      problem(value, path, NAME_RULE);
    }
  }

  private List<ConfigValue> list(ConfigValue value, String path) {
    if (value instanceof ConfigList list
        && list.stream().allMatch(item -> item.valueType() == ConfigValueType.STRING)) {
      return list;
    }
    problem(value, path, "must be a list of strings [ … ]");
    return List.of();
  }

  private void problem(ConfigValue value, String path, String what) {
    problems.add("%s: %s: %s".formatted(value.origin().description(), path, what));
  }

  /**
   * Refuses includes. HOCON ignores a missing included file, so users would vanish silently. A
   * change of that file would not be noticed either.
   */
  private static final class NoIncludes
      implements ConfigIncluder, ConfigIncluderFile, ConfigIncluderURL, ConfigIncluderClasspath {
    /** The file has an include. */
    static final class IncludeException extends ConfigException {
      private static final long serialVersionUID = 1L;

      IncludeException() {
        super("include is not supported");
      }
    }

    @Override
    public ConfigIncluder withFallback(ConfigIncluder fallback) {
      return this;
    }

    @Override
    public ConfigObject include(ConfigIncludeContext context, String what) {
      throw new IncludeException();
    }

    @Override
    public ConfigObject includeFile(ConfigIncludeContext context, File what) {
      throw new IncludeException();
    }

    @Override
    public ConfigObject includeURL(ConfigIncludeContext context, URL what) {
      throw new IncludeException();
    }

    @Override
    public ConfigObject includeResources(ConfigIncludeContext context, String what) {
      throw new IncludeException();
    }
  }
}
