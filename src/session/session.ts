import { countLeading, type InputError, ok, type Result, valueAt, valuesOf } from "../base/index.ts";
import { pendingMessages } from "../runtime/index.ts";
import { NO_NODE } from "../kernel/index.ts";
import { ENGINE, findExceeded, loadRest, loadYamlParser, parseScenario } from "../scenario/index.ts";
import type {
  AttemptInfo,
  AttemptsOf,
  Change,
  Divergence,
  EventDetail,
  Followed,
  FollowOf,
  Frame,
  Judgement,
  Progress,
  RunInfo,
  SampleRows,
  SessionApi,
  StoryLine,
} from "./api.ts";
import type { Branch } from "./branch.ts";
import type { Changing, Keeping } from "./branches.ts";
import type { Equal } from "./divergence.ts";
import type { ExportFacts } from "./exports/facts.ts";
import type * as FaultSpans from "./fault-spans.ts";
import { frameOf } from "./frame.ts";
import { questionWrittenFor } from "./replaced-scenario.ts";
import { fileNameOf, runInfo } from "./run-info.ts";
import type { Timeline } from "./timeline.ts";
import { openSource, saveTree, type Opened } from "./saved.ts";
import { eventDetail, noteText } from "./words.ts";

interface Open extends Opened {
  /** The known common prefix of each compared pair of branches. */
  readonly equal: Map<string, Equal>;
}

/** Maximum number of records per response. Copying them takes a few milliseconds. */
const MOST_RECORDS = 40_000;
/** Number of events between wall-clock checks. */
const SLICE = 1_000;

/**
 * Creates the controller behind the web app. `nowMs` is the wall clock, which only paces `advance`. No result depends
 * on it or on the retention limits.
 */
export function createSession(nowMs: () => number, keeping: Keeping = {}): SessionApi {
  let open: Open | undefined;
  const current = (): Open => {
    if (open === undefined) throw new Error("no scenario is open");
    return open;
  };
  const begin = (opened: Result<Opened, readonly InputError[]>): Result<RunInfo, readonly InputError[]> => {
    if (!opened.ok) return opened;
    open = { ...opened.value, equal: new Map() };
    return ok(infoOf(open, open.branches.shown));
  };
  const shownBranch = (id: number | undefined): Branch => branchOf(current(), id);
  /** Serializes calls in arrival order, even while one of them waits for a scenario's modules to load. */
  let before: Promise<unknown> = Promise.resolve();
  const answer = <T>(compute: () => T): Promise<Awaited<T>> => before.then(compute) as Promise<Awaited<T>>;
  /** Enqueues a call and blocks later calls until it has finished. */
  const answerAlone = <T>(compute: () => Promise<T>): Promise<T> => {
    const answered = before.then(compute);
    before = answered.catch(() => undefined);
    return answered;
  };
  const answerRead = <T>(read: () => MaybeLater<Read<T>>): Promise<Read<T>> =>
    answerAlone(() => readWithRest(read));
  return {
    async prepare() {
      // Ignore failures. Any call that needs the module imports it again.
      await withParser(import("./change.ts")).catch(() => undefined);
    },
    open: (source) =>
      answerRead(async () => {
        const isRead = source.data !== undefined && (source.set ?? []).length === 0;
        if (!isRead) await loadYamlParser();
        return begin(openSource(source, keeping));
      }),
    restore: (saved) =>
      answerRead(async () => begin((await withParser(import("./open-saved.ts"))).openSaved(saved, keeping))),
    save: () => answer(() => saveTree(current())),
    advance: (wallMs, branch) => answerAlone(() => advance(current(), shownBranch(branch), wallMs, nowMs)),
    frame: ({ event, hash, branch }) =>
      answer(() => frameAt(current(), shownBranch(branch), event, hash === true)),
    event: (index, branch) => answer(() => detailOf(current(), shownBranch(branch), index)),
    edit: (change) =>
      answerRead(async () => edit(current(), change, await withParser(import("./change.ts")))),
    undo: () => answer(() => goTo(current(), (shown) => current().branches.before(shown))),
    redo: () => answer(() => goTo(current(), (shown) => current().branches.after(shown))),
    show: (branch, fresh) => answer(() => show(current(), shownBranch(branch), fresh === true)),
    info: (branch, fresh) => answer(() => tell(current(), shownBranch(branch), fresh === true)),
    rename: (branch, name) => answer(() => rename(current(), shownBranch(branch), name)),
    remove: (branch) => answer(() => remove(current(), shownBranch(branch))),
    samples: (from, branch) => answer(() => samplesFrom(current(), shownBranch(branch), from)),
    judge: (branch) => answer(() => judgementOf(current(), shownBranch(branch))),
    story: (of, branch) => answer(() => story(current(), shownBranch(branch), of)),
    attempts: (of, branch) => answer(() => attempts(current(), shownBranch(branch), of)),
    follow: (of, branch) => answer(() => followed(current(), shownBranch(branch), of)),
    divergence: (a, b) => answer(() => divergence(current(), shownBranch(a), shownBranch(b))),
    async check(text) {
      // The user is editing, so load everything now. The next text may refer to any program and should be validated
      // without delay.
      const parsed = await answerRead(async () => {
        await loadRest();
        return parseScenario(text, open?.source.file ?? "scenario.yaml");
      });
      return parsed.ok ? [] : parsed.error;
    },
    async exportRun(format, branch) {
      const facts = await answerAlone(() => factsOf(current(), shownBranch(branch)));
      const { exportRun } = await withParser(import("./exports/export-run.ts"));
      return exportRun(format, facts);
    },
  };
}

