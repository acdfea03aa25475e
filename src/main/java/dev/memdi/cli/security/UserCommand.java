package dev.memdi.cli.security;

import dev.memdi.access.Grant;
import dev.memdi.access.RuleWords;
import dev.memdi.access.Secrets;
import dev.memdi.access.UserFileEditor;
import dev.memdi.access.UserFileException;
import dev.memdi.access.UserRules;
import dev.memdi.admin.json.UsersJson;
import dev.memdi.api.Bytes;
import dev.memdi.api.admin.AdminCommand.ChangeUser.Expected;
import dev.memdi.api.jdk.IoConsumer;
import dev.memdi.cli.client.CommandGroup;
import dev.memdi.cli.client.NodeUrl;
import dev.memdi.cli.client.NodesOption;
import dev.memdi.cli.terminal.TerminalText;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.TypeConversionException;

/** {@code memdi user}: changes the users of a cluster, or a file of users. */
@Command(
    name = "user",
    description = {
      "Adds, lists, changes and removes the users that may authenticate at nodes.",
      "",
      "A change holds at all reachable nodes when the command ends.",
      "",
      "With --file, it changes a file on this machine instead. Nodes with this file in"
          + " memdi.access.file read it again within two seconds. Comments in the file stay."
    })
public final class UserCommand extends CommandGroup {
  @Option(
      names = "--file",
      paramLabel = "FILE",
      scope = ScopeType.INHERIT,
      description =
          "A file of users. Without it and --at, users.conf in this directory is taken if it"
              + " exists, or if MEMDI_URL is not set and no node of memdi local answers.")
  private Optional<Path> givenFile = Optional.empty();

  private final NodesOption.Nodes local;
  private Path file;

  public UserCommand() {
    this(Path.of("users.conf"), NodesOption.Nodes.local());
  }

  /** Takes the file and the nodes that count if none are named. */
  UserCommand(Path file, NodesOption.Nodes local) {
    this.file = file;
    this.local = local;
  }

  @Command(
      name = "add",
      description = {
        "Adds a user, and prints its secret. It is not stored, so keep it now.",
        "",
        "Built-in roles: reader, writer, monitor (status and metrics), operator, admin.",
        "",
        "  memdi user add ada --role admin",
        "  memdi user add shop --grant 'read,write default/orders:'",
        ""
      },
      mixinStandardHelpOptions = true)
  int add(
      @Parameters(paramLabel = "NAME", description = "The name to authenticate with.") String name,
      @Option(
              names = "--role",
              paramLabel = "ROLE",
              description = "What the user may do. Can be repeated.")
          List<String> roles,
      @Option(
              names = "--grant",
              paramLabel = "GRANT",
              converter = GrantText.class,
              description =
                  "Verbs and the start of the keys or channels that they apply to, such as 'read"
                      + " cache/' or 'subscribe news.'. Can be repeated.")
          List<Grant> grants,
      @Option(
              names = "--password",
              description =
                  "Ask for a password in place of a generated secret, or read it from standard"
                      + " input.")
          boolean password,
      @Option(
              names = "--rule",
              paramLabel = "RULE",
              description =
                  "A rule of ACL SETUSER, as in --rule=-@dangerous. Can be repeated. Not for a file.")
          List<String> rules,
      @Mixin NodesOption at) {
    if (rules != null || isOfCluster(at)) {
      List<String> all = new ArrayList<>(List.of("reset", "on"));
      Stream.ofNullable(roles).flatMap(List::stream).forEach(role -> all.add("role=" + role));
      Stream.ofNullable(grants).flatMap(List::stream).forEach(grant -> all.add("grant=" + grant));
      Stream.ofNullable(rules).forEach(all::addAll);
      return inCluster(at, users -> addToCluster(users, name, all, password));
    }
    return change(editor -> {
      editor.requireNew(name); // before it asks for a password
      boolean isNew = !Files.exists(file);
      List<String> all = roles == null ? List.of() : roles;
      List<Grant> own = grants == null ? List.of() : grants;
      requireRoles(all, editor.roles());
      newSecret(password, stored -> editor.add(name, all, own, stored));
      explain(name, all.isEmpty() && own.isEmpty(), isNew);
    });
  }

  private void addToCluster(ClusterUsers users, String name, List<String> rules, boolean password)
      throws IOException {
    boolean staysOpen = users.list().open() && !name.equals(UserRules.DEFAULT);
    newSecret(
        password,
        stored -> {
          rules.add("#" + stored);
          report(users.change(name, rules, Expected.NEW));
        });
    if (staysOpen) {
      report(
          "Clients that do not authenticate keep their permissions. To end that: memdi user set"
              + " default off");
    }
  }

