package dev.memdi.access;

import dev.memdi.api.Bytes;
import dev.memdi.api.TextFile;
import dev.memdi.config.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Makes the file of users for a new cluster, with the user {@link #NAME}. Several nodes may do that
 * at once with a shared directory: all of them find the same user with the same secret.
 */
public final class FirstAdmin {
  public static final String NAME = "admin";

  private static final List<String> ROLES = List.of("admin");

  private FirstAdmin() {}

  /** Makes the file {@code users} with a secret that the operator has chosen. */
  public static void create(Path users, String secret) throws IOException {
    new UserFileEditor(users).create(NAME, ROLES, () -> Secrets.stored(secret));
  }

  /**
   * Makes the file {@code users} with a new secret, which is in the file {@link #secretFile} from
   * then on.
   */
  public static void create(Path users) throws IOException {
    create(users, new UserFileEditor(users));
  }

  static void create(Path users, UserFileEditor editor) throws IOException {
    editor.create(NAME, ROLES, () -> Secrets.stored(secretIn(secretFile(users))));
  }

  /** Whether {@link #NAME} can authenticate with {@code secret}, by the file {@code users}. */
  public static boolean hasSecret(Path users, String secret) throws IOException {
    String text = TextFile.read(users);
    UserList list = new UserList(new UserText(text, users.toString()).accounts(), User.NOBODY);
    Bytes given = Bytes.utf8(secret);
    return (Secrets.isGenerated(given)
            ? list.withGenerated(given)
            : list.withPassword(NAME, given, Secrets::pbkdf2))
        .filter(match -> match.account().user().name().equals(NAME))
        .isPresent();
  }

  /**
   * Makes the file if there is none. Only the lock of the users keeps it from replacing another
   * node's secret: a move does not, and many disks have no hard links.
   */
  private static String secretIn(Path file) throws IOException {
    if (!Files.exists(file)) {
      DurableFile.replace(file, Secrets.generate() + "\n"); // before the users have its hash
    }
    return TextFile.read(file).strip();
  }

  /** The file with the secret, beside the file of users. */
  public static Path secretFile(Path users) {
    return users.resolveSibling("admin-secret");
  }
}
