package dev.memdi.catalog.entry;

import dev.memdi.api.Key;
import dev.memdi.config.UserFeed;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The users of the cluster in the catalog. The rules are in lines, and have only hashes.
 *
 * <pre>
 *   user/shop   id=1798563670000  categories=0.5  rules=on\n#5e88…\n~orders:*\n+@all
 * </pre>
 */
public final class UserEntries {
  public static final String USER = "user/";

  /** Names the release whose categories of commands the rules are meant for, if that is known. */
  private static final String CATEGORIES = "categories";

  private UserEntries() {}

  public static Key keyOf(String name) {
    return Key.utf8(USER + name);
  }

  public static CatalogEntry entry(UserFeed.Stored user) {
    CatalogEntry entry =
        CatalogEntry.EMPTY.with("id", user.id()).with("rules", String.join("\n", user.rules()));
    return user.knowsCategories() ? entry.with(CATEGORIES, "0.5") : entry;
  }

  /** The users by name. */
  public static SortedMap<String, UserFeed.Stored> all(ClusterCatalog catalog) {
    SortedMap<String, UserFeed.Stored> users = new TreeMap<>();
    catalog
        .named(USER)
        .forEach((name, entry) ->
            users.put(
                name,
                new UserFeed.Stored(
                    entry.field("id"),
                    entry.field("rules").lines().toList(),
                    !entry.field(CATEGORIES).isEmpty())));
    return users;
  }
}
