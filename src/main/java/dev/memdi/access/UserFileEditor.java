package dev.memdi.access;

import dev.memdi.access.UserList.Account;
import dev.memdi.api.TextFile;
import dev.memdi.api.jdk.IoSupplier;
import dev.memdi.config.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Changes a file of users. A node that reads it meanwhile sees the old or the new file, never a
 * part. Changes by several processes follow each other.
 */
public final class UserFileEditor {
  /** How long to wait for another process that changes the file. */
  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(10);

  private final Path file;
  private final Duration timeout;

  public UserFileEditor(Path file) {
    this(file, LOCK_TIMEOUT);
  }

  UserFileEditor(Path file, Duration timeout) {
    this.file = file;
    this.timeout = timeout;
  }

  /** A user in the file, and how many secrets of each kind it has. */
  public record Entry(String name, List<String> roles, long generated, long passwords) {}

  /** All users, by name. None if there is no file. */
  public List<Entry> users() throws IOException {
    return read().accounts().stream().map(UserFileEditor::entry).toList();
  }

  private static Entry entry(Account account) {
    long generated =
        account.secrets().stream().filter(StoredSecret.Generated.class::isInstance).count();
    return new Entry(
        account.user().name(),
        account.user().roles(),
        generated,
        account.secrets().size() - generated);
  }

  /** Fails if there is a user of that name. */
  public void requireNew(String name) throws IOException {
    if (has(name)) {
      throw new IOException(
          "there is a user %s in %s already: remove it first".formatted(name, file));
    }
  }

  /** Fails if there is no user of that name. */
  public void requireUser(String name) throws IOException {
    if (!has(name)) {
      throw new IOException("there is no user %s in %s".formatted(name, file));
    }
  }

  private boolean has(String name) throws IOException {
    return users().stream().anyMatch(user -> user.name().equals(name));
  }

  /** The names of all roles: the built-in ones, and those in the file. */
  public List<String> roles() throws IOException {
    return read().roles();
  }

  /**
   * Adds a user, and creates the file if there is none.
   *
   * @param grants become a role for this user alone
   * @param secret as from {@link Secrets#stored}
   */
  public void add(String name, List<String> roles, List<Grant> grants, String secret)
      throws IOException {
    try (UserFileLock _ = lock()) {
      requireNew(name);
      UserText text = read();
      List<String> all = new ArrayList<>(roles);
      if (!grants.isEmpty()) {
        text = text.withRole(ownRole(name), grants);
        all.add(ownRole(name));
      }
      write(text.with(name, all, secret));
    }
  }

  private static String ownRole(String user) {
    return "grants-of-" + user;
  }

  /**
   * Creates the file with its first user. If there is a file, it stays as it is.
   *
   * @param secret makes a secret as {@link #add} takes it. It is asked only if there is no file,
   *     and by one process at a time
   */
  void create(String name, List<String> roles, IoSupplier<String> secret) throws IOException {
    try (UserFileLock _ = lock()) {
      if (!Files.exists(file)) {
        write(read().with(name, roles, secret.get()));
      }
    }
  }

  /** Adds a secret to those that a user has. */
  public void addSecret(String name, String secret) throws IOException {
    try (UserFileLock _ = lock()) {
      requireUser(name);
      UserText text = read();
      List<String> secrets = new ArrayList<>(text.secrets(name));
      secrets.add(secret);
      write(text.withSecrets(name, secrets));
    }
  }

  /** Removes all secrets of a user but the one that was added last. Returns how many these were. */
  public int keepNewestSecret(String name) throws IOException {
    try (UserFileLock _ = lock()) {
      requireUser(name);
      UserText text = read();
      List<String> secrets = text.secrets(name);
      if (secrets.size() > 1) {
        write(text.withSecrets(name, List.of(secrets.getLast())));
      }
      return Math.max(0, secrets.size() - 1);
    }
  }

  /** Removes a user with its own grants. */
  public void remove(String name) throws IOException {
    try (UserFileLock _ = lock()) {
      requireUser(name);
      write(read().without(name).withoutUnusedRole(ownRole(name)));
    }
  }

  private UserFileLock lock() throws IOException {
    Path target = target();
    Files.createDirectories(target.getParent());
    return UserFileLock.of(target, timeout);
  }

  /** The file itself, where its name is a link: a link stays a link. */
  private Path target() throws IOException {
    return Files.exists(file) ? file.toRealPath() : file.toAbsolutePath();
  }

  private UserText read() throws IOException {
    String text = Files.exists(file) ? TextFile.read(file) : "";
    return new UserText(text, file.toString());
  }

  private void write(UserText changed) throws IOException {
    boolean exists = Files.exists(file);
    Path target = target();
    DurableFile.replace(
        target,
        changed.text(),
        draft -> {
          if (exists) {
            copyOwner(target, draft);
          }
        });
  }

  /** Otherwise a node could no longer read the file after root has changed it. */
  private static void copyOwner(Path from, Path to) throws IOException {
    PosixFileAttributeView view = Files.getFileAttributeView(to, PosixFileAttributeView.class);
    if (view == null) {
      return; // not on Windows
    }
    PosixFileAttributes old = Files.readAttributes(from, PosixFileAttributes.class);
    PosixFileAttributes created = view.readAttributes();
    if (!old.owner().equals(created.owner())) {
      view.setOwner(old.owner());
    }
    if (!old.group().equals(created.group())) {
      view.setGroup(old.group());
    }
    view.setPermissions(old.permissions());
  }
}