/** Loads a module together with the YAML parser. Neither is needed for the first paint. */
async function withParser<T>(part: Promise<T>): Promise<T> {
  const [loaded] = await Promise.all([part, loadYamlParser()]);
  return loaded;
}

type Read<T> = Result<T, readonly InputError[]>;
type MaybeLater<T> = T | Promise<T>;

/**
 * Runs `read` and, if it fails, retries after loading the remaining modules. The scenario may refer to a program that
 * was not loaded yet.
 */
async function readWithRest<T>(read: () => MaybeLater<Read<T>>): Promise<Read<T>> {
  const first = await read();
  return first.ok || !(await loadRest()) ? first : read();
}

function branchOf({ branches }: Open, id: number | undefined): Branch {
  if (id === undefined) return branches.shown;
  const branch = branches.get(id);
  if (branch === undefined) throw new Error(`there is no branch ${id}`);
  return branch;
}

/** Loaded when a run reaches its first fault. */
let faultSpans: typeof FaultSpans | undefined;

async function advance(open: Open, branch: Branch, wallMs: number, nowMs: () => number): Promise<Progress> {
  const endMs = nowMs() + Math.min(wallMs, 200);
  const timeline = open.branches.timelineOf(branch);
  const { scenario } = branch;
  let done = false;
  let exceeded: string | undefined;
  while (
    !done &&
    exceeded === undefined &&
    nowMs() < endMs &&
    timeline.trace.length - branch.sent.records < MOST_RECORDS
  ) {
    const slice = SLICE - (timeline.events % SLICE);
    done = timeline.advance(Math.min(slice, Math.max(1, scenario.limits.events - timeline.events)));
    if (!done) exceeded = findExceeded(scenario, timeline.frontier);
  }
  const result = progress(branch, done, exceeded);
  if (timeline.frontier.conditionCount === 0) return result;
  const hasStopped = done || exceeded !== undefined;
  if (faultSpans === undefined) {
    const loading = import("./fault-spans.ts").then((module) => (faultSpans = module));
    // Only the final response waits for the module, and reports a failure to load it.
    await (hasStopped ? loading : void loading.catch(() => undefined));
  }
  const faults = faultSpans?.updatedSpans(timeline, branch.sent, hasStopped);
  return faults === undefined ? result : { ...result, faults };
}

