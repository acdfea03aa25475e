package dev.memdi.edge.resp.command.server;

import static dev.memdi.edge.resp.command.CommandRow.server;
import static dev.memdi.edge.resp.plan.Errors.refuseIf;

import dev.memdi.api.Bytes;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.Redirects;
import dev.memdi.edge.resp.client.Tracker;
import dev.memdi.edge.resp.client.Tracker.Option;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The subcommands of {@code CLIENT} for client-side caches. */
public final class TrackingCommands {
  private static final String NO_TARGET = "The client ID you want redirect to does not exist";
  private static final String SWITCH =
      "You can't switch %s before disabling tracking for this client, and then re-enabling it with"
          + " a different mode.";

  private TrackingCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        server("client|tracking", -3, TrackingCommands::tracking).noScript().noMulti(),
        server("client|caching", 3, TrackingCommands::caching).noScript(),
        server("client|getredir", 2, call -> Plan.now(Reply.integer(redirect(call.client()))))
            .noScript(),
        server("client|trackinginfo", 2, call -> info(call.client())).noScript());
  }

  private static Plan tracking(Call call) {
    Set<Option> options = EnumSet.noneOf(Option.class);
    List<Bytes> prefixes = new ArrayList<>();
    long redirect = 0;
    for (int at = 3; at < call.size(); at++) {
      String word = call.option(at);
      if (word.equals("REDIRECT") && ++at < call.size()) {
        refuseIf(redirect != 0, "A client can only redirect to a single other client");
        redirect = call.integer(at);
        refuseIf(redirect == 0, NO_TARGET);
      } else if (word.equals("PREFIX") && ++at < call.size()) {
        prefixes.add(call.argument(at));
      } else {
        refuseIf(!word.matches("BCAST|OPTIN|OPTOUT|NOLOOP"), "syntax error");
        options.add(Option.valueOf(word));
      }
    }
    long id = redirect;
    return id == 0
        ? turn(call, options, prefixes, Optional.empty())
        : Plan.<Optional<Redirects.Target>>after(
            whenDone -> call.backend().clients().redirects().find(call.client(), id, whenDone),
            target -> {
              refuseIf(target.isEmpty(), NO_TARGET);
              return turn(call, options, prefixes, target);
            });
  }

  private static Plan turn(
      Call call, Set<Option> options, List<Bytes> prefixes, Optional<Redirects.Target> target) {
    Client client = call.client();
    if (!call.in().either(2, "ON", "OFF")) {
      return Plan.ok(() -> call.backend().tracking().close(client));
    }
    checkOptions(call, options, prefixes);
    return new Plan.Later(whenDone -> {
      if (!call.backend().clients().isOpen(client)) { // nothing would end its tracking
        whenDone.accept(Reply.OK);
        return;
      }
      Tracker known = client.tracker();
      var _ =
          (known != null ? known : call.backend().tracking().open(client, call.backend().clients()))
              .configure(options, target, prefixes)
              .thenRun(() -> whenDone.accept(Reply.OK));
    });
  }

  private static void checkOptions(Call call, Set<Option> options, List<Bytes> prefixes) {
    call.requireLeaders();
    Tracker old = call.client().tracker();
    boolean broadcast = options.contains(Option.BCAST);
    boolean in = options.contains(Option.OPTIN);
    boolean out = options.contains(Option.OPTOUT);
    refuseIf(!broadcast && !prefixes.isEmpty(), "PREFIX option requires BCAST mode to be enabled");
    refuseIf(
        old != null && old.has(Option.BCAST) != broadcast, SWITCH.formatted("BCAST mode on/off"));
    refuseIf(broadcast && (in || out), "OPTIN and OPTOUT are not compatible with BCAST");
    refuseIf(in && out, "You can't specify both OPTIN mode and OPTOUT mode");
    refuseIf(
        old != null && ((in && old.has(Option.OPTOUT)) || (out && old.has(Option.OPTIN))),
        SWITCH.formatted("OPTIN/OPTOUT mode"));
    NavigableSet<Bytes> existing = old == null ? new TreeSet<>() : old.prefixes();
    NavigableSet<Bytes> later = new TreeSet<>();
    for (Bytes prefix : prefixes.reversed()) {
      checkOverlap(prefix, existing, "an existing");
      checkOverlap(prefix, later, "another provided");
      later.add(prefix);
    }
  }

  /** The others do not overlap, except for the empty one. So only it and the neighbours matter. */
  private static void checkOverlap(Bytes prefix, NavigableSet<Bytes> others, String kind) {
    for (Bytes other :
        Arrays.asList(others.floor(Bytes.EMPTY), others.floor(prefix), others.ceiling(prefix))) {
      if (other != null && (prefix.startsWith(other) || other.startsWith(prefix))) {
        throw new CommandException(
            "ERR Prefix '%s' overlaps with %s prefix '%s'. Prefixes for a single client must not overlap."
                .formatted(prefix.utf8(), kind, other.utf8()));
      }
    }
  }

  /**
   * Takes effect while it is planned, as the next command of the batch is planned before it runs.
   */
  private static Plan caching(Call call) {
    Tracker tracker = call.client().tracker();
    if (tracker == null) {
      throw new CommandException(
          "ERR CLIENT CACHING can be called only when the client is in tracking mode with OPTIN or"
              + " OPTOUT mode enabled");
    }
    Option mode = call.in().either(2, "YES", "NO") ? Option.OPTIN : Option.OPTOUT;
    refuseIf(
        !tracker.has(mode),
        "CLIENT CACHING %s is only valid when tracking is enabled in %s mode."
            .formatted(call.option(2), mode));
    tracker.setCaching();
    return Plan.now(Reply.OK);
  }

  static long redirect(Client client) {
    Tracker tracker = client.tracker();
    return tracker == null ? -1 : tracker.redirect();
  }

  private static Plan info(Client client) {
    Tracker tracker = client.tracker();
    List<Reply> flags = new ArrayList<>(List.of(Reply.bulk(tracker == null ? "off" : "on")));
    List<Reply> prefixes = new ArrayList<>();
    if (tracker != null) {
      for (Option option : Option.values()) {
        if (tracker.has(option)) {
          flags.add(Reply.bulk(option.name().toLowerCase(Locale.ROOT)));
          if (tracker.isCaching() && (option == Option.OPTIN || option == Option.OPTOUT)) {
            flags.add(Reply.bulk(option == Option.OPTIN ? "caching-yes" : "caching-no"));
          }
        }
      }
      flags.addAll(tracker.isBroken() ? List.of(Reply.bulk("broken_redirect")) : List.of());
      tracker.prefixes().forEach(prefix -> prefixes.add(Reply.bulk(prefix)));
    }
    Map<String, Reply> info = new LinkedHashMap<>();
    info.put("flags", Reply.set(flags));
    info.put("redirect", Reply.integer(redirect(client)));
    info.put("prefixes", Reply.array(prefixes));
    return Plan.now(Reply.map(info));
  }

  /** The letters for {@code CLIENT LIST}. */
  static String flags(Client client) {
    Tracker tracker = client.tracker();
    return tracker == null
        ? ""
        : "t" + (tracker.isBroken() ? "R" : "") + (tracker.has(Option.BCAST) ? "B" : "");
  }
}
