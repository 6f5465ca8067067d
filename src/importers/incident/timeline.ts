/** Converts a CSV timeline with the columns time, target and event to faults. */
import { addToGroup, formatDuration, formatList, parseDuration, shorten } from "../../base/index.ts";
import { parseSettingValue } from "../../scenario/index.ts";
import {
  checkFieldCount,
  convertAll,
  findColumn,
  isHeader,
  readCsv,
  reject,
  requireColumn,
  type Field,
  type Location,
} from "./csv.ts";
import { createTimeParser, type Timestamp } from "./timestamps.ts";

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

/** The text of a `note` row, or the comment of another row. */
export interface Remark {
  readonly time: Timestamp;
  readonly text: string;
}

export interface RecordedFaults {
  readonly faults: readonly RecordedFault[];
  readonly remarks?: readonly Remark[];
  /** Sentences about records that were left out, or that may not have the intended effect. */
  readonly notes: readonly string[];
}

const TIME_COLUMNS = ["time", "timestamp", "at"];
const TARGET_COLUMNS = ["target", "node", "host", "service"];
const EVENT_COLUMNS = ["event", "fault", "action"];
const COMMENT_COLUMNS = ["comment", "note", "notes", "description"];
const DURATION_COLUMNS = ["duration", "for"];
/** An event that ends a crash, a pause, an isolation, a slowdown or a disk stall. */
const UP = "up";

/** Words that operators use for a kind of fault. */
const SYNONYMS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    crash: ["kill", "killed", "crashed", "down", "stop", "stopped"],
    restart: ["restarted"],
    [UP]: ["start", "started"],
    pause: ["paused", "freeze", "hang"],
    resume: ["resumed"],
    isolate: ["isolated"],
    partition: ["partitioned"],
    heal: ["healed"],
  }).flatMap(([kind, words]) => words.map((word) => [word, kind] as const)),
);

/** An event that is an observation, such as an alert, and so is not scripted. */
const NOTE = "note";

/** Returns whether a target, such as a system or a region, includes all nodes of another. A role includes only itself. */
export type Includes = (wide: string, name: string) => boolean;

/**
 * Reads a timeline. Without a header, the columns are time, target, event and an optional comment.
 *
 * @throws InvalidInputError for unreadable rows.
 */
export function readTimeline(text: string, file: string, includes: Includes): RecordedFaults {
  const rows = readCsv(text, file);
  const header = rows[0] && isHeader(rows[0]) ? rows.shift() : undefined;
  const [, value, more] = rows[0] ?? [];
  if (value !== undefined && more === undefined && /^[\d.]+$/.test(value.text))
    reject(value.location, "this file is a time series, so import it as the load or as a series (--as)");
  const required = header
    ? [TIME_COLUMNS, TARGET_COLUMNS, EVENT_COLUMNS].map((names) => requireColumn(header, names))
    : [0, 1, 2];
  const commentColumn = header ? findColumn(header, COMMENT_COLUMNS) : 3;
  const durationColumn = header ? findColumn(header, DURATION_COLUMNS) : -1;
  const ignored = header?.filter((_, at) => ![...required, commentColumn, durationColumn].includes(at)) ?? [];
  const parseTime = createTimeParser();
  const remarks: Remark[] = [];
  const all = convertAll(rows, (row): RecordedFault => {
    checkFieldCount(row, Math.max(...required) + 1, header?.length ?? 4);
    const [time, target, event] = required.map((column) => row[column]!) as [Field, Field, Field];
    const duration = row[durationColumn]?.text.replace(/^[\d.]+$/, "$&s").replaceAll(" ", "") ?? "";
    const parsed = parseEvent(event, target);
    if (duration !== "" && parsed.options?.["for"] !== undefined)
      reject(row[durationColumn]!.location, "the event already has a duration");
    const timestamp = parseTime(time);
    const parts = parsed.kind === NOTE ? [target.text, event.text.replace(/^note\W*/i, "")] : [];
    const remark = [...parts, row[commentColumn]?.text].filter(Boolean).join(": ");
    if (remark !== "") remarks.push({ time: timestamp, text: remark });
    return {
      time: timestamp,
      ...parsed,
      ...(duration !== "" && { options: { ...parsed.options, for: duration } }),
      locations: { target: target.location, event: event.location },
    };
  });
  const { faults, notes } = withSpans(
    all.filter(({ kind }) => kind !== NOTE).toSorted((a, b) => a.time.us - b.time.us),
    includes,
  );
  return {
    faults: withResumes(faults, includes),
    remarks: remarks.toSorted((a, b) => a.time.us - b.time.us),
    notes: [...notes, ...ignored.map((column) => `Ignored the column "${shorten(column.text)}".`)],
  };
}

