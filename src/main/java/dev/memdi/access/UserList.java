package dev.memdi.access;

import dev.memdi.api.Bytes;
import dev.memdi.config.UserFeed;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** The users of a node at one time: those of its file, and perhaps those of the cluster. */
final class UserList {
  /** How the cluster has stored a user. */
  record Ruled(UserFeed.Stored stored, UserRules rules) {}

  /**
   * A user with everything that it may authenticate with.
   *
   * @param ruled empty for a user of the file
   */
  record Account(User user, List<StoredSecret> secrets, Optional<Ruled> ruled) {
    Account {
      secrets = List.copyOf(secrets);
    }

    boolean isEnabled() {
      return ruled.map(it -> it.rules().isEnabled()).orElse(true);
    }

    /** Empty for a user of the file. */
    Optional<String> id() {
      return ruled.map(it -> it.stored().id());
    }

    /** The number of rounds to check a password of this user. */
    private int rounds() {
      return secrets.stream()
          .mapToInt(secret -> secret instanceof StoredSecret.Password one ? one.rounds() : 0)
          .sum();
    }
  }

  /** A user and the stored secret that fits. */
  record Match(Account account, StoredSecret secret) {}

  private final TreeMap<String, Account> accounts = new TreeMap<>();
  private final Map<Bytes, Match> generated = new HashMap<>();
  private final User anonymous;
  private final int maxRounds;
  private final KnownPasswords passwords = new KnownPasswords();

  /** If two users have the same secret, it alone authenticates the first. */
  UserList(List<Account> all, User anonymous) {
    for (Account account : all) {
      accounts.put(account.user().name(), account);
      for (StoredSecret secret : account.secrets()) {
        if (secret instanceof StoredSecret.Generated(Bytes hash)) {
          generated.putIfAbsent(hash, new Match(account, secret));
        }
      }
    }
    this.anonymous = anonymous;
    this.maxRounds = all.stream().mapToInt(Account::rounds).max().orElse(0);
  }

  boolean isEmpty() {
    return accounts.isEmpty();
  }

  User anonymous() {
    return anonymous;
  }

  List<User> users() {
    return accounts.values().stream().map(Account::user).toList();
  }

  List<Account> accounts() {
    return List.copyOf(accounts.values());
  }

  Optional<Account> account(String name) {
    return Optional.ofNullable(accounts.get(name));
  }

  /**
   * Takes over the passwords that an earlier list knows and that are still valid. Otherwise all
   * clients would wait for each other after every change of the file.
   */
  void takeOver(UserList earlier) {
    earlier.passwords.forEachVerified((code, match) ->
        account(match.account().user().name())
            .filter(account -> account.secrets().contains(match.secret()))
            .ifPresent(account -> passwords.add(code, new Match(account, match.secret()))));
  }

  KnownPasswords passwords() {
    return passwords;
  }

  boolean hasPasswords() {
    return maxRounds > 0;
  }

  /** The user with this generated secret. */
  Optional<Match> withGenerated(Bytes secret) {
    Bytes hash = Secrets.sha256(secret);
    return Optional.ofNullable(generated.get(hash))
        .filter(match ->
            match.secret() instanceof StoredSecret.Generated(Bytes stored)
                && StoredSecret.areEqual(stored, hash));
  }

  /** The cluster's user with this name, if it has the secret as Redis stores it, or needs none. */
  Optional<Match> withRedisPassword(String name, Bytes secret) {
    return withStored(name, new StoredSecret.Generated(Secrets.sha256(secret)))
        .filter(match -> match.account().ruled().isPresent());
  }

  /** The user with this name, if it has a secret with this hash, or needs none. */
  Optional<Match> withStored(String name, StoredSecret secret) {
    return account(name)
        .filter(account ->
            account.secrets().contains(secret)
                || account.ruled().filter(it -> it.rules().isOpen()).isPresent())
        .map(account -> new Match(account, secret));
  }

  /** Equal for lists with the same users, permissions and secrets; empty if there are no users. */
  String digest() {
    return digest(UnaryOperator.identity());
  }

  /** The digest of this list after a replacement of its secrets. */
  String digest(UnaryOperator<StoredSecret> replace) {
    StringBuilder all = new StringBuilder();
    for (Account account : accounts.values()) {
      all.append(account.user().name())
          .append(account.user().grants().list().stream().map(Grant::toString).sorted().toList())
          .append(
              account.secrets().stream().map(replace).map(StoredSecret::text).sorted().toList());
    }
    byte[] hash = Secrets.sha256(Bytes.utf8(all.toString())).array();
    return isEmpty() ? "" : HexFormat.of().formatHex(hash, 0, Integer.BYTES);
  }

  /** Computes the hash of a password, which takes a time in proportion to the rounds. */
  interface Hashing {
    Bytes hash(Bytes password, Bytes salt, int rounds);
  }

  /**
   * Checks a password. A wrong one takes as long for every name, whether or not there is such a
   * user and whatever its secrets are.
   */
  Optional<Match> withPassword(String name, Bytes password, Hashing hashing) {
    Optional<Account> account = account(name);
    for (StoredSecret secret : account.map(Account::secrets).orElse(List.of())) {
      if (secret instanceof StoredSecret.Password(int rounds, Bytes salt, Bytes hash)
          && StoredSecret.areEqual(hashing.hash(password, salt, rounds), hash)) {
        return Optional.of(new Match(account.orElseThrow(), secret));
      }
    }
    int rest = maxRounds - account.map(Account::rounds).orElse(0);
    if (rest > 0) {
      var _ = hashing.hash(password, Bytes.utf8("no such user"), rest);
    }
    return Optional.empty();
  }
}
