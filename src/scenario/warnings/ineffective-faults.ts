import { formatDuration } from "../../base/index.ts";
import { NEVER_APPLIES } from "../../runtime/index.ts";
import { earliestUs } from "../compile/fault-plan.ts";
import type { FaultEntry, NemesisKind } from "../schema/fault-schema.ts";
import { canInjectFault } from "../compile/nemesis.ts";
import { hasPath } from "../parse/source-location.ts";
import { describeReason } from "./ineffective-settings.ts";
import { isSystem, settingsOf, type Owner, type Topology } from "./topology.ts";

/**
 * Warns about faults that cannot affect any run. A fault that merely has no effect in one particular run is reported by
 * that run instead (see `skippedFaults`).
 */
export function ineffectiveFaults(topology: Topology): string[] {
  const planned = topology.scenario.document.faults.flatMap((fault, index) => {
    const reason = !fault.disabled && (whyNeutral(fault) || whyInapplicable(fault, topology));
    return reason === false ? [] : [`\`faults[${index}]\` ${describeReason(reason)}`];
  });
  return [...planned, ...nemesisWarnings(topology)];
}

function whyNeutral(fault: FaultEntry): string | false {
  if ("probability" in fault && fault.probability === 0) return "its `probability` is 0";
  if ("clock-step" in fault && fault.by === 0) return "it steps the clock by 0";
  // For a `load` fault, word the warning as "never applies" instead of "has no effect". Even with a duration of 0, the
  // fault changes the random arrival times, and therefore the run.
  const reason = `${"load" in fault ? NEVER_APPLIES : ""}its duration is 0`;
  return "for" in fault && fault.for === 0 && !("crash" in fault) && reason;
}

function whyInapplicable(fault: FaultEntry, topology: Topology): string | false {
  const all = (selector: readonly string[], why: (owner: Owner) => string | false): string | false => {
    const reasons = topology.ownersOf(selector).map(why);
    return !reasons.includes(false) && (reasons[0] ?? false);
  };
  const noDisk = (owner: Owner): string | false => isSystem(owner) && topology.whyNoDisk(owner);
  const whyNoTraffic = (from: readonly string[], to: readonly string[]): string | false =>
    !topology.canCommunicate(topology.ownersOf(from), topology.ownersOf(to)) &&
    "these nodes never communicate";
  if ("disk-stall" in fault) return all(fault["disk-stall"], noDisk);
  if ("disk-lose-writes" in fault) return all(fault["disk-lose-writes"], noDisk);
  if ("disk-slow" in fault) return all(fault["disk-slow"], noDisk);
  if ("clock-step" in fault) {
    // A scenario may step the clock of a program that never reads it, on purpose, to show that the fault is skipped.
    // Such a scenario has a claim about the `skipped-faults` metric. In that case, do not warn that the clock is never
    // read.
    const isClaimed = topology.scenario.claims.some(({ expect }) => expect.includes("skipped-faults"));
    return all(fault["clock-step"], (owner) => (isClaimed ? whyNoClock(owner) : whyNoStep(owner, topology)));
  }
  if ("clock-drift" in fault) return all(fault["clock-drift"], whyNoClock);
  if ("slow-node" in fault)
    return fault.add === 0 && all(fault["slow-node"], (owner) => whyNoWork(owner, topology));
  if ("load" in fault)
    return all(fault.load, (owner) => whyNoLoad(owner, fault, topology)) || whySameLoad(fault, topology);
  if ("isolate" in fault)
    return (
      whyNoTraffic(fault.isolate, ["all"]) &&
      "`isolate` cuts only links between replicas, and these carry no messages"
    );
  if ("partition" in fault) {
    const { partition: groups } = fault;
    if (typeof groups === "string") return whyNoTraffic(["all"], ["all"]);
    return (
      groups.every((group, index) => whyNoTraffic(group, groups.toSpliced(index, 1).flat())) &&
      "these nodes never communicate"
    );
  }
  const link = Object.values(fault).find(
    (value): value is { from: string[]; to: string[] } => typeof value === "object" && "from" in value,
  );
  if (link === undefined) return false;
  const reason = whyNoTraffic(link.from, link.to);
  return reason !== false && [...link.from, ...link.to].includes("all")
    ? `${reason}; in a fault, \`all\` does not include clients`
    : reason;
}

function whyNoClock(owner: Owner): string | false {
  return (
    (!isSystem(owner) || owner.program.timing?.ignoresWallClock === true) &&
    "these nodes use only a monotonic clock"
  );
}

/**
 * Explains why a clock step cannot affect these nodes, or returns false if it can. Timers follow the rate of a clock
 * but not its steps, so a step matters only to a program that reads the clock.
 */
