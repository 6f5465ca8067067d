/** Matches the repairs in a timeline, such as `up` and `heal`, with the faults that they end. */
import { formatDuration, formatList, parseDuration, shorten } from "../../base/index.ts";
import { reject, type Location } from "./csv.ts";
import type { Timestamp } from "./timestamps.ts";

/** A fault as a file records it. The scenario's validation checks its kind, keys and nodes. */
export interface RecordedFault {
  readonly time: Timestamp;
  readonly kind: string;
  /** The value of the fault's main key: nodes, groups of nodes, or a keyword. */
  readonly target: unknown;
  /** The other keys, such as `for`. */
  readonly options?: Readonly<Record<string, unknown>>;
  /** Where the file has the target and the event. Default: the location of the time. */
  readonly locations?: { readonly target: Location; readonly event: Location };
}

/** Relates the targets of a file to the nodes of a scenario. */
export interface Targets {
  /** Returns the scenario's names for a target: the members of a region, or else the one name. */
  readonly expand: (name: string) => string[];
  /** Returns whether an expanded name, such as a system, includes all nodes of another. A role includes only itself. */
  readonly includes: (wide: string, name: string) => boolean;
}

/** An event that ends a crash, a pause, an isolation, a slowdown or a disk stall. */
export const UP = "up";

/** The faults that stop a node, each with the fault that starts it again. */
const STARTS: ReadonlyMap<string, string> = new Map([
  ["pause", "resume"],
  ["crash", "restart"],
]);
const NODE_DEGRADATIONS = ["slow-node", "disk-slow", "disk-stall"];
const LINK_DEGRADATIONS = ["cut", "slow-link", "packet-loss"];
const PARTITIONS = ["isolate", "partition", "cut"];
/** The faults that each keyword of `heal` ends. */
const HEALED: ReadonlyMap<string, readonly string[]> = new Map([
  ["all", [...PARTITIONS, ...NODE_DEGRADATIONS, ...LINK_DEGRADATIONS]],
  ["partitions", PARTITIONS],
  ["links", ["slow-link", "packet-loss"]],
]);
/** The faults that each repair of a node ends. */
const REPAIRED: ReadonlyMap<string, readonly string[]> = new Map([
  [UP, [...STARTS.keys(), ...PARTITIONS, ...NODE_DEGRADATIONS]],
  ["restart", ["crash"]],
  ["resume", ["pause"]],
  ["heal", PARTITIONS],
]);

const namesOf = ({ target }: RecordedFault): string[] => [target].flat(2).map(String);
const lineOf = ({ time }: RecordedFault): number => time.location.line;
const isRole = (name: string): boolean => /(?:^|\.)(?:leader|follower|random)$/.test(name);

/** A fault that has started and that no row has ended. */
interface OpenFault extends RecordedFault {
  /** Its position in the result. */
  readonly index: number;
  /** The targets that are still affected. For an isolation, the side that is cut off. */
  readonly names: readonly string[];
  /** Whether it separates `names` from all other nodes. */
  readonly isIsolation: boolean;
  readonly repeats: boolean;
  readonly endUs: number;
}

function openFaultOf(fault: RecordedFault, index: number, targets: Targets): OpenFault {
  const { kind, target, time, options } = fault;
  const names = namesOf(fault);
  const isOneSide = kind === "partition" && (target as unknown[]).length === 2 && names.at(-1) === "rest";
  const span = parseDuration(String(options?.["for"]));
  const repeats = options?.["every"] !== undefined;
  return {
    ...fault,
    index,
    names: (isOneSide ? names.slice(0, -1) : names).flatMap(targets.expand),
    isIsolation: isOneSide || kind === "isolate",
    repeats,
    endUs: span.ok && !repeats ? time.us + span.value : Infinity,
  };
}