const HEAL_KEYWORDS = ["all", "partitions", "links"];
const REPAIRS = [UP, "restart", "resume"];
/** The faults of a node that `up` ends, and those of a directed link that a `heal` of that link ends. */
const NODE_DEGRADATIONS = ["slow-node", "disk-slow", "disk-stall"];
const LINK_DEGRADATIONS = ["cut", "slow-link", "packet-loss"];

const namesOf = ({ target }: RecordedFault): string[] => [target].flat(2).map(String);
const isRole = (name: string): boolean => /(?:^|\.)(?:leader|follower|random)$/.test(name);

/** A link fault or a degradation that has not ended. */
interface OpenFault {
  readonly index: number;
  readonly names: readonly string[];
  /** Whether it separates `names` from all other nodes. */
  readonly isIsolation: boolean;
  readonly endUs: number;
}

function openFaultOf(fault: RecordedFault, index: number): OpenFault {
  const { kind, target, time, options } = fault;
  const names = namesOf(fault);
  const isOneSide = kind === "partition" && (target as unknown[]).length === 2 && names.at(-1) === "rest";
  const span = parseDuration(String(options?.["for"]));
  return {
    index,
    names: isOneSide ? names.slice(0, -1) : names,
    isIsolation: isOneSide || kind === "isolate",
    endUs: span.ok && options?.["every"] === undefined ? time.us + span.value : Infinity,
  };
}

/**
 * Turns a repair that the scenario format cannot express into the duration of the fault that it ends: the end of one
 * node's isolation, of a fault of one link or of a slowdown, or the return of a node that was chosen by its role, which it
 * has since lost.
 *
 * @throws InvalidInputError for the `heal` of a node that is not isolated.
 */
