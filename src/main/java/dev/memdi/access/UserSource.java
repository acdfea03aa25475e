package dev.memdi.access;

import dev.memdi.api.TextFile;
import dev.memdi.config.AccessSettings;
import dev.memdi.config.InvalidConfigException;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the list of users up to date with the file. It compares the content, since the time of the
 * last change is unreliable where a link is replaced, as in Kubernetes.
 */
final class UserSource {
  private static final Logger LOG = LoggerFactory.getLogger(UserSource.class);

  private final AccessSettings settings;
  private volatile UserList current;
  private Content content;

  /** The text of the file, or why it can't be read. */
  private record Content(String text, Optional<String> problem) {}

  private UserSource(AccessSettings settings, Content content, UserList current) {
    this.settings = settings;
    this.content = content;
    this.current = current;
  }

  /** Throws an {@link InvalidConfigException} if the file has problems. */
  static UserSource open(AccessSettings settings) {
    Content content = content(settings);
    try {
      UserList users = parse(settings, content);
      if (users.isEmpty() && opensEverything(settings)) {
        throw new InvalidConfigException(
            List.of(
                "memdi.access.file = %s: the file has no users, so everyone could do everything;"
                        .formatted(settings.file())
                    + " add one with: memdi user add admin --role admin --file "
                    + settings.file()));
      }
      return new UserSource(settings, content, users);
    } catch (UserFileException e) {
      throw new InvalidConfigException(e.problems());
    }
  }

  /**
   * Whether a file without users would let everyone in. An operator with such a file does not want
   * that.
   */
  private static boolean opensEverything(AccessSettings settings) {
    return !settings.file().isEmpty() && settings.anonymous().isEmpty();
  }

  UserList current() {
    return current;
  }

  private static Content content(AccessSettings settings) {
    String file = settings.file();
    if (file.isEmpty()) {
      return new Content("", Optional.empty());
    }
    try {
      return new Content(TextFile.read(Path.of(file)), Optional.empty());
    } catch (TextFile.NotUtf8Exception e) {
      return new Content("", Optional.of("memdi.access.file = " + e.getMessage()));
    } catch (NoSuchFileException e) {
      return unreadable(
          file,
          "there is no such file; create it with: memdi user add NAME --role admin --file " + file);
    } catch (IOException | InvalidPathException e) {
      return unreadable(file, "can't be read: " + e);
    }
  }

  private static Content unreadable(String file, String why) {
    return new Content("", Optional.of("memdi.access.file = " + file + ": " + why));
  }

  private static UserList parse(AccessSettings settings, Content content) throws UserFileException {
    if (content.problem().isPresent()) {
      throw new UserFileException(List.of(content.problem().get()));
    }
    return UserFile.read(content.text(), settings.file(), settings.anonymous());
  }

  /** Reads the file again if it has changed. Returns whether there are other users now. */
  synchronized boolean reloadIfChanged() {
    if (!settings.file().isEmpty()) {
      Content now = content(settings);
      if (!now.equals(content)) {
        return use(now).isEmpty();
      }
    }
    return false;
  }

  /** Reads the file again. Returns what is wrong with it. */
  synchronized Optional<String> reload() {
    return settings.file().isEmpty()
        ? Optional.of("this node has no file of users (memdi.access.file)")
        : use(content(settings));
  }

  private Optional<String> use(Content now) {
    content = now;
    UserList users;
    try {
      users = parse(settings, now);
    } catch (UserFileException e) {
      return keep(String.join("\n  ", e.problems()));
    }
    if (users.isEmpty() && !current.isEmpty()) { // an editor may have emptied the file for a moment
      return keep(
          settings.file() + ": there are no users any more, so everyone could do everything");
    }
    current = users;
    LOG.info("the users in {} have changed", settings.file());
    return Optional.empty();
  }

  private static Optional<String> keep(String problems) {
    LOG.warn("the users stay as they were:\n  {}", problems);
    return Optional.of(problems);
  }
}