/** Follows the faults of a timeline from row to row, and builds the list of faults for the scenario. */
class FaultTracker {
  readonly faults: RecordedFault[] = [];
  readonly notes: string[] = [];
  private open: OpenFault[] = [];
  private readonly repairedRoles = new Set<string>();
  private readonly targets: Targets;

  constructor(targets: Targets) {
    this.targets = targets;
  }

  add(row: RecordedFault): void {
    if (!REPAIRED.has(row.kind)) {
      if (row.kind === "crash")
        this.forgetStops(
          ["pause"],
          namesOf(row)
            .flatMap(this.targets.expand)
            .filter((name) => !isRole(name)),
        );
      if (STARTS.has(row.kind) || HEALED.get("all")!.includes(row.kind))
        this.open.push(openFaultOf(row, this.faults.length, this.targets));
      this.faults.push(row);
      return;
    }
    this.open = this.open.filter(({ endUs }) => endUs > row.time.us);
    if (row.kind === "heal") this.heal(row);
    else this.start(row);
  }

  /** Warns of each role that has more faults than repairs. */
  finish(): void {
    for (const role of this.repairedRoles) {
      const lines = this.stopsOf(role).flatMap((one) => (one.endUs === Infinity ? String(lineOf(one)) : []));
      if (lines.length > 0)
        this.notes.push(
          `No row ends the fault of "${role}" in line ${formatList(lines)}, so that node stays down. A repair of a role ends only its latest fault: add a row, or name the nodes.`,
        );
    }
  }

  private heal(row: RecordedFault): void {
    const target = String(row.target);
    const kinds = HEALED.get(target);
    if (kinds !== undefined) {
      this.open = this.open.filter(({ kind }) => !kinds.includes(kind));
      this.faults.push(row);
      return;
    }
    const written = target.split(/\s*(?:->|\|)\s*|[\s,]+/);
    const names = written.flatMap(this.targets.expand);
    // A link or a list of groups is matched as it was written, and nodes by the nodes that they include.
    const linkKinds = target.includes("->")
      ? LINK_DEGRADATIONS
      : target.includes("|")
        ? ["partition"]
        : undefined;
    const touched = linkKinds
      ? this.open.filter((one) => linkKinds.includes(one.kind) && namesOf(one).join() === written.join())
      : this.touched(PARTITIONS, names);
    const ended = touched.filter(
      (one) => !one.repeats && (linkKinds !== undefined || this.isCovered(one, names)),
    );
    if (ended.length === 0) {
      const last = touched.at(-1);
      const problem = linkKinds
        ? `the faults of those links, but "${shorten(target)}" has none`
        : `the isolation of that target, but "${shorten(target)}" is not isolated from all other nodes`;
      reject(
        row.locations!.target,
        `"heal" with a target ends ${problem}; to end ${last === undefined ? "all link faults" : `the fault in line ${lineOf(last)}`}, leave the target empty`,
        { accepted: [...HEALED.keys()] },
      );
    }
    this.end(row, ended, touched);
  }

  /** Handles `up`, `restart` and `resume`. */
  private start(row: RecordedFault): void {
    const names = namesOf(row).flatMap(this.targets.expand);
    const kinds = REPAIRED.get(row.kind)!;
    const touched = this.touched(kinds, names);
    const degradations = touched.filter(({ kind }) => !STARTS.has(kind));
    const covered = degradations.filter((one) => !one.repeats && this.isCovered(one, names));
    // A role selects another node each time, so its repair becomes the duration of its latest fault.
    const roleStop = names.some(isRole)
      ? this.stopsOf(names.join(" ")).findLast(({ repeats }) => !repeats)
      : undefined;
    this.end(row, roleStop === undefined ? covered : [...covered, roleStop], degradations);
    if (roleStop !== undefined) {
      this.repairedRoles.add(names.join(" "));
      return;
    }
    const needed = [...STARTS].flatMap(([stop, start]) =>
      touched.some(({ kind }) => kind === stop) ? start : [],
    );
    // No row need have stopped the node: it can be a spare, or the run can have crashed it.
    if (needed.length === 0 && covered.length === 0) needed.push(row.kind === UP ? "restart" : row.kind);
    for (const kind of needed) this.faults.push({ ...row, kind });
    this.forgetStops(kinds, names);
  }

