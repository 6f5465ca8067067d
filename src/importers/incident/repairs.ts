/** Matches the repairs in a timeline, such as `up` and `heal`, with the faults that they end. */
import { formatDuration, formatList, nearestName, parseDuration, shorten } from "../../base/index.ts";
import { HEALED_FAULTS, LINK_FAULTS } from "../../scenario/index.ts";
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

/** An event that ends a crash, a pause, an isolation, a slowdown, a clock drift or a disk fault. */
export const UP = "up";

/** The faults that stop a node, each with the fault that starts it again. */
const STARTS: ReadonlyMap<string, string> = new Map([
  ["pause", "resume"],
  ["crash", "restart"],
]);
const { nodes: NODE_DEGRADATIONS, partitions: PARTITIONS } = HEALED_FAULTS;
/** The faults that each keyword of `heal` ends. */
const HEALED: ReadonlyMap<string, readonly string[]> = new Map([
  ["all", Object.values(HEALED_FAULTS).flat()],
  ["partitions", PARTITIONS],
  ["links", HEALED_FAULTS.links],
]);
/** The faults that each repair of a node ends. */
const REPAIRED: ReadonlyMap<string, readonly string[]> = new Map([
  [UP, [...STARTS.keys(), ...PARTITIONS, ...NODE_DEGRADATIONS]],
  ["restart", ["crash"]],
  ["resume", ["pause"]],
  ["heal", PARTITIONS],
]);