  @Command(
      name = "set",
      description = {
        "Applies rules of ACL SETUSER to a user of the cluster. The user default stands for clients"
            + " that do not authenticate.",
        "",
        "  memdi user set default off",
        "  memdi user set shop -- -@dangerous '+config|get'",
        ""
      },
      mixinStandardHelpOptions = true)
  int set(
      @Parameters(paramLabel = "NAME", description = "The name of the user.") String name,
      @Parameters(paramLabel = "RULE", arity = "1..*", description = "Later rules win.")
          List<String> rules,
      @Mixin NodesOption at) {
    List<String> hashed = RuleWords.withoutPasswords(rules.stream().map(Bytes::utf8).toList());
    return inCluster(at, users -> report(users.change(name, hashed, Expected.EXISTING)));
  }

  /** Reads the value of {@code --grant}. */
  static final class GrantText implements ITypeConverter<Grant> {
    @Override
    public Grant convert(String text) {
      try {
        return Grant.parse(text);
      } catch (IllegalArgumentException e) {
        throw new TypeConversionException(String.valueOf(e.getMessage()));
      }
    }
  }

  private void requireRoles(List<String> wanted, List<String> known) throws IOException {
    for (String role : wanted) {
      if (!known.contains(role)) {
        throw new IOException(
            ("there is no role %s: choose one of %s. For keys with one prefix, use --grant"
                    + " 'read,write default/PREFIX'. Define your own roles in %s")
                .formatted(role, String.join(", ", known), file));
      }
    }
  }

  /** Asks for a password, or prints a generated secret once it is stored. */
  private void newSecret(boolean password, IoConsumer<String> storing) throws IOException {
    if (password) {
      storing.accept(Secrets.storedPassword(NewPassword.ask(spec.commandLine().getErr())));
    } else {
      String secret = Secrets.generate();
      storing.accept(Secrets.storedGenerated(secret));
      spec.commandLine().getOut().println(secret);
    }
  }

  /** Standard output has the secret alone, for scripts. */
  private void explain(String name, boolean hasNoPermissions, boolean isNew) {
    PrintWriter err = spec.commandLine().getErr();
    Path path = file.toAbsolutePath().normalize();
    err.println("Added user " + name + " to " + path + ".");
    if (hasNoPermissions) {
      err.println(
          "It has no role and may do nothing: remove it, and add it with --role or --grant.");
    }
    if (isNew) {
      err.println(
          "Next: copy the file to each node, and set memdi.access.file = \"" + path + "\".");
      err.println("From then on, only its users are let in.");
    } else {
      err.println("Next: if nodes have copies of this file, replace them too.");
    }
  }

  @Command(
      name = "list",
      description = "Lists the users with their roles.",
      mixinStandardHelpOptions = true)
  int list(@Mixin NodesOption at) {
    if (isOfCluster(at)) {
      return inCluster(at, this::listOfCluster);
    }
    return change(editor -> {
      if (!Files.exists(file)) {
        throw new IOException("there is no file " + file + ": name it with --file");
      }
      PrintWriter out = spec.commandLine().getOut();
      for (UserFileEditor.Entry user : editor.users()) {
        out.printf(
            "%-20s %-30s %s%n",
            user.name(),
            String.join(",", user.roles()),
            secrets(user.generated(), user.passwords()));
      }
    });
  }

  private void listOfCluster(ClusterUsers users) throws IOException {
    UsersJson all = users.list();
    PrintWriter out = TerminalText.guarded(spec.commandLine().getOut());
    for (UsersJson.Entry user : all.users()) {
      out.printf(
          "%-20s %-8s %-10s %s%n",
          user.name(), user.source(), String.join(",", user.flags()), RuleWords.line(user.rules()));
    }
    out.flush();
    if (all.open()) {
      report("Clients need not authenticate.");
    }
  }

  private static String secrets(long generated, long passwords) {
    if (generated + passwords == 0) {
      return "no secret";
    }
    String first = generated == 0 ? "" : generated == 1 ? "secret" : generated + " secrets";
    String second = passwords == 0 ? "" : passwords == 1 ? "password" : passwords + " passwords";
    return first + (first.isEmpty() || second.isEmpty() ? "" : ", ") + second;
  }