function withSpans(sorted: readonly RecordedFault[], includes: Includes): RecordedFaults {
  const faults: RecordedFault[] = [];
  const notes: string[] = [];
  let links: OpenFault[] = [];
  /** By role, the indexes of the crashes and pauses that have not ended. */
  const stopped = new Map<string, number[]>();
  /** The roles that a row has repaired, and the nodes that a crash or a pause has stopped by name. */
  const [repaired, named] = [new Set<string>(), new Set<string>()];
  let degraded: OpenFault[] = [];
  for (const fault of sorted) {
    const { kind, time } = fault;
    const names = namesOf(fault);
    const target = names.join(" ");
    const end = (index: number): void => {
      const begun = faults[index]!;
      faults[index] = {
        ...begun,
        options: { ...begun.options, for: formatDuration(time.us - begun.time.us) },
      };
    };
    const isLinkRepair = kind === "heal" && target.includes("->");
    if (kind === UP || isLinkRepair) degraded = degraded.filter(({ endUs }) => endUs > time.us);
    const touched = (kind === UP || isLinkRepair ? degraded : []).filter((one) =>
      isLinkRepair
        ? LINK_DEGRADATIONS.includes(faults[one.index]!.kind) &&
          one.names.join() === target.split(/\s*->\s*|[\s,]+/).join()
        : NODE_DEGRADATIONS.includes(faults[one.index]!.kind) &&
          one.names.some((own) => names.some((name) => mayOverlap(own, name, includes))),
    );
    const restored: number[] = [];
    for (const { index, names: own } of touched) {
      const begun = faults[index]!;
      const isCovered = isLinkRepair || own.every((one) => names.some((name) => includes(name, one)));
      if (isCovered && begun.options?.["every"] === undefined) {
        end(index);
        restored.push(index);
      } else
        notes.push(
          `The "${kind}" in line ${time.location.line} does not end the ${begun.kind} in line ${begun.time.location.line}, which repeats or may involve other nodes. Give that fault a duration, or write one row per node.`,
        );
    }
    if (restored.length > 0) degraded = degraded.filter(({ index }) => !restored.includes(index));
    if ([...NODE_DEGRADATIONS, ...LINK_DEGRADATIONS].includes(kind))
      degraded.push(openFaultOf(fault, faults.length));
    if (isLinkRepair && restored.length > 0) {
      links = links.filter(({ index }) => !restored.includes(index));
      continue;
    }
    if (kind === "heal" && HEAL_KEYWORDS.includes(target)) {
      if (target !== "links") links = [];
      if (target === "all") degraded = [];
    } else if (kind === "heal" || REPAIRS.includes(kind)) {
      links = links.filter(({ endUs }) => endUs > time.us);
      const related = (kind === "heal" || kind === UP ? links : []).filter((link) =>
        link.names.some((one) => names.some((name) => mayOverlap(one, name, includes))),
      );
      const isEnded = (link: OpenFault): boolean =>
        link.isIsolation &&
        faults[link.index]!.options?.["every"] === undefined &&
        link.names.every((one) => names.some((name) => includes(name, one)));
      const isolations = related.filter(isEnded).map(({ index }) => index);
      const remaining = related.findLast((link) => !isEnded(link));
      const line = remaining && faults[remaining.index]!.time.location.line;
      links = links.filter(({ index }) => !isolations.includes(index));
      // A role selects another node each time, so one row ends only its latest fault.
      const stops = kind === "heal" ? [] : (stopped.get(target)?.splice(-1) ?? []);
      for (const index of [...isolations, ...stops]) end(index);
      if (stops.length > 0) repaired.add(target);
      if (kind === "heal" && isolations.length === 0)
        reject(
          fault.locations!.target,
          `"heal" with a target ends the isolation of that target, but "${shorten(target)}" is not isolated by itself; to end ${line === undefined ? "all link faults" : `the fault in line ${line}`}, leave the target empty`,
          { accepted: HEAL_KEYWORDS },
        );
      if (line !== undefined)
        notes.push(
          `The "${kind}" in line ${time.location.line} does not end the link fault in line ${line}, which may involve other nodes. Add a "heal" row without a target.`,
        );
      // The repair of a whole system also covers the nodes that its roles selected.
      if (kind !== "heal")
        for (const role of stopped.keys())
          if (target === "all" || role.startsWith(`${target}.`)) stopped.delete(role);
      const isStopped =
        kind !== "heal" && [...named].some((one) => names.some((name) => mayOverlap(one, name, includes)));
      if (stops.length > 0 || (isolations.length + restored.length > 0 && !isStopped)) continue;
      for (const name of names) named.delete(name);
    } else if (kind === "crash" || kind === "pause") {
      if (!isRole(target)) for (const name of names) named.add(name);
      else if (fault.options?.["for"] === undefined) addToGroup(stopped, target, faults.length);
    } else if (["isolate", "partition", "cut"].includes(kind)) links.push(openFaultOf(fault, faults.length));
    faults.push(fault);
  }
  for (const role of repaired) {
    const lines = stopped.get(role)?.map((index) => String(faults[index]!.time.location.line)) ?? [];
    if (lines.length > 0)
      notes.push(
        `No row ends the fault of "${role}" in line ${formatList(lines)}, so that node stays down. A repair of a role ends only its latest fault: add a row, or name the nodes.`,
      );
  }
  return { faults, notes };
}