function progress(branch: Branch, done: boolean, budget: string | undefined): Progress {
  const { sent } = branch;
  const timeline = branch.timeline!;
  const { frontier, trace } = timeline;
  const columns = trace.columns(sent.records, sent.records + MOST_RECORDS);
  const notes = placed(timeline, valuesOf(frontier.notes, sent.notes));
  const history = valuesOf(frontier.history, sent.history);
  const violations = placed(timeline, frontier.violations.slice(sent.violations));
  sent.records += columns.count;
  sent.notes += notes.length;
  sent.history += history.length;
  sent.violations += violations.length;
  const isOver = done && sent.records === trace.length;
  const hasStopped = (done || budget !== undefined) && sent.records === trace.length;
  const pending =
    hasStopped && !timeline.isCounted
      ? pendingMessages(frontier).map(({ from, to, tag, cause, dueUs, arrivalUs }) => ({
          from,
          to,
          tag,
          cause,
          dueUs,
          arrivalUs,
        }))
      : undefined;
  branch.done = isOver;
  // Compute the fingerprint once per branch, because hashing a long log takes half a second.
  branch.fingerprint = isOver ? (branch.fingerprint ?? frontier.fingerprint()) : undefined;
  return {
    columns,
    notes,
    history,
    violations,
    ...(pending === undefined ? {} : { pending }),
    computedUs: isOver ? frontier.spec.untilUs : frontier.nowUs,
    events: frontier.events,
    done: isOver,
    ...(budget === undefined ? {} : { budget }),
    ...(branch.fingerprint === undefined ? {} : { fingerprint: branch.fingerprint }),
  };
}

/**
 * In a metrics-only run, replaces each item's event index with its record index and drops the items that have no record
 * yet.
 */
function placed<T extends { readonly event: number }>(
  timeline: Timeline,
  things: readonly T[],
): readonly T[] {
  if (!timeline.isCounted) return things;
  const known = things.map((thing) => ({ ...thing, event: timeline.recordOf(thing.event) }));
  return known.filter(({ event }) => event < timeline.trace.length);
}

function frameAt(open: Open, branch: Branch, event: number, hash: boolean): Frame {
  const timeline = open.branches.timelineOf(branch);
  const { trace, isCounted } = timeline;
  const records = Math.max(0, Math.min(event + 1, trace.length));
  const frame = frameOf(timeline.at(records), isCounted ? undefined : trace, hash);
  return isCounted && records > 0
    ? { ...frame, event: records - 1, timeUs: trace.timeUs(records - 1) }
    : frame;
}

function detailOf(open: Open, branch: Branch, index: number): EventDetail | undefined {
  const timeline = open.branches.timelineOf(branch);
  const { frontier, trace } = timeline;
  if (!Number.isInteger(index) || index < 0 || index >= trace.length) return undefined;
  const texts: string[] = [];
  for (let at = firstNote(frontier.notes, timeline.eventsAt(index)); at < frontier.notes.length; at++) {
    const note = valueAt(frontier.notes, at)!;
    if (timeline.recordOf(note.event) !== index) break;
    const isOfNobody = note.node === NO_NODE;
    texts.push(isOfNobody ? note.text : noteText(frontier.nameOf(note.node), note));
  }
  return eventDetail(frontier, trace, index, texts);
}

function samplesFrom(open: Open, branch: Branch, from: number): SampleRows {
  const { columns, taken, levels } = open.branches.timelineOf(branch).frontier.samples;
  const rows = valuesOf(taken, from);
  const width = columns.length + (levels?.probes.length ?? 0);
  const values = new Float64Array(rows.length * width);
  rows.forEach((row, index) => {
    values.set(row.values, index * width);
    if (levels) values.set(valueAt(levels.intervals, from + index)!.results, index * width + columns.length);
  });
  return { timesUs: Float64Array.from(rows, ({ timeUs }) => timeUs), values };
}

/** Returns the index of the first annotation at or after `event`. Annotations are sorted by event. */
function firstNote(notes: Notes, event: number): number {
  return countLeading(notes.length, (index) => valueAt(notes, index)!.event < event);
}

type Notes = NonNullable<Branch["timeline"]>["frontier"]["notes"];

function edit(open: Open, change: Change, changing: Changing): Result<RunInfo, readonly InputError[]> {
  const edited = open.branches.edit(change, changing);
  if (!edited.ok) return edited;
  const { branch, keepFrom } = edited.value;
  return ok(infoOf(open, branch, keepFrom));
}

