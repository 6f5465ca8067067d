/** Adds the records of an incident to a scenario, as its faults, its load, or a series to compare the run with. */
import {
  err,
  formatDuration,
  formatTime,
  groupDigits,
  InvalidInputError,
  isRecord,
  ok,
  parseDuration,
  pluralize,
  unknownName,
  type InputError,
  type Result,
} from "../../base/index.ts";
import {
  appendFaults,
  dataOf,
  editData,
  faultLocations,
  formatFlowYaml,
  MAX_SCENARIO_BYTES,
  parseSeries,
  RATE_UNIT,
  SERIES,
  valueAtPath,
  withValueAt,
  type SeriesName,
} from "../../scenario/index.ts";
import { reject, type Location } from "./csv.ts";
import { readNemesis } from "./nemesis.ts";
import { downsample, readSamples, type Point } from "./samples.ts";
import type { RecordedFault, Targets } from "./repairs.ts";
import { readTimeline } from "./timeline.ts";
import { formatTimestamp, parseTimestamp, startUsFor, type Timestamp } from "./timestamps.ts";

interface TextFile {
  readonly file: string;
  readonly text: string;
}

/** What a file can become: the faults, the load, or the measurements of a series. */
export const USES: readonly string[] = ["faults", "load", ...Object.keys(SERIES)];

/** The options of an import. Errors name them as the flags of `lightcone import`. */
export interface ImportOptions {
  /** `faults`, `load [of CLIENTS]`, or a simulated series to draw the file over, such as `latency-p99 of users`. */
  readonly as: string;
  /** The recorded time at which the run starts. Default: `view.incident.start`, or else derived from the file. */
  readonly start?: string | undefined;
  /** The factor by which recorded time is compressed. Default: `view.incident.speedup`, or else 1. */
  readonly speedup?: number | undefined;
  /** For faults: the scenario's names for nodes that the file names differently, as `OLD=NEW, OLD=NEW`. */
  readonly rename?: string | undefined;
  /** For a time series: which one to read from a file that has several. */
  readonly select?: string | undefined;
  /** For a time series: the factor that converts its values. Default: 1. */
  readonly multiply?: number | undefined;
}

interface Imported {
  /** The new text of the scenario, with its comments. */
  readonly text: string;
  /** Sentences that say what was imported, changed and left out. */
  readonly notes: readonly string[];
}

/** Returns the errors in the text of a scenario. The web app does this in a worker. */
type Validate = (text: string) => Promise<readonly InputError[]>;

/** The virtual time before the first fault, which lets the system reach a steady state, and after the last one. */
const MARGIN_US = 10e6;
const MAX_LOAD_POINTS = 2_000;
const MAX_OBSERVED_POINTS = 500;
/** A longer timeline needs the space that a comment with each recorded time would take. */
const MAX_COMMENTED_FAULTS = 1_000;
const UNKNOWN_TARGET = /^unknown (?:node|client)/;
const NOTES = ["view", "incident", "notes"];
/** The keys of a fault whose values are spans of recorded time. */
const SPANS = ["for", "ramp", "every", "until"];

/**
 * Imports a CSV timeline, a Jepsen history, a CSV time series or a Prometheus range query into a valid scenario.
 *
 * @returns A valid scenario, or errors that point at the lines of `input` that cause them.
 */
export async function importFile(
  input: TextFile,
  scenario: TextFile,
  options: ImportOptions,
  validate: Validate,
): Promise<Result<Imported, readonly InputError[]>> {
  const draft = new Draft(scenario);
  const source = { ...input, text: input.text.replace(/^\ufeff/, "") };
  try {
    checkOptions(options);
    const locate = (options.as === "faults" ? importFaults : importSamples)(source, draft, options);
    const errors = await validate(draft.text);
    // A row that was cut off can still be valid: `200ms` becomes `200m`.
    if (/[^\r\n\]})]$/.test(source.text) && /[\r\n]/.test(source.text))
      draft.notes.push("The last row has no line break. Check that it is complete.");
    return errors.length > 0
      ? err(withoutRepeats(errors.map(locate)))
      : ok({ text: draft.text, notes: draft.notes });
  } catch (error) {
    if (error instanceof InvalidInputError) return err(error.errors);
    throw error;
  }
}

