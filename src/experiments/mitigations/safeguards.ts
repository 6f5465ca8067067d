/** Mitigations that follow from the kinds of faults in a scenario. They need no load and no diagnosis. */
import { formatDuration, formatTime } from "../../base/index.ts";
import {
  formatFlowYaml,
  formatPath,
  isSystem,
  linksOf,
  plannedFaults,
  Topology,
  type Scenario,
} from "../../scenario/index.ts";
import type { Mitigation } from "./mitigation.ts";

const MIN_PING_INTERVAL_US = 1_000_000;
const RECONNECT_US = 1_000_000;
const DISK_TIMEOUT_US = 1_000_000;
/** The faults that drop messages without closing their connections. */
const SILENCING = ["cut", "partition", "isolate", "packet-loss"];
const MEMBERSHIP_COMMANDS = ["add-voter", "add-learner", "promote-learner", "remove-member", "set-voters"];

type Delays = Partial<Record<"connectTimeout" | "connectBackoff", number>>;

/** @param timeoutUs - The timeout of the requests that the mitigations protect. */
export function safeguardsOf(scenario: Scenario, timeoutUs = 0): Mitigation[] {
  const topology = new Topology(scenario);
  return [
    ...connectionSafeguards(topology, Math.max(MIN_PING_INTERVAL_US, timeoutUs)),
    ...poolerSafeguards(topology),
    strictReconfiguration(topology),
    diskTimeout(topology),
  ].filter(({ set }) => set.length > 0);
}

/** A half-open connection outlives its requests. Each of these replaces it before the connection's own `timeout`. */
function connectionSafeguards(topology: Topology, intervalUs: number): Mitigation[] {
  const kinds = topology.scenario.document.nemesis?.kinds ?? [];
  const canSilence = SILENCING.some(
    (kind) => topology.faults.some((fault) => kind in fault) || kinds.some((one) => one.startsWith(kind)),
  );
  const links = linksOf(topology).flatMap(([path, { connections }]) =>
    canSilence && connections !== undefined ? { path, ...connections } : [],
  );
  const setOn = (some: typeof links, key: string, value: string): Mitigation["set"] =>
    some.map(({ path }) => [formatPath([...path, "connections", key]), value]);
  const [interval, maxAgeUs] = [formatDuration(intervalUs), midlifeAgeUs(topology, 5 * intervalUs)];
  return [
    {
      name: "Keepalive",
      change: `Ping interval and timeout of ${formatTime(intervalUs)} on connections`,
      set: setOn(
        links.filter(
          ({ keepalive }) =>
            keepalive === undefined || keepalive.interval + keepalive.timeout > 2 * intervalUs,
        ),
        "keepalive",
        formatFlowYaml({ interval, timeout: interval }),
      ),
    },
    {
      name: "Close on timeout",
      change: "A request timeout closes its connection",
      set: setOn(
        links.filter(({ closeOnTimeout }) => closeOnTimeout !== true),
        "closeOnTimeout",
        "true",
      ),
    },
    {
      name: "Maximum connection age",
      change: `Connections replaced after ${formatTime(maxAgeUs)}`,
      set: setOn(
        links.filter(({ maxAge = Infinity }) => maxAge > maxAgeUs),
        "maxAge",
        formatDuration(maxAgeUs),
      ),
    },
  ];
}

/**
 * Returns a maximum age near `targetUs` at which the first silencing fault finds a connection in the middle of its life.
 * With a round age, the connection would expire together with a fault at a round time, and seem to prevent the outage.
 */
function midlifeAgeUs({ scenario }: Topology, targetUs: number): number {
  const faultUs = plannedFaults(scenario, scenario.seed).reduce((us, { entry, disabled, atUs }) => {
    const fault = scenario.document.faults[entry ?? -1] ?? {};
    return !disabled && SILENCING.some((kind) => kind in fault) ? Math.min(us, atUs) : us;
  }, Infinity);
  if (faultUs < targetUs / 2 || faultUs === Infinity) return targetUs;
  return 1_000 * Math.round(faultUs / (Math.floor(faultUs / targetUs) + 0.5) / 1_000);
}

/** A pooler opens no connection while an attempt awaits its reply, or during the backoff after a failed one. */
function poolerSafeguards(topology: Topology): Mitigation[] {
  const canFail = topology.faults.some((fault) =>
    [...SILENCING, "crash", "pause", "admin"].some((kind) => kind in fault),
  );
  const poolers = topology.systems.filter(({ program }) => canFail && program.display.kind === "pooler");
  const shorten = (key: keyof Delays, name: string): Mitigation => ({
    name,
    change: `${key} of ${formatTime(RECONNECT_US)}`,
    set: poolers
      .filter(({ settings }) => {
        const options = settings.options as Delays & { readonly preset?: Delays };
        const us = options[key] ?? options.preset?.[key];
        // Of the two defaults, only the timeout is long.
        return us === undefined ? key === "connectTimeout" : us > RECONNECT_US;
      })
      .map(({ optionsAt }) => [formatPath([...optionsAt, key]), formatDuration(RECONNECT_US)]),
  });
  return [
    shorten("connectTimeout", "Shorter connect timeout"),
    shorten("connectBackoff", "Shorter connect backoff"),
  ];
}

function strictReconfiguration(topology: Topology): Mitigation {
  const changed = topology.faults.flatMap((fault) =>
    "admin" in fault && MEMBERSHIP_COMMANDS.includes(fault.command) ? topology.ownersOf(fault.admin) : [],
  );
  const lenient = Array.from(new Set(changed))
    .filter(isSystem)
    .filter(
      ({ settings }) => (settings.options as { strictReconfigCheck?: boolean }).strictReconfigCheck === false,
    );
  return {
    name: "Strict reconfiguration check",
    change: "strictReconfigCheck rejects membership changes that put the quorum at risk",
    set: lenient.map(({ optionsAt }) => [formatPath([...optionsAt, "strictReconfigCheck"]), "true"]),
  };
}

/** A Raft leader whose disk stalls keeps its role, because its heartbeats need no disk. */
function diskTimeout(topology: Topology): Mitigation {
  const stalled = topology.faults.flatMap((fault) =>
    "disk-stall" in fault ? topology.ownersOf(fault["disk-stall"]) : [],
  );
  const exposed = Array.from(new Set(stalled))
    .filter(isSystem)
    .filter(({ settings }) => {
      const { leaderSync, diskTimeoutUs } = settings.options as {
        leaderSync?: string;
        diskTimeoutUs?: number;
      };
      return leaderSync === "before-send" && diskTimeoutUs === undefined;
    });
  return {
    name: "Disk timeout",
    change: `The leader steps down after an fsync of ${formatTime(DISK_TIMEOUT_US)}`,
    set: exposed.map(({ optionsAt }) => [
      formatPath([...optionsAt, "diskTimeout"]),
      formatDuration(DISK_TIMEOUT_US),
    ]),
  };
}