function goTo(open: Open, where: (shown: Branch) => Branch | undefined): RunInfo {
  const target = where(open.branches.shown);
  return target === undefined ? infoOf(open, open.branches.shown) : show(open, target, false);
}

function show(open: Open, branch: Branch, fresh: boolean): RunInfo {
  open.branches.show(branch);
  return tell(open, branch, fresh);
}

function tell(open: Open, branch: Branch, fresh: boolean): RunInfo {
  if (fresh) branch.sent = { records: 0, notes: 0, history: 0, violations: 0 };
  return infoOf(open, branch);
}

function rename(open: Open, branch: Branch, name: string): RunInfo {
  const words = name.trim().slice(0, 80);
  if (words !== "") open.branches.rename(branch, words);
  return infoOf(open, open.branches.shown);
}

function remove(open: Open, branch: Branch): RunInfo {
  open.branches.remove(branch);
  return infoOf(open, open.branches.shown);
}

/** Returns the causes of a violation, loading the module on first use. */
async function story(
  open: Open,
  branch: Branch,
  of: Parameters<SessionApi["story"]>[0],
): Promise<readonly StoryLine[]> {
  const { storyOf } = await import("./story.ts");
  const timeline = open.branches.timelineOf(branch);
  // A metrics-only run has no individual events to report.
  if (timeline.isCounted) return [];
  const { frontier: cluster, trace } = timeline;
  return storyOf(of, { cluster, trace, at: (events) => timeline.at(events) });
}

async function attempts(open: Open, branch: Branch, of: AttemptsOf): Promise<readonly AttemptInfo[]> {
  const { attemptsOf } = await import("./attempts.ts");
  const { frontier, trace } = open.branches.timelineOf(branch);
  return attemptsOf(of, frontier, trace);
}

async function followed(open: Open, branch: Branch, of: FollowOf): Promise<Followed> {
  const { follow } = await import("./follow.ts");
  return follow(of, open.branches.timelineOf(branch).trace);
}

async function divergence(open: Open, a: Branch, b: Branch): Promise<Divergence | undefined> {
  const { divergenceOf } = await import("./divergence.ts");
  const key = `${a.id} ${b.id}`;
  const equal = open.equal.get(key) ?? { records: 0, entries: 0 };
  open.equal.set(key, equal);
  const { branches } = open;
  return divergenceOf(branches.timelineOf(a), branches.timelineOf(b), equal);
}

function infoOf(open: Open, branch: Branch, keepFrom = branch.id): RunInfo {
  const { branches, source, notice } = open;
  return runInfo(branch, branches.timelineOf(branch).frontier, {
    main: branches.main,
    questionWrittenFor: questionWrittenFor(branch, branches.all),
    file: source.file,
    engine: ENGINE,
    branches: branches.infos(),
    canUndo: branches.before(branch) !== undefined,
    canRedo: branches.after(branch) !== undefined,
    keepFrom,
    ...(notice === undefined ? {} : { notice }),
  });
}

/** Evaluates a branch. The checkers are loaded lazily, because they are not needed until the first run finishes. */
async function judgementOf(open: Open, branch: Branch): Promise<Judgement> {
  const { judgeBranch } = await withParser(import("./judge.ts"));
  return judgeBranch(branch, open.branches.timelineOf(branch).frontier);
}

/** Returns a snapshot of the run for an export. */
async function factsOf(open: Open, branch: Branch): Promise<ExportFacts> {
  const { faultSpansOf } = await import("./fault-spans.ts");
  const { snapshotOf } = await import("./exports/facts.ts");
  const { frontier, trace } = open.branches.timelineOf(branch);
  const { scenario, seed, fingerprint } = branch;
  return snapshotOf({
    cluster: frontier,
    trace,
    pending: pendingMessages(frontier),
    faults: faultSpansOf(frontier, trace),
    scenario,
    fileName: fileNameOf(branch, open.source.file, open.branches.infos()),
    seed,
    engine: ENGINE,
    saved: saveTree(open, branch),
    ...(fingerprint === undefined ? {} : { fingerprint }),
  });
}