/** Returns whether two targets may have a node in common, as a system or a selector and one of its nodes do. */
function mayOverlap(a: string, b: string, includes: Includes): boolean {
  const widen = (name: string): string => name.replace(/(?:^|\.)(?:leader|followers?|random)$/, "") || "all";
  return includes(widen(a), widen(b)) || includes(widen(b), widen(a));
}

/** Turns each `up` into a `restart`, a `resume` or both, depending on what its nodes may need. */
function withResumes(faults: readonly RecordedFault[], includes: Includes): RecordedFault[] {
  /** By repair, the targets that need it. */
  const needs = { resume: new Set<string>(), restart: new Set<string>() };
  const repairs = ["resume", "restart"] as const;
  return faults.flatMap((fault) => {
    const { kind } = fault;
    const names = namesOf(fault);
    for (const name of names) {
      if (kind === "crash" || kind === "resume") needs.resume.delete(name);
      if (kind === "restart") needs.restart.delete(name);
      if (kind === "crash" || kind === "pause") needs[kind === "crash" ? "restart" : "resume"].add(name);
    }
    if (kind !== UP) return fault;
    // A zone or a version can select any node, so a name that no earlier row has used may cover any stopped node.
    const isKnown = (name: string): boolean => repairs.some((one) => needs[one].has(name));
    const kinds = repairs.filter((repair) =>
      [...needs[repair]].some((one) =>
        names.some((name) => !isKnown(name) || mayOverlap(one, name, includes)),
      ),
    );
    for (const repair of repairs) for (const name of names) needs[repair].delete(name);
    return (kinds.length === 0 ? ["restart"] : kinds).map((one) => ({ ...fault, kind: one }));
  });
}

/** Parses an event such as `pause for 5s` or `reconfigure to { maxInFlight: 40 }`: a kind, then keys and values. */
export function parseEvent(
  { text, location }: Field,
  target: Field,
): Pick<RecordedFault, "kind" | "target" | "options"> {
  const [first = "", ...words] = text.match(/[{[].*|[^\s=]+/gs) ?? [];
  const word = first.toLowerCase().replace(/:$/, "");
  const kind = SYNONYMS.get(word) ?? word;
  if (kind === NOTE) return { kind, target: undefined };
  const pairs = words.flatMap((key, at) => (at % 2 === 0 ? [[key, words[at + 1]] as const] : []));
  if (
    !/^[a-z][a-z-]*$/.test(kind) ||
    kind === "at" ||
    new Set(pairs.map(([key]) => key)).size < pairs.length ||
    pairs.some(([key, value]) => key === "at" || value === undefined)
  )
    reject(location, `unreadable event "${shorten(text)}"`, {
      accepted: ["crash", "pause for 5s", "load to 500/s ramp 10s", "admin command promote", NOTE],
    });
  const options = Object.fromEntries(pairs.map(([key, value]) => [key, parseSettingValue(value!)]));
  if (kind === "heal") return { kind, target: target.text === "" ? "all" : target.text, options };
  if (target.text === "") reject(target.location, `the event "${shorten(text)}" has no target`);
  if (kind === "partition" && target.text.includes("->"))
    reject(location, "a partition has no direction", { nearest: "cut" });
  const groups = target.text.split(/\||->/).map((group) => group.split(/[\s,]+/).filter(Boolean));
  const nodes = groups.map((group) => (group.length === 1 ? group[0] : group));
  if (groups.length > 1) return { kind, target: kind === "partition" ? groups : nodes, options };
  const isOneSide = kind === "partition" && !["bridge", "majority-ring"].includes(target.text);
  return { kind, target: isOneSide ? [groups[0], ["rest"]] : nodes[0], options };
}