  /** Gives each fault in `ended` its duration, and warns of the other faults in `touched`. */
  private end(row: RecordedFault, ended: readonly OpenFault[], touched: readonly OpenFault[]): void {
    for (const { index, options, time } of ended)
      this.faults[index] = {
        ...this.faults[index]!,
        options: { ...options, for: formatDuration(row.time.us - time.us) },
      };
    this.open = this.open.filter((one) => !ended.includes(one));
    const remaining = touched.filter((one) => !ended.includes(one));
    const partition = remaining.findLast(({ kind }) => PARTITIONS.includes(kind));
    const opening = `The "${row.kind}" in line ${lineOf(row)} does not end the`;
    for (const one of remaining.filter(({ kind }) => !PARTITIONS.includes(kind)))
      this.notes.push(
        `${opening} ${one.kind} in line ${lineOf(one)}, which repeats or may involve other nodes. Give that fault a duration, or write one row per node.`,
      );
    if (partition !== undefined)
      this.notes.push(
        `${opening} link fault in line ${lineOf(partition)}, which repeats or may involve other nodes. Add a "heal" row without a target.`,
      );
  }

  /** Removes the nodes that `names` certainly include from the crashes and pauses among `kinds`. */
  private forgetStops(kinds: readonly string[], names: readonly string[]): void {
    this.open = this.open.flatMap((one) => {
      if (!STARTS.has(one.kind) || !kinds.includes(one.kind) || one.repeats) return one;
      const left = one.names.filter((own) => !names.some((name) => this.targets.includes(name, own)));
      return left.length === 0 ? [] : { ...one, names: left };
    });
  }

  private stopsOf(role: string): OpenFault[] {
    return this.open.filter(({ kind, names }) => STARTS.has(kind) && names.join(" ") === role);
  }

  /** Returns the open faults among `kinds` that may affect a node in `names`. */
  private touched(kinds: readonly string[], names: readonly string[]): OpenFault[] {
    // Only the run knows which nodes a role, a zone or a version selects.
    const widen = (name: string): string =>
      /^(?:leader|followers?|random|zone\..*)$/.test(name) ? "all" : name.replace(/\..*/, "");
    const mayOverlap = (a: string, b: string): boolean =>
      this.targets.includes(widen(a), widen(b)) || this.targets.includes(widen(b), widen(a));
    return this.open.filter(
      (one) =>
        kinds.includes(one.kind) && one.names.some((own) => names.some((name) => mayOverlap(own, name))),
    );
  }

  /** Returns whether a fault affects only nodes in `names`, so that their repair ends it. */
  private isCovered(fault: OpenFault, names: readonly string[]): boolean {
    return (
      (fault.isIsolation || NODE_DEGRADATIONS.includes(fault.kind)) &&
      fault.names.every((own) => names.some((name) => this.targets.includes(name, own)))
    );
  }
}

/**
 * Converts the repairs among rows in order of time to what the scenario format can express. `up` becomes `restart`,
 * `resume` or both. The end of an isolation, a link fault, a slowdown or the fault of a role becomes that fault's duration.
 *
 * @returns The faults, and a sentence about each fault that may outlast its repair.
 * @throws InvalidInputError for a `heal` whose target has no fault that it can end.
 */
export function resolveRepairs(
  sorted: readonly RecordedFault[],
  targets: Targets,
): { readonly faults: readonly RecordedFault[]; readonly notes: readonly string[] } {
  const tracker = new FaultTracker(targets);
  for (const row of sorted) tracker.add(row);
  tracker.finish();
  return tracker;
}