const namesOf = ({ target }: RecordedFault): string[] => [target].flat(2).map(String);
export const splitNames = (text: string): string[] => text.split(/[\s,]+/).filter(Boolean);
const lineOf = ({ time }: RecordedFault): number => time.location.line;
const isRole = (name: string): boolean => /(?:^|\.)(?:leader|followers?|random)$/.test(name);
/** The system of a role can be omitted, so `leader` matches `db.leader`. */
const isSameRole = (a: string, b: string): boolean =>
  isRole(a) && (a === b || a.endsWith(`.${b}`) || (isRole(b) && b.endsWith(`.${a}`)));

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
  /** The faults that their own durations have ended. */
  private readonly expired: OpenFault[] = [];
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
    for (const one of this.open) if (one.endUs <= row.time.us) this.expired.push(one);
    this.open = this.open.filter(({ endUs }) => endUs > row.time.us);
    const target = String(row.target);
    if (row.kind !== "heal") this.start(row, this.repairRoles(row, namesOf(row)));
    else if (HEALED.has(target)) this.healAll(row, HEALED.get(target)!);
    else if (/->|\|/.test(target)) this.healLinks(row, target);
    else this.healNodes(row, this.repairRoles(row, splitNames(target)));
  }

  /** Warns of each role that has more faults than repairs. */
  finish(): void {
    for (const role of this.repairedRoles) {
      const left = this.open.filter(
        ({ names, endUs, repeats }) =>
          endUs === Infinity && !repeats && names.some((own) => isSameRole(own, role)),
      );
      if (left.length > 0)
        this.notes.push(
          `No row ends the fault of "${role}" in line ${formatList(left.map((one) => String(lineOf(one))))}, so it may last until the run ends. A repair of a role ends only its latest fault: add a row, or name the nodes.`,
        );
    }
  }

  /**
   * A role selects another node each time, so its repair becomes the duration of its latest fault.
   *
   * @returns The targets of the row that are not roles.
   */
  private repairRoles(row: RecordedFault, written: readonly string[]): string[] {
    const kinds = REPAIRED.get(row.kind)!;
    const names = written.flatMap(this.targets.expand);
    const roles = names.filter(isRole);
    for (let role; (role = roles.shift()) !== undefined;) {
      const name = role;
      const matches = (one: OpenFault): boolean =>
        kinds.includes(one.kind) && one.names.some((own) => isSameRole(own, name));
      const latest = this.open.findLast((one) => matches(one) && !one.repeats);
      if (latest === undefined) {
        const repeating = this.open.findLast(matches);
        const problem = repeating
          ? `the fault of "${role}" in line ${lineOf(repeating)} repeats, so end it with "for" and "until" instead`
          : `no earlier fault of "${role}" is left for "${row.kind}" to end; to repair a node, name it`;
        this.skip(row, matches, problem);
        continue;
      }
      // The row must also name the other targets of that fault.
      let isWhole = latest.isIsolation || !PARTITIONS.includes(latest.kind);
      for (const own of latest.names.toSpliced(
        latest.names.findIndex((one) => isSameRole(one, name)),
        1,
      )) {
        const at = roles.findIndex((one) => isSameRole(own, one));
        if (at >= 0) roles.splice(at, 1);
        else isWhole &&= names.some((one) => !isRole(one) && this.targets.includes(one, own));
      }
      if (!isWhole)
        reject(
          row.locations!.target,
          `this row ends only a part of the fault of "${role}" in line ${lineOf(latest)}; give both rows the same target, or write a row for each target`,
        );
      this.repairedRoles.add(role);
      this.end(row, [latest], []);
    }
    return written.filter((name) => !this.targets.expand(name).some(isRole));
  }

  /** Handles a repair that ends nothing. It is valid only if the duration of a matching fault has already passed. */
  private skip(
    row: RecordedFault,
    matches: (fault: OpenFault) => boolean,
    problem: string,
    nearest?: string,
  ): void {
    const at = this.expired.findLastIndex(matches);
    if (at < 0) reject(row.locations!.target, problem, nearest === undefined ? {} : { nearest });
    const [fault] = this.expired.splice(at, 1) as [OpenFault];
    rejectOptions(row, fault);
    if (fault.endUs < row.time.us)
      this.notes.push(
        `The "${row.kind}" in line ${lineOf(row)} has no effect, because the duration of the fault in line ${lineOf(fault)} ends earlier.`,
      );
  }

  private healAll(row: RecordedFault, kinds: readonly string[]): void {
    this.open = this.open.filter(({ kind }) => !kinds.includes(kind));
    this.faults.push(row);
  }

  /** Handles the `heal` of a link, `a -> b`, or of the groups of a partition, `a b | c`. */
  private healLinks(row: RecordedFault, target: string): void {
    const isDirected = target.includes("->");
    const keyOf = (groups: readonly unknown[]): string => {
      const sides = groups.map((group) =>
        [group].flat().map(String).flatMap(this.targets.expand).sort().join(" "),
      );
      return (isDirected ? sides : sides.sort()).join("|");
    };
    const sides = target.split(/->|\|/).map(splitNames);
    if (!isDirected && sides.length === 2 && sides[1]!.join() === "rest")
      return this.healNodes(row, this.repairRoles(row, sides[0]!));
    const key = keyOf(sides);
    const matches = (one: OpenFault): boolean =>
      (isDirected ? LINK_FAULTS : ["partition"]).includes(one.kind) && keyOf([one.target].flat()) === key;
    const touched = this.open.filter(matches);
    const ended = touched.filter(({ repeats }) => !repeats);
    if (ended.length > 0) this.end(row, ended, touched);
    else
      this.skip(
        row,
        matches,
        healProblem(
          `only a fault with that exact target, and none on "${shorten(target)}" is in effect`,
          touched,
        ),
      );
  }

  private healNodes(row: RecordedFault, written: readonly string[]): void {
    const names = written.flatMap(this.targets.expand);
    const touched = this.touched(PARTITIONS, names);
    const ended = touched.filter((one) => !one.repeats && this.isCovered(one, names));
    for (const name of written.filter((one) => !ended.some((fault) => this.repairs(one, fault))))
      this.skip(
        row,
        (one) => one.isIsolation && this.repairs(name, one),
        healProblem(
          `an "isolate" of that target, and none of "${shorten(name)}" is in effect`,
          touched.filter((one) => !ended.includes(one)),
        ),
        nearestName(
          name,
          [...HEALED.keys(), ...this.open.flatMap((one) => (one.isIsolation ? one.names : []))].filter(
            (one) => one !== name,
          ),
        ),
      );
    this.end(row, ended, touched);
  }

  /** Handles `up`, `restart` and `resume` of nodes, systems and regions. */
  private start(row: RecordedFault, written: readonly string[]): void {
    const names = written.flatMap(this.targets.expand);
    const kinds = REPAIRED.get(row.kind)!;
    const touched = this.touched(row.kind === UP ? [...kinds, ...LINK_FAULTS] : kinds, names);
    const degradations = touched.filter(({ kind, repeats }) => repeats || !STARTS.has(kind));
    const covered = degradations.filter((one) => !one.repeats && this.isCovered(one, names));
    this.end(row, covered, degradations);
    const startsOf = (name: string): string[] => {
      const own = this.touched(kinds, this.targets.expand(name));
      const needed = [...STARTS].flatMap(([stop, start]) =>
        own.some(({ kind }) => kind === stop) ? start : [],
      );
      if (needed.length > 0 || covered.some((one) => this.repairs(name, one))) return needed;
      // A spare, or a node that the run crashed, is down without a row. The entry also gets the name validated.
      this.notes.push(
        `No earlier row stops "${name}", so the "${row.kind}" in line ${lineOf(row)} has an effect only if the run has stopped it.`,
      );
      return [row.kind === UP ? "restart" : row.kind];
    };
    const starts = written.map(startsOf);
    const pause = row.kind === "restart" ? this.touched(["pause"], names).at(-1) : undefined;
    if (pause !== undefined)
      this.notes.push(
        `The "restart" in line ${lineOf(row)} does not end the pause in line ${lineOf(pause)}. Use "up", or "crash" and then "restart".`,
      );
    for (const kind of STARTS.values()) {
      const some = written.filter((_, at) => starts[at]!.includes(kind));
      if (some.length > 0) this.faults.push({ ...row, kind, target: some.length === 1 ? some[0] : some });
    }
    this.forgetStops(kinds, names);
  }

  /** Returns whether a target includes one of the nodes of a fault. */
  private repairs(written: string, { names }: OpenFault): boolean {
    return this.targets.expand(written).some((name) => names.some((own) => this.targets.includes(name, own)));
  }

  /** Gives each fault in `ended` its duration, and warns of the other faults in `touched`. */
  private end(row: RecordedFault, ended: readonly OpenFault[], touched: readonly OpenFault[]): void {
    if (ended.length > 0) rejectOptions(row, ended[0]!);
    for (const { index, options, time } of ended)
      this.faults[index] = {
        ...this.faults[index]!,
        options: { ...options, for: formatDuration(row.time.us - time.us) },
      };
    this.open = this.open.filter((one) => !ended.includes(one));
    const remaining = touched.filter((one) => !ended.includes(one));
    const isOnLinks = ({ kind, repeats }: OpenFault): boolean =>
      !repeats && [...PARTITIONS, ...LINK_FAULTS].includes(kind);
    const opening = `The "${row.kind}" in line ${lineOf(row)} does not end the`;
    for (const one of remaining.filter((fault) => !isOnLinks(fault)))
      this.notes.push(
        one.repeats
          ? `${opening} ${one.kind} in line ${lineOf(one)}, which repeats. Give that fault an "until".`
          : `${opening} ${one.kind} in line ${lineOf(one)}, which may involve other nodes. Give that fault a duration, or write one row per node.`,
      );
    const last = remaining.findLast(isOnLinks);
    if (last !== undefined)
      this.notes.push(
        `${opening} link fault in line ${lineOf(last)}, which may involve other nodes. Add a "heal" row with the target of that fault.`,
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

  /** Returns the open faults among `kinds` that may affect a node in `names`. */
  private touched(kinds: readonly string[], names: readonly string[]): OpenFault[] {
    // Only the run knows which nodes a role, a zone or a version selects.
    const widen = (name: string): string =>
      /^(?:leader|followers?|random|bridge|majority-ring|zone\..*)$/.test(name)
        ? "all"
        : name.replace(/\..*/, "");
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
      !STARTS.has(fault.kind) &&
      fault.names.every((own) => names.some((name) => this.targets.includes(name, own)))
    );
  }
}

/** A repair that becomes a duration has no entry of its own that could have options. */
function rejectOptions(row: RecordedFault, ended: RecordedFault): void {
  const [key] = Object.keys(row.options ?? {});
  if (key !== undefined)
    reject(
      row.locations!.event,
      `this "${row.kind}" only ends the fault in line ${lineOf(ended)}, so it cannot have "${key}"`,
    );
}

function healProblem(subject: string, touched: readonly OpenFault[]): string {
  const last = touched.at(-1);
  return `"heal" or "up" with a target ends ${subject}; to end ${last === undefined ? "all network, disk and clock faults" : `the fault in line ${lineOf(last)}`}, ${last === undefined ? "leave the target empty" : "repeat its target"}`;
}

/**
 * Converts the repairs among rows in order of time to what the scenario format can express. `up` becomes `restart`,
 * `resume` or both. The end of an isolation, a link fault, a slowdown or the fault of a role becomes that fault's duration.
 *
 * @returns The faults, and a sentence about each fault that may outlast its repair.
 * @throws InvalidInputError for a `heal` or the repair of a role that has no fault to end.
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