function whyNoStep(owner: Owner, topology: Topology): string | false {
  if (!isSystem(owner) || owner.program.timing?.ignoresWallClock === true) return whyNoClock(owner);
  const { program } = owner;
  const isUnread = topology
    .optionsOf(owner)
    .every((options) => program.timing?.readsWallClock?.(options) === false);
  return isUnread && `as configured, the program "${program.name}" does not read its wall clock`;
}

function whyNoWork(owner: Owner, topology: Topology): string | false {
  const system = isSystem(owner) ? owner : topology.systemNamed(owner.calls);
  const hasWork = isSystem(owner) && owner.program.timing?.workTimers !== undefined;
  const addsCost = topology.faults.some((fault) => "slow-node" in fault && fault.add > 0);
  return (
    !hasWork &&
    !addsCost &&
    system.settings.cpuPerEvent === 0 &&
    "`factor` multiplies a `cpuPerEvent` of 0; use `add`"
  );
}

function whyNoLoad(
  owner: Owner,
  fault: Extract<FaultEntry, { load: unknown }>,
  topology: Topology,
): string | false {
  if (isSystem(owner)) return false;
  const { rate = 0, from, until = Infinity } = settingsOf(owner);
  if (rate === 0)
    return "it requires clients with a `rate` above 0, or with a rate curve such as `[[0s, 0/s]]`";
  if (earliestUs(fault.at) >= until) return `these clients stop at ${formatDuration(until)}`;
  const { at, every, for: forUs = Infinity } = fault;
  const firstUs = at.kind === "constant" ? earliestUs(at) : at.kind === "uniform" ? at.highUs : Infinity;
  const lastUs = every === undefined ? firstUs : (fault.until ?? Infinity);
  // A `load` fault that ends before the clients start normally never applies. But it can set the starting rate for the
  // ramp of a second `load` fault, and that ramp may continue after the clients start. So skip the warning if any other
  // `load` fault has a ramp.
  const startsRamp = topology.faults.some((other) => other !== fault && "load" in other && other.ramp > 0);
  return (
    lastUs + forUs <= from &&
    !startsRamp &&
    `${NEVER_APPLIES}it ends before these clients start at ${formatDuration(from)}`
  );
}

/**
 * Detects a `load` fault that sets the rate that the clients already have. Such a fault still changes the random
 * arrival times, so it may change the run.
 */
function whySameLoad(fault: Extract<FaultEntry, { load: unknown }>, topology: Topology): string | false {
  const [group, ...others] = topology.ownersOf(fault.load).filter((owner) => !isSystem(owner));
  if (group === undefined || isSystem(group) || others.length > 0) return false;
  const isWholeGroup =
    fault.load.includes(group.name ?? "") || group.clients.every((name) => fault.load.includes(name));
  const isOnlyLoad = !topology.faults.some(
    (other) => other !== fault && "load" in other && topology.ownersOf(other.load).includes(group),
  );
  return (
    isWholeGroup &&
    isOnlyLoad &&
    settingsOf(group).rate === fault.to &&
    `${NEVER_APPLIES}these clients already have this \`rate\``
  );
}

function nemesisWarnings(topology: Topology): string[] {
  const { document, untilUs, written } = topology.scenario;
  const { nemesis } = document;
  if (nemesis === undefined) return [];
  if (!canInjectFault(nemesis, untilUs))
    return [
      "`nemesis` has no effect: its first fault, at `from` plus `every`, must come before `until`. By default, the last 5s of the run are a `quietPeriod` without faults.",
    ];
  // Warn only about fault kinds that the user listed. The default list includes crashes, which affect any scenario, so
  // a nemesis with that list always has an effect.
  if (!hasPath(written, ["nemesis", "kinds"])) return [];
  return nemesis.kinds.flatMap((kind, index) => {
    const reason = whyNeverApplies(kind, topology);
    return reason === false ? [] : [`\`nemesis.kinds[${index}]\` (${kind}) has no effect: ${reason}.`];
  });
}

function whyNeverApplies(kind: NemesisKind, topology: Topology): string | false {
  const { systems, scenario } = topology;
  if (/^(crash|pause|slow-node)/.test(kind)) return false;
  if (kind === "disk-stall")
    return systems.every((system) => topology.whyNoDisk(system)) && "no system uses a disk";
  if (kind.startsWith("clock") && systems.every(whyNoClock)) return "services use only a monotonic clock";
  if (kind.startsWith("clock"))
    return (
      kind === "clock-step" &&
      systems.every((system) => whyNoStep(system, topology)) &&
      "no program reads its wall clock"
    );
  if (!topology.canCommunicate(systems, systems))
    return "it affects only links between replicas, and these carry no messages";
  const minReplicas = kind === "majority-ring" ? 4 : kind === "bridge" ? 3 : 0;
  if (scenario.replicas.length < minReplicas) return `it requires at least ${minReplicas} replicas`;
  return (
    kind === "duplicate" &&
    scenario.document.network.connections !== undefined &&
    "connections discard duplicates"
  );
}
