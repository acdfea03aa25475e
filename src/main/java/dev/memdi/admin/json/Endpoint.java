package dev.memdi.admin.json;

/**
 * The method, path and response of an admin route. A node serves these constants, and the command
 * line calls them.
 *
 * @param path may have one variable in braces
 * @param response {@code Void} if the response is no record of this package
 */
public record Endpoint<T>(String method, String path, Class<T> response) {
  public static final Endpoint<StatusJson.Node> STATUS = get("/status", StatusJson.Node.class);
  public static final Endpoint<StatusJson.Cluster> CLUSTER =
      get("/cluster", StatusJson.Cluster.class);
  public static final Endpoint<HealthJson> HEALTH = get("/cluster/health", HealthJson.class);
  public static final Endpoint<StatusJson.Losses> LOSSES =
      get("/cluster/losses", StatusJson.Losses.class);
  public static final Endpoint<OperationsJson> OPERATIONS =
      get("/cluster/operations", OperationsJson.class);
  public static final Endpoint<PlacementJson> PLACEMENT =
      get("/cluster/placement", PlacementJson.class);
  public static final Endpoint<StatusJson.Shard> SHARD_OF_KEY =
      get("/cluster/shards", StatusJson.Shard.class);
  public static final Endpoint<MovesJson> MOVES = get("/cluster/moves", MovesJson.class);
  public static final Endpoint<LoadJson> LOAD = get("/cluster/load", LoadJson.class);
  public static final Endpoint<AccountsJson> MEMORY = get("/cluster/memory", AccountsJson.class);
  public static final Endpoint<HistoryJson> HISTORY = get("/cluster/history", HistoryJson.class);
  public static final Endpoint<CatalogJson> CATALOG = get("/cluster/catalog", CatalogJson.class);
  public static final Endpoint<KeyspacesJson> KEYSPACES =
      get("/cluster/keyspaces", KeyspacesJson.class);
  public static final Endpoint<ReshardingsJson> RESHARDINGS =
      get("/cluster/reshardings", ReshardingsJson.class);
  public static final Endpoint<VerdictJson> PLAN_RESHARDING =
      get("/cluster/keyspaces/{name}/resharding/plan", VerdictJson.class);
  public static final Endpoint<SettingsJson> SETTINGS =
      get("/cluster/settings", SettingsJson.class);
  public static final Endpoint<SetupJson> SETUP = get("/cluster/setup", SetupJson.class);
  public static final Endpoint<ErasureJson> ERASURE = get("/cluster/erasure", ErasureJson.class);
  public static final Endpoint<UsersJson> USERS = get("/cluster/users", UsersJson.class);
  public static final Endpoint<AccessJson> ACCESS = get("/access/me", AccessJson.class);
  public static final Endpoint<ImportLimitsJson> IMPORT_LIMITS =
      get("/import", ImportLimitsJson.class);

  public static final Endpoint<VerdictJson> TRANSFER_LEADERSHIP =
      command("POST", "/cluster/shards/{n}/leader");
  public static final Endpoint<VerdictJson> CHANGE_PRIMARY = command("POST", "/cluster/primary");
  public static final Endpoint<VerdictJson> ERASE = command("POST", "/cluster/erasure");
  public static final Endpoint<VerdictJson> MOVE_REPLICA = command("POST", "/cluster/moves");
  public static final Endpoint<VerdictJson> CANCEL_MOVE = command("DELETE", "/cluster/moves/{n}");
  public static final Endpoint<VerdictJson> REMOVE_NODE =
      command("DELETE", "/cluster/nodes/{name}");
  public static final Endpoint<VerdictJson> STOP_NODE =
      command("POST", "/cluster/nodes/{name}/stop");
  public static final Endpoint<VerdictJson> DRAIN_NODE =
      command("POST", "/cluster/nodes/{name}/drain");
  public static final Endpoint<VerdictJson> CANCEL_DRAIN =
      command("DELETE", "/cluster/nodes/{name}/drain");
  public static final Endpoint<VerdictJson> REBUILD_CATALOG =
      command("POST", "/cluster/catalog/rebuild");
  public static final Endpoint<VerdictJson> CREATE_KEYSPACE =
      command("PUT", "/cluster/keyspaces/{name}");
  public static final Endpoint<VerdictJson> DROP_KEYSPACE =
      command("DELETE", "/cluster/keyspaces/{name}");
  public static final Endpoint<VerdictJson> CHANGE_ENGINE =
      command("PUT", "/cluster/keyspaces/{name}/engine");
  public static final Endpoint<VerdictJson> SET_QUOTA =
      command("PUT", "/cluster/keyspaces/{name}/quota");
  public static final Endpoint<VerdictJson> REMOVE_QUOTA =
      command("DELETE", "/cluster/keyspaces/{name}/quota");
  public static final Endpoint<VerdictJson> FREEZE =
      command("PUT", "/cluster/keyspaces/{name}/freeze");
  public static final Endpoint<VerdictJson> THAW =
      command("DELETE", "/cluster/keyspaces/{name}/freeze");
  public static final Endpoint<VerdictJson> RESHARD =
      command("PUT", "/cluster/keyspaces/{name}/resharding");
  public static final Endpoint<VerdictJson> CANCEL_RESHARDING =
      command("DELETE", "/cluster/keyspaces/{name}/resharding");
  public static final Endpoint<VerdictJson> CHANGE_SETTING =
      command("PUT", "/cluster/settings/{key}");
  public static final Endpoint<VerdictJson> RESET_SETTING =
      command("DELETE", "/cluster/settings/{key}");
  public static final Endpoint<VerdictJson> CHANGE_USER = command("POST", "/cluster/users/{name}");
  public static final Endpoint<VerdictJson> REMOVE_USER =
      command("DELETE", "/cluster/users/{name}");

  public static final Endpoint<Void> LIVE = raw("GET", "/health/live");
  public static final Endpoint<Void> READY = raw("GET", "/health/ready");
  public static final Endpoint<Void> COPY_KEYSPACE = raw("GET", "/cluster/copy");
  public static final Endpoint<Void> COPY_SHARD = raw("GET", "/cluster/shards/{n}/copy");
  public static final Endpoint<Void> RAISE_REVISIONS = raw("POST", "/revisions");
  public static final Endpoint<Void> ARCHIVE_LOG = raw("POST", "/cluster/archive/log");
  public static final Endpoint<Void> ARCHIVE_POINT = raw("POST", "/cluster/archive/point");
  public static final Endpoint<Void> ARCHIVE_BASE = raw("POST", "/cluster/archive/base");

  private static <T> Endpoint<T> get(String path, Class<T> response) {
    return new Endpoint<>("GET", path, response);
  }

  private static Endpoint<VerdictJson> command(String method, String path) {
    return new Endpoint<>(method, path, VerdictJson.class);
  }

  private static Endpoint<Void> raw(String method, String path) {
    return new Endpoint<>(method, path, Void.class);
  }

  /** Replaces the path's variable with a number, or with a name that is already escaped. */
  public Endpoint<T> at(Object value) {
    String variable = path.substring(path.indexOf('{'), path.indexOf('}') + 1);
    return new Endpoint<>(method, path.replace(variable, value.toString()), response);
  }

  /** Appends a query to the path, as in {@code ?timeout=15s}. */
  public Endpoint<T> with(String query) {
    return new Endpoint<>(method, path + query, response);
  }
}