/** One mistake can invalidate several places, such as each fault of an unknown node. */
function withoutRepeats(errors: readonly InputError[]): InputError[] {
  const keyOf = ({ problem, line, found }: InputError): string =>
    UNKNOWN_TARGET.test(problem) ? String(found) : `${line} ${problem}`;
  return Array.from(Map.groupBy(errors, keyOf).values(), ([first]) => first!);
}

const whole = (file: string): Location => ({ file, line: 0, column: 0 });

function checkOptions(options: ImportOptions): void {
  for (const name of ["speedup", "multiply"] as const) {
    const value = options[name] ?? 1;
    if (!(value > 0 && value < Infinity)) reject(whole(`--${name}`), "must be a number greater than 0");
  }
  const isFaults = options.as === "faults";
  for (const name of isFaults ? (["select", "multiply"] as const) : (["rename"] as const))
    if (options[name] !== undefined)
      reject(
        whole(`--${name}`),
        `applies only to ${isFaults ? "a time series, which needs --as" : "faults"}`,
      );
}

/** A scenario that is being edited. */
class Draft {
  text: string;
  readonly file: string;
  /** The data before any edit. */
  readonly data: Readonly<Record<string, unknown>>;
  readonly notes: string[] = [];

  constructor({ file, text }: TextFile) {
    this.file = file;
    this.text = text;
    this.data = dataOf(text);
  }

  get untilUs(): number {
    const until = parseDuration(String(valueAtPath(this.data, ["run", "until"])));
    return until.ok ? until.value : 0;
  }

  apply(edited: Result<string, readonly InputError[]>): void {
    if (!edited.ok) throw new InvalidInputError(edited.error);
    this.text = edited.value;
  }

  set(path: readonly string[], value: unknown): void {
    this.apply(editData(this.text, this.file, (data) => withValueAt(data, path, value) as typeof data));
  }

  extendRun(endUs: number): void {
    if (endUs <= this.untilUs) return;
    const until = `${Math.ceil(endUs / 1e6)}s`;
    this.set(["run", "until"], until);
    this.notes.push(`Extended the run to ${until}.`);
  }
}

/** Moves an error in the edited scenario to its cause. */
type Locate = (error: InputError) => InputError;

interface TimeAxis {
  readonly speedup: number;
  /** Returns the virtual time of a record in microseconds, which is negative before the start. */
  readonly toRunUs: (time: Timestamp) => number;
}

/** Aligns a file with the run, and stores the alignment in `view.incident`, so that later imports share it. */
function alignTimes(first: Timestamp, leadUs: number, draft: Draft, options: ImportOptions): TimeAxis {
  const stored = (valueAtPath(draft.data, ["view", "incident"]) ?? {}) as {
    start?: string;
    speedup?: number;
  };
  const { speedup = stored.speedup ?? 1 } = options;
  const isOffset = first.kind === "offset";
  const derived = isOffset ? "0" : formatTimestamp({ ...first, us: first.us - leadUs * speedup });
  const text = options.start ?? (isOffset ? undefined : stored.start) ?? derived;
  const startUs = startUsFor(
    parseTimestamp({ text, location: whole(options.start === undefined ? draft.file : "--start") }),
    first,
  );
  const incident = {
    ...stored,
    ...(!isOffset && { start: text }),
    ...(speedup !== (stored.speedup ?? 1) && { speedup }),
  };
  if (JSON.stringify(incident) !== JSON.stringify(stored)) {
    draft.set(["view", "incident"], incident);
    if (
      Object.keys(stored).length > 0 &&
      (speedup !== (stored.speedup ?? 1) || incident.start !== (stored.start ?? incident.start))
    )
      draft.notes.push("The start or the speedup has changed. Earlier imports keep their times in the run.");
  }
  if (!isOffset) draft.notes.push(`Time 0 of the run is ${text}.`);
  return { speedup, toRunUs: ({ us }) => Math.round((us - startUs) / speedup) };
}

