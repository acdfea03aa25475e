package dev.memdi.access;

import dev.memdi.api.Bytes;
import dev.memdi.config.UserFeed;
import dev.memdi.config.UserFeed.Digests;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Publishes the digests by which nodes compare their files of users. Each node stores the admin's
 * password with its own salt. So a node that knows the password hashes it again with a salt of the
 * cluster, and digests its file with that hash. A guess costs as much as with the file.
 * Thread-safe.
 */
final class FileDigests {
  /** {@code digest} is empty if the password is not the admin's in that file. */
  private record Resalted(String exact, String salt, String digest) {}

  private final UserFeed feed;
  private final Supplier<UserList> file;
  private final Optional<Bytes> password;
  private final UserList.Hashing hashing;
  private volatile Resalted last = new Resalted("", "", "");

  FileDigests(
      UserFeed feed, Supplier<UserList> file, Optional<String> secret, UserList.Hashing hashing) {
    this.feed = feed;
    this.file = file;
    this.password = secret.map(Bytes::utf8).filter(it -> !Secrets.isGenerated(it));
    this.hashing = hashing;
  }

  /** Publishes no digest while one is missing, since the other would cause a false warning. */
  synchronized void publish() {
    String exact = file.get().digest();
    Resalted known = last;
    if (password.isEmpty()) {
      feed.fileChanged(new Digests(exact, ""));
    } else {
      feed.fileChanged(known.exact.equals(exact) ? new Digests(exact, known.digest) : Digests.NONE);
    }
  }

  /** Takes a second after a change of the file or the salt, so call it off the event loops. */
  void resalt() {
    String salt = feed.catalogId();
    if (password.isEmpty() || salt.isEmpty()) {
      return;
    }
    UserList users = file.get();
    String exact = users.digest();
    if (!last.exact.equals(exact) || !last.salt.equals(salt)) {
      last = new Resalted(exact, salt, digestWith(users, password.get(), Bytes.utf8(salt)));
      publish();
    }
  }

  private String digestWith(UserList users, Bytes given, Bytes salt) {
    return users
        .withPassword(FirstAdmin.NAME, given, hashing)
        .map(own -> {
          Bytes hash = hashing.hash(given, salt, Secrets.ROUNDS);
          StoredSecret common = new StoredSecret.Password(Secrets.ROUNDS, salt, hash);
          return users.digest(secret -> secret.equals(own.secret()) ? common : secret);
        })
        .orElse("");
  }
}