  @Command(
      name = "secret",
      abbreviateSynopsis = true,
      description = {
        "Adds another secret to a user, and prints it. The earlier ones stay valid.",
        "",
        "When all clients have the new one, remove the earlier ones with --keep-newest."
      },
      mixinStandardHelpOptions = true)
  int secret(
      @Parameters(paramLabel = "NAME", description = "The name of the user.") String name,
      @Option(
              names = "--password",
              description = "Ask for a password in place of a generated secret.")
          boolean password,
      @Option(
              names = "--stdin",
              description = "Add the secret or password in the first line of standard input.")
          boolean stdin,
      @Option(
              names = "--keep-newest",
              description = "Add none. Remove all secrets but the one that was added last.")
          boolean keepNewest,
      @Mixin NodesOption at) {
    if (keepNewest && (stdin || password)) {
      throw new ParameterException(
          spec.subcommands().get("secret"),
          "--keep-newest adds no secret: add it first, in a command of its own");
    }
    if (isOfCluster(at)) {
      return inCluster(
          at,
          users -> {
            IoConsumer<String> rule =
                text -> report(users.change(name, List.of(text), Expected.EXISTING));
            if (keepNewest) {
              rule.accept("keepnewest");
            } else if (stdin) {
              rule.accept("#" + Secrets.stored(NewPassword.given()));
            } else {
              newSecret(password, stored -> rule.accept("#" + stored));
            }
          });
    }
    return change(editor -> {
      editor.requireUser(name);
      PrintWriter err = spec.commandLine().getErr();
      if (keepNewest) {
        int removed = editor.keepNewestSecret(name);
        err.printf("User %s keeps its newest secret. Removed: %d.%n", name, removed);
      } else {
        if (stdin) {
          editor.addSecret(name, Secrets.stored(NewPassword.given()));
        } else {
          newSecret(password, stored -> editor.addSecret(name, stored));
        }
        err.println("Added a secret to user " + name + ". Its earlier ones stay valid.");
      }
      if (givenFile.isEmpty()) {
        err.println("Changed the file " + file.toAbsolutePath().normalize() + ".");
      }
    });
  }

  @Command(
      name = "remove",
      description = "Removes a user. Its connections lose their permissions at once.",
      mixinStandardHelpOptions = true)
  int remove(
      @Parameters(paramLabel = "NAME", description = "The name of the user.") String name,
      @Mixin NodesOption at) {
    if (isOfCluster(at)) {
      return inCluster(at, users -> report(users.remove(name)));
    }
    return change(editor -> {
      editor.remove(name);
      PrintWriter err = spec.commandLine().getErr();
      err.println("Removed user " + name + " from " + file.toAbsolutePath().normalize() + ".");
      if (editor.users().isEmpty()) {
        err.println("No user is left. Nodes that run keep the users that they know.");
      }
    });
  }

  /** If neither is named and no node answers, the file in this directory is created. */
  private boolean isOfCluster(NodesOption at) {
    if (at.given().isPresent()) {
      return true;
    }
    return givenFile.isEmpty()
        && !Files.exists(file)
        && (at.isInEnvironment() || ClusterUsers.areAt(local));
  }

  private int inCluster(NodesOption at, IoConsumer<ClusterUsers> work) {
    if (givenFile.isPresent()) {
      throw new ParameterException(
          spec.commandLine(), "--at and rules are for the users of a cluster: leave out --file");
    }
    NodesOption.Nodes nodes = at.nodes();
    try {
      work.accept(new ClusterUsers(nodes.client()));
      return ExitCode.OK;
    } catch (ConnectException | UnknownHostException e) {
      report(
          "memdi: %s: %s; name a running node with --at URL, or a file with --file users.conf"
              .formatted(nodes, NodeUrl.reason(e)));
    } catch (IOException e) {
      report("memdi: " + NodeUrl.reason(e));
    }
    return ExitCode.SOFTWARE;
  }

  /** Standard output has a secret alone, for scripts. */
  private void report(String line) {
    PrintWriter err = TerminalText.guarded(spec.commandLine().getErr());
    err.println(line);
    err.flush();
  }

  private int change(IoConsumer<UserFileEditor> work) {
    file = givenFile.orElse(file);
    PrintWriter err = spec.commandLine().getErr();
    try {
      work.accept(new UserFileEditor(file));
      return ExitCode.OK;
    } catch (UserFileException e) {
      e.problems().forEach(problem -> err.println("memdi: " + problem));
    } catch (FileSystemException e) {
      throw new UncheckedIOException(e); // Main explains it
    } catch (IOException e) {
      err.println("memdi: " + e.getMessage());
    }
    return ExitCode.SOFTWARE;
  }
}