/** Resolves the targets of a file with the scenario's systems and regions. */
function targetsIn(data: Draft["data"], renames: ReadonlyMap<string, string>): Targets {
  return {
    expand: (written) => {
      const name = renames.get(written) ?? written;
      const members = [valueAtPath(data, ["network", "regions", name]) ?? name].flat().map(String);
      return members.map((member) => member.replace(/\.all$/, ""));
    },
    includes: (wide, name) => {
      if (wide === name || wide === "all" || name.startsWith(`${wide}.`)) return true;
      const system = valueAtPath(data, ["services", wide]);
      if (system === undefined) return false;
      const listed = ["nodes", "replicas"].map((key) => valueAtPath(system, [key])).find(Array.isArray);
      const versions = Object.keys(valueAtPath(system, ["versions"]) ?? {});
      const prefixes = [wide, ...versions.map((version) => `${wide}-${version}-`)];
      return listed?.includes(name) ?? prefixes.includes(name.replace(/\d+$/, ""));
    },
  };
}

function importFaults({ file, text }: TextFile, draft: Draft, options: ImportOptions): Locate {
  if (/"resultType"/.test(text.slice(0, 200)))
    reject(
      whole(file),
      "a Prometheus response is a time series, so import it as the load or as a series (--as)",
    );
  const isHistory = /^\s*[{[(;]/.test(text) || /\.(?:edn|jsonl?|ndjson|log)$/i.test(file);
  const renames = parseRenames(options.rename);
  const read = isHistory ? readNemesis(text, file) : readTimeline(text, file, targetsIn(draft.data, renames));
  const faults = read.faults.toSorted((a, b) => a.time.us - b.time.us);
  if (faults.length === 0)
    reject(whole(file), ["the file has no faults", ...read.notes].join(". ").replace(/\.$/, ""));
  const axis = alignTimes(faults[0]!.time, MARGIN_US, draft, options);
  checkGaps(faults);
  if (axis.toRunUs(faults[0]!.time) < 0)
    reject(
      faults[0]!.time.location,
      `"${faults[0]!.time.text}" is before the start of the run; give an earlier start`,
    );
  const unused = new Set(renames.keys());
  const names = new Set<string>();
  const renamed = (target: unknown): unknown => {
    if (typeof target !== "string") return Array.isArray(target) ? target.map(renamed) : target;
    names.add(target);
    unused.delete(target);
    return renames.get(target) ?? target;
  };
  const entries = faults.map(({ time, kind, target, options: keys = {} }) => ({
    at: formatSeconds(axis.toRunUs(time)),
    [kind]: renamed(target),
    ...Object.fromEntries(
      Object.entries(keys).map(([key, value]) => [
        key,
        key === "target" ? renamed(value) : compress(key, value, axis.speedup),
      ]),
    ),
  }));
  if (unused.size > 0)
    throw new InvalidInputError(
      [...unused].map((name) => unknownName(whole("--rename"), `node of ${file}`, name, [...names])),
    );
  const earlier = disableFaults(draft);
  draft.extendRun(
    entries.reduce((max, entry) => Math.max(max, usOf(entry, "at") + usOf(entry, "for")), 0) + MARGIN_US,
  );
  const hasComments = faults[0]!.time.kind !== "offset" && faults.length <= MAX_COMMENTED_FAULTS;
  const comments = faults.map(({ time }) => (hasComments ? time.text : ""));
  const { remarks = [] } = read;
  const notes = remarks.map((one) => [formatSeconds(axis.toRunUs(one.time)), one.text]);
  checkSize(draft, [
    ...faults.map((one, at) => ({
      time: one.time,
      line: `${formatFlowYaml(entries[at])} # ${comments[at]}`,
      isFault: true,
    })),
    ...remarks.map(({ time }, at) => ({ time, line: `    ${formatFlowYaml(notes[at])}`, isFault: false })),
  ]);
  // The notes of an earlier timeline describe the faults that are now disabled.
  if (notes.length > 0 || valueAtPath(draft.data, NOTES) !== undefined) draft.set(NOTES, notes);
  if (notes.length > 0)
    draft.notes.push(`Kept ${pluralize(notes.length, "note")} for the timeline of a postmortem.`);
  draft.apply(appendFaults(draft.text, draft.file, entries, comments));
  draft.notes.unshift(`Imported ${pluralize(entries.length, "fault")}.`, ...read.notes);
  let starts: readonly Omit<Location, "file">[] | undefined;
  return (error) => {
    starts ??= faultLocations(draft.text).slice(earlier);
    const index = starts.findLastIndex(({ line, column }) => line === error.line && column <= error.column);
    return index < 0 ? inResult(error, draft) : inRecord(error, faults[index]!);
  };
}

/** A longer gap between two faults is almost certainly a mistyped or truncated time. */
const MAX_GAP_US = 365 * 86_400e6;

function checkGaps(sorted: readonly { readonly time: Timestamp }[]): void {
  const next = sorted.findIndex(({ time }, at) => at > 0 && time.us - sorted[at - 1]!.time.us > MAX_GAP_US);
  if (next < 0) return;
  // The side with fewer faults has the wrong time.
  const [odd, other] = 2 * next < sorted.length ? [next - 1, next] : [next, next - 1];
  const { text, location } = sorted[odd]!.time;
  reject(
    location,
    `"${text}" is more than a year away from the nearest other time, "${sorted[other]!.time.text}"`,
  );
}

/** Rejects the first record with which the scenario would exceed its size limit. */
function checkSize(
  draft: Draft,
  records: readonly { readonly time: Timestamp; readonly line: string; readonly isFault: boolean }[],
): void {
  const encoder = new TextEncoder();
  let bytes = encoder.encode(`${draft.text}\nfaults:\nview:\n  incident:\n    notes:\n`).length;
  const last = records
    .toSorted((a, b) => a.time.us - b.time.us)
    .find(({ line }) => (bytes += encoder.encode(`    - ${line}\r\n`).length) > MAX_SCENARIO_BYTES);
  if (last === undefined) return;
  const faults = records.filter(({ isFault }) => isFault);
  const count = faults.filter(({ time }) => time.us < last.time.us).length;
  reject(
    last.time.location,
    `the timeline is too long: only the first ${groupDigits(count)} of its ${pluralize(faults.length, "fault")} fit in a scenario of ${MAX_SCENARIO_BYTES / 1000} kB; remove this one and the later ones`,
  );
}

function parseRenames(text: string | undefined): ReadonlyMap<string, string> {
  const pairs = text?.split(",").map((pair) => pair.split("=").map((name) => name.trim())) ?? [];
  if (pairs.some((pair) => pair.length !== 2 || pair.includes("")))
    reject(whole("--rename"), `unreadable names "${text}"`, { accepted: ["10.0.0.1=n1,10.0.0.2=n2"] });
  return new Map(pairs as [string, string][]);
}

/** Disables the scenario's own faults, which keeps their comments and the parameters that refer to them. Returns their number. */
function disableFaults(draft: Draft): number {
  const faults = (draft.data["faults"] ?? []) as readonly Record<string, unknown>[];
  const active = faults.filter((fault) => fault["disabled"] !== true).length;
  if (active > 0) {
    draft.set(
      ["faults"],
      faults.map((fault) => ({ ...fault, disabled: true })),
    );
    const claims = draft.data["claims"] === undefined ? "" : " Its summary and claims may no longer be true.";
    draft.notes.push(`Disabled ${pluralize(active, "fault")} that the scenario already had.${claims}`);
  }
  return faults.length;
}

const formatSeconds = (us: number): string => `${us / 1e6}s`;

function usOf(entry: Readonly<Record<string, unknown>>, key: string): number {
  const duration = parseDuration(String(entry[key]));
  return duration.ok ? duration.value : 0;
}

function compress(key: string, value: unknown, speedup: number): unknown {
  const us = SPANS.includes(key) && speedup !== 1 ? usOf({ value }, "value") : 0;
  return us === 0 ? value : formatDuration(Math.max(1, Math.round(us / speedup)));
}

/** Moves an error in an imported fault to the field of the record that it came from. */
function inRecord(error: InputError, { time, kind, target, locations }: RecordedFault): InputError {
  const isUnknown = UNKNOWN_TARGET.test(error.problem);
  const isTarget = isUnknown || [target].flat(2).includes(error.found);
  const problem = isUnknown
    ? `${error.problem}; if the scenario has another name for it, add --rename ${error.found}=${error.nearest ?? "NAME"}`
    : error.problem.replace(`unknown key "${kind}"`, () => `unknown event "${kind}"`);
  return { ...error, ...(locations?.[isTarget ? "target" : "event"] ?? time.location), problem };
}

/** The edited text is not saved, so its line numbers would be misleading. */
function inResult(error: InputError, { file }: Draft): InputError {
  return { ...error, ...whole(file), problem: `after the import, ${error.problem}` };
}

function importSamples({ file, text }: TextFile, draft: Draft, options: ImportOptions): Locate {
  const { name = options.as, of } = parseSeries(options.as) ?? {};
  if (!USES.slice(1).includes(name) || (name === "load" && !/^load(?: of \S+)?$/.test(options.as)))
    throw new InvalidInputError([unknownName(whole("--as"), "use or series", options.as, USES)]);
  const isLoad = name === "load";
  const unit = isLoad ? RATE_UNIT : SERIES[name as SeriesName].unit;
  const { samples, notes } = readSamples(text, file, options.select, unit);
  if (samples.length === 0)
    reject(whole(file), ["the file has no samples", ...notes].join(". ").replace(/\.$/, ""));
  const { toRunUs } = alignTimes(samples[0]!.time, 0, draft, options);
  const all = samples.map(({ time, value }): Point => [toRunUs(time), value * (options.multiply ?? 1)]);
  const kept = clip(all, isLoad ? Infinity : draft.untilUs);
  if (kept.length === 0)
    reject(
      samples[0]!.time.location,
      `no sample is within the run: they are from ${formatSeconds(all[0]![0])} to ${formatSeconds(all.at(-1)![0])} of it; give another start`,
    );
  const points = downsample(kept, isLoad ? MAX_LOAD_POINTS : MAX_OBSERVED_POINTS);
  const outside = all.filter(([us]) => us < 0 || (!isLoad && us > draft.untilUs)).length;
  const peakOf = (some: readonly Point[]): number =>
    round(some.reduce((max, [, value]) => Math.max(max, value), 0));
  draft.notes.unshift(
    `Imported ${pluralize(all.length - outside, "sample")} as ${options.as}, with a peak of ${peakOf(kept)} ${unit}.`,
    ...notes,
    ...(outside > 0 ? [`Left out ${pluralize(outside, "sample")} outside the run.`] : []),
    ...(points === kept
      ? []
      : [
          `Averaged them to ${pluralize(points.length, "point")}, about ${formatTime((points.at(-1)![0] - points[0]![0]) / Math.max(1, points.length - 2))} apart, with a peak of ${peakOf(points)} ${unit}.`,
        ]),
  );
  if (isLoad) setLoad(points, of, draft);
  else setObserved(points, options.as, draft);
  return (error) => inResult(error, draft);
}

/** Returns the points within the run. If a line between two points crosses an end of the run, it is cut there. */
function clip(points: readonly Point[], untilUs: number): Point[] {
  return points.flatMap(([us, value], at): Point[] => {
    const [beforeUs, before] = points[at - 1] ?? [us, value];
    const cuts = [0, untilUs]
      .filter((endUs) => beforeUs < endUs && endUs < us)
      .map((endUs): Point => [endUs, before + ((value - before) * (endUs - beforeUs)) / (us - beforeUs)]);
    return us >= 0 && us <= untilUs ? [...cuts, [us, value]] : cuts;
  });
}

const round = (value: number): number => Number(value.toPrecision(6));

function setLoad(points: readonly Point[], of: string | undefined, draft: Draft): void {
  const { clients } = draft.data;
  const groups = isRecord(clients) ? Object.keys(clients) : [];
  if (of !== undefined && !groups.includes(of))
    throw new InvalidInputError([unknownName(whole("--as"), "client group", of, groups)]);
  if (of === undefined && groups.length > 1)
    reject(whole("--as"), "the scenario has several client groups; name one", {
      accepted: groups.map((group) => `load of ${group}`),
    });
  const path = groups.length === 0 ? ["workload"] : ["clients", of ?? groups[0]!];
  draft.set(
    [...path, "rate"],
    points.map(([us, value]) => [formatSeconds(us), `${round(value)}/s`]),
  );
  draft.extendRun(points.at(-1)![0]);
  const faults = (draft.data["faults"] ?? []) as readonly Record<string, unknown>[];
  if (faults.some((fault) => "load" in fault && fault["disabled"] !== true))
    draft.notes.push("The scenario has `load` faults, which override the imported rate while they last.");
}

function setObserved(points: readonly Point[], series: string, draft: Draft): void {
  draft.set(
    ["view", "observed", series],
    points.map(([us, value]) => [formatSeconds(us), round(value)]),
  );
  if (valueAtPath(draft.data, ["view", "figure"]) === undefined)
    draft.set(["view", "figure"], { kind: "time-series", series: [series] });
}
