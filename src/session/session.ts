import { type InputError, ok, type Result, valueAt, valuesOf } from "../base/index.ts";
import { defaultResult, pendingMessages } from "../runtime/index.ts";
import {
  ENGINE,
  findExceededLimit,
  nextWorkCheck,
  loadPrograms,
  loadProgramsOf,
  scenarioFromData,
  type Scenario,
} from "../scenario/index.ts";
import {
  type AttemptInfo,
  type AttemptsQuery,
  type Change,
  type Divergence,
  type FollowQuery,
  type FollowResult,
  type Frame,
  type Progress,
  type RequestSteps,
  type RunInfo,
  type RunReport,
  type SampleRows,
  type ScenarioSource,
  type SessionApi,
  type StepsQuery,
  type StoryLine,
} from "./api.ts";
import { questionWrittenFor, type Branch } from "./branches/branch.ts";
import type { ChangeFunctions, RetentionLimits } from "./branches/branches.ts";
import type { CommonPrefix } from "./branches/divergence.ts";
import type { ExportInput } from "./exports/export-input.ts";
import type * as FaultSpans from "./fault-spans.ts";
import { frameOf } from "./frame.ts";
import { fileNameOf, runInfo } from "./run-info.ts";
import type { Timeline } from "./timeline.ts";
import { openRun, saveTree, type OpenedRun } from "./branches/saved.ts";

interface SessionState extends OpenedRun {
  /**
   * For each pair of branches that has been compared, how many leading trace records and history entries were found to
   * be identical, so that the next comparison can resume there. The key is the two branch IDs, separated by a space.
   */
  readonly equal: Map<string, CommonPrefix>;
}

/** The number of new values of time series after which `advance` returns, because the page fetches them as dense rows. */
const MAX_SAMPLED_VALUES = 4_000_000;
/** Maximum number of records per response. Copying them takes a few milliseconds. */
const MAX_RECORDS = 40_000;
/** Number of events between wall-clock checks. */
const EVENTS_PER_SLICE = 1_000;

/**
 * Creates the controller behind the web app. `nowMs` is the wall clock, which only paces `advance`. No result depends
 * on it or on the retention limits.
 */
export function createSession(nowMs: () => number, retention: RetentionLimits = {}): SessionApi {
  let open: SessionState | undefined;
  const current = (): SessionState => {
    if (open === undefined) throw new Error("no scenario is open");
    return open;
  };
  const begin = (
    opened: Result<OpenedRun, readonly InputError[]>,
  ): Result<RunInfo, readonly InputError[]> => {
    if (!opened.ok) return opened;
    open = { ...opened.value, equal: new Map() };
    return ok(infoOf(open, open.branches.active));
  };
  const shownBranch = (id: number | undefined): Branch => branchOf(current(), id);
  /** Serializes calls in arrival order, even while one of them waits for a scenario's modules to load. */
  let before: Promise<unknown> = Promise.resolve();
  const enqueue = <T>(compute: () => T): Promise<Awaited<T>> => before.then(compute) as Promise<Awaited<T>>;
  /** Enqueues a call and blocks later calls until it has finished. */
  const enqueueExclusive = <T>(compute: () => Promise<T>): Promise<T> => {
    const pendingResult = before.then(compute);
    before = pendingResult.catch(() => undefined);
    return pendingResult;
  };
  const enqueueParse = <T>(read: () => MaybePromise<Read<T>>): Promise<Read<T>> =>
    enqueueExclusive(() => retryAfterFullLoad(read));
  const api: SessionApi = {
    async prepare() {
      // Ignore failures. Any call that needs the module imports it again.
      await import("./branches/change.ts").catch(() => undefined);
    },
    open: (source) =>
      enqueueParse(async () => {
        const scenario = await parseWithoutYaml(source);
        if (scenario !== undefined) return begin(openRun(source, scenario, retention));
        const { loadProgramsIn, openSource } = await import("./branches/open-saved.ts");
        await loadProgramsIn(source.text);
        return begin(openSource(source, retention));
      }),
    restore: (saved) =>
      enqueueParse(async () => {
        const { loadProgramsIn, openSaved } = await import("./branches/open-saved.ts");
        await loadProgramsIn(saved.text);
        return begin(openSaved(saved, retention));
      }),
    save: () => enqueue(() => saveTree(current())),
    advance: (wallMs, branch, awaitedUs = Infinity) =>
      enqueueExclusive(() => advance(current(), shownBranch(branch), wallMs, awaitedUs, nowMs)),
    frame: ({ event, hash, branch }) =>
      enqueue(() => frameAt(current(), shownBranch(branch), event, hash === true)),
    event: (index, branch) =>
      enqueueExclusive(async () => {
        const { eventDetail } = await import("./event-detail.ts");
        return eventDetail(current().branches.timelineOf(shownBranch(branch)), index);
      }),
    edit: (change) => enqueueParse(async () => edit(current(), change, await import("./branches/change.ts"))),
    undo: () => enqueue(() => goTo(current(), (shown) => current().branches.before(shown))),
    redo: () => enqueue(() => goTo(current(), (shown) => current().branches.after(shown))),
    show: (branch, fresh) => enqueue(() => choose(current(), shownBranch(branch), fresh === true)),
    info: (branch, fresh) => enqueue(() => describeBranch(current(), shownBranch(branch), fresh === true)),
    rename: (branch, name) => enqueue(() => rename(current(), shownBranch(branch), name)),
    remove: (branch) => enqueue(() => remove(current(), shownBranch(branch))),
    samples: (from, branch) => enqueue(() => samplesFrom(current(), shownBranch(branch), from)),
    forecast: () => enqueue(async () => (await import("./evaluate.ts")).forecast(shownBranch(undefined))),
    evaluate: (branch) => enqueue(() => evaluate(current(), shownBranch(branch))),
    measure: () =>
      enqueue(async () => {
        const branch = shownBranch(undefined);
        const { frontier } = current().branches.timelineOf(branch);
        return (await import("./evaluate.ts")).measure(branch, frontier);
      }),
    evaluateOrDefer: (branch) => enqueue(() => evaluateOrDefer(current(), shownBranch(branch))),
    async evaluateDeferred({ deferred, events }, onProgress) {
      const { MAX_EXTRA_EVENTS } = await import("./evaluate.ts");
      await api.restore(deferred);
      const branch = shownBranch(undefined);
      const timeline = current().branches.timelineOf(branch);
      const report = (extraEvents: number): void =>
        onProgress(Math.min(1, (timeline.events + extraEvents) / (events + MAX_EXTRA_EVENTS)));
      let last: Progress;
      do {
        last = await api.advance(Infinity);
        report(0);
      } while (!last.done && last.budget === undefined);
      return evaluate(current(), branch, false, report);
    },
    story: (of, branch) => enqueue(() => story(current(), shownBranch(branch), of)),
    attempts: (of, branch) => enqueue(() => attempts(current(), shownBranch(branch), of)),
    steps: (of, branch) => enqueue(() => steps(current(), shownBranch(branch), of)),
    diagrams: () =>
      enqueue(async () => {
        const [{ architectureOf }, { sequencesOf }] = await Promise.all([
          import("./diagrams/architecture.ts"),
          import("./diagrams/sequence.ts"),
        ]);
        const branch = shownBranch(undefined);
        const sequences = sequencesOf(current().branches.timelineOf(branch), branch);
        return { architecture: architectureOf(branch.scenario), sequences };
      }),
    follow: (of, branch) => enqueue(() => followRequests(current(), shownBranch(branch), of)),
    divergence: (a, b) => enqueue(() => divergence(current(), shownBranch(a), shownBranch(b))),
    check: (text) =>
      enqueueExclusive(async () => {
        // `check` validates scenario text while the user types. Load the code of all programs now, because the user may
        // type the name of any of them.
        const [{ findErrors }] = await Promise.all([import("./branches/open-saved.ts"), loadPrograms()]);
        return findErrors(text, open?.source.file ?? "scenario.yaml");
      }),
    capacity: (text, addsSimulated) =>
      enqueueExclusive(async () => {
        const [{ capacityOf }] = await Promise.all([import("./capacity.ts"), loadPrograms()]);
        return capacityOf(text, open?.branches.active, addsSimulated);
      }),
    async exportRun(format, branch) {
      const facts = await enqueueExclusive(() => snapshotForExport(current(), shownBranch(branch)));
      const timeline = open?.branches.get(branch ?? open.branches.active.id)?.timeline;
      const { exportRun } = await import("./exports/export-run.ts");
      const file = await exportRun(format, facts);
      timeline?.pack();
      return file;
    },
  };
  return api;
}

/**
 * Builds a scenario from YAML that was already parsed at build time (`data`), as it is for the gallery's scenarios.
 * Returns undefined if the YAML parser is needed, because there is no such data or there are overrides to apply.
 */
async function parseWithoutYaml({
  file,
  text,
  data,
  set = [],
}: ScenarioSource): Promise<Scenario | undefined> {
  if (data === undefined || set.length > 0) return undefined;
  await loadProgramsOf(data);
  return scenarioFromData({ file, text, data });
}

type Read<T> = Result<T, readonly InputError[]>;
type MaybePromise<T> = T | Promise<T>;

/**
 * Runs `read` and, if it fails, retries after loading all programs. The scenario may refer to a program that was not
 * loaded yet, and an error message may list all programs.
 */
async function retryAfterFullLoad<T>(read: () => MaybePromise<Read<T>>): Promise<Read<T>> {
  const first = await read();
  return first.ok || !(await loadPrograms()) ? first : read();
}

function branchOf({ branches }: SessionState, id: number | undefined): Branch {
  if (id === undefined) return branches.active;
  const branch = branches.get(id);
  if (branch === undefined) throw new Error(`there is no branch ${id}`);
  return branch;
}

/**
 * The module `fault-spans.ts`, which computes when each fault starts and ends. It is imported only when a run reaches
 * its first fault, so that runs without faults do not have to load it.
 */
let faultSpans: typeof FaultSpans | undefined;

async function advance(
  open: SessionState,
  branch: Branch,
  wallMs: number,
  awaitedUs: number,
  nowMs: () => number,
): Promise<Progress> {
  const endMs = nowMs() + Math.min(wallMs, 200);
  const timeline = open.branches.timelineOf(branch);
  const { scenario } = branch;
  let done = false;
  let exceeded: string | undefined;
  const { samples } = timeline.frontier;
  const maxSamples = samples.taken.length + MAX_SAMPLED_VALUES / samples.width;
  while (
    !done &&
    exceeded === undefined &&
    nowMs() < endMs &&
    samples.taken.length < maxSamples &&
    timeline.trace.length - branch.sent.records < MAX_RECORDS
  ) {
    const slice = EVENTS_PER_SLICE - (timeline.events % EVENTS_PER_SLICE);
    done = timeline.advance(
      Math.min(slice, Math.max(1, scenario.limits.events - timeline.events)),
      nextWorkCheck(timeline.frontier),
    );
    // The page keeps its own copy of the samples, which takes about a byte per value.
    const otherBytes = timeline.checkpointBytes + samples.taken.length * samples.width;
    if (!done) exceeded = findExceededLimit(scenario, timeline.frontier, otherBytes);
    if (timeline.frontier.nowUs > awaitedUs) break;
  }
  let result = progress(branch, done, exceeded);
  const trace = scenario.document.view?.figure?.trace;
  if (result.done && trace !== undefined && !timeline.isCounted) {
    const { tracedSteps } = await import("./request-steps.ts");
    result = { ...result, traced: tracedSteps(trace, timeline) };
  }
  if (timeline.frontier.conditionCount === 0) return result;
  const hasStopped = done || exceeded !== undefined;
  if (faultSpans === undefined) {
    const loading = import("./fault-spans.ts").then((module) => (faultSpans = module));
    // If the run has stopped, this is the last call to `advance`, and its result must include the faults. In that case,
    // wait for the module to load. Otherwise, do not wait, and ignore a load error: a later call reports the faults.
    await (hasStopped ? loading : void loading.catch(() => undefined));
  }
  const faults = faultSpans?.updatedSpans(timeline, branch.sent, hasStopped);
  return faults === undefined ? result : { ...result, faults };
}

function progress(branch: Branch, done: boolean, budget: string | undefined): Progress {
  const { sent } = branch;
  const timeline = branch.timeline!;
  const { frontier, trace } = timeline;
  const columns = trace.columns(sent.records, sent.records + MAX_RECORDS);
  const notes = mapToRecords(timeline, valuesOf(frontier.notes, sent.notes));
  const history = valuesOf(frontier.history, sent.history);
  const violations = mapToRecords(timeline, frontier.violations.slice(sent.violations));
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
 * Converts the `event` field of annotations or violations from an event number to an index in the trace. The two differ
 * only if the run records just metrics (`run.record: metrics`), because each trace record then covers many events.
 * Drops the items whose event is not covered by a record yet.
 */
function mapToRecords<T extends { readonly event: number }>(
  timeline: Timeline,
  items: readonly T[],
): readonly T[] {
  if (!timeline.isCounted) return items;
  const known = items.map((item) => ({ ...item, event: timeline.recordOf(item.event) }));
  return known.filter(({ event }) => event < timeline.trace.length);
}

function frameAt(open: SessionState, branch: Branch, event: number, hash: boolean): Frame {
  const timeline = open.branches.timelineOf(branch);
  const { trace, isCounted } = timeline;
  const records = Math.max(0, Math.min(event + 1, trace.length));
  const frame = frameOf(timeline.at(records), isCounted ? undefined : trace, hash);
  return isCounted && records > 0
    ? { ...frame, event: records - 1, timeUs: trace.timeUs(records - 1) }
    : frame;
}

function samplesFrom(open: SessionState, branch: Branch, from: number): SampleRows {
  const { samples } = open.branches.timelineOf(branch).frontier;
  const { columns, taken, gauges } = samples;
  const rows = valuesOf(taken, from);
  const width = columns.length + (gauges?.probes.length ?? 0);
  const values = new Float64Array(rows.length * width);
  const defaults = gauges?.probes.map(defaultResult) ?? [];
  rows.forEach((row, index) => {
    samples.readRow(values.subarray(index * width), row);
    if (gauges === undefined) return;
    const start = index * width + columns.length;
    const { probes, results } = valueAt(gauges.intervals, from + index)!;
    values.set(defaults, start);
    probes.forEach((probe, at) => (values[start + probe] = results[at]!));
  });
  return { timesUs: Float64Array.from(rows, ({ timeUs }) => timeUs), values };
}

function edit(
  open: SessionState,
  change: Change,
  changing: ChangeFunctions,
): Result<RunInfo, readonly InputError[]> {
  const edited = open.branches.edit(change, changing);
  if (!edited.ok) return edited;
  const { branch, keepFrom } = edited.value;
  return ok(infoOf(open, branch, keepFrom));
}

function goTo(open: SessionState, where: (shown: Branch) => Branch | undefined): RunInfo {
  const target = where(open.branches.active);
  return target === undefined ? infoOf(open, open.branches.active) : show(open, target, false);
}

/** Unlike undo, choosing a replaced branch returns it to the tree, so that a comparison with its successor is saved. */
function choose(open: SessionState, branch: Branch, fresh: boolean): RunInfo {
  if (branch !== open.branches.active) branch.isReplaced = false;
  return show(open, branch, fresh);
}

function show(open: SessionState, branch: Branch, fresh: boolean): RunInfo {
  open.branches.show(branch);
  return describeBranch(open, branch, fresh);
}

function describeBranch(open: SessionState, branch: Branch, fresh: boolean): RunInfo {
  if (fresh) branch.sent = { records: 0, notes: 0, history: 0, violations: 0 };
  return infoOf(open, branch);
}

function rename(open: SessionState, branch: Branch, name: string): RunInfo {
  const trimmedName = name.trim().slice(0, 80);
  if (trimmedName !== "") open.branches.rename(branch, trimmedName);
  return infoOf(open, open.branches.active);
}

function remove(open: SessionState, branch: Branch): RunInfo {
  open.branches.remove(branch);
  return infoOf(open, open.branches.active);
}

/** Returns the causes of a violation. Imports `story.ts` on first use. */
async function story(
  open: SessionState,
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

async function attempts(
  open: SessionState,
  branch: Branch,
  of: AttemptsQuery,
): Promise<readonly AttemptInfo[]> {
  const { attemptsOf } = await import("./attempts.ts");
  const { frontier, trace } = open.branches.timelineOf(branch);
  return attemptsOf(of, frontier, trace);
}

async function steps(open: SessionState, branch: Branch, of: StepsQuery): Promise<RequestSteps> {
  const { stepsOf } = await import("./request-steps.ts");
  return stepsOf(of, open.branches.timelineOf(branch));
}

async function followRequests(open: SessionState, branch: Branch, of: FollowQuery): Promise<FollowResult> {
  const { follow } = await import("./follow.ts");
  return follow(of, open.branches.timelineOf(branch).trace);
}

async function divergence(open: SessionState, a: Branch, b: Branch): Promise<Divergence | undefined> {
  const { findBranchDivergence } = await import("./branches/divergence.ts");
  const key = `${a.id} ${b.id}`;
  const equal = open.equal.get(key) ?? { records: 0, entries: 0 };
  open.equal.set(key, equal);
  const { branches } = open;
  return findBranchDivergence(branches.timelineOf(a), branches.timelineOf(b), equal);
}

function infoOf(open: SessionState, branch: Branch, keepFrom = branch.id): RunInfo {
  const { branches, source, notice } = open;
  return runInfo(branch, branches.timelineOf(branch).frontier, {
    main: branches.main,
    restructuredText: branches.lastRestructured(branch)?.scenario.text,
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
async function evaluate(
  open: SessionState,
  branch: Branch,
  mayDefer = false,
  onProgress?: (extraEvents: number) => void,
): Promise<RunReport> {
  const { evaluateBranch } = await import("./evaluate.ts");
  const timeline = open.branches.timelineOf(branch);
  try {
    return evaluateBranch(branch, timeline.frontier, mayDefer, onProgress);
  } finally {
    timeline.pack();
  }
}

async function evaluateOrDefer(
  open: SessionState,
  branch: Branch,
): ReturnType<SessionApi["evaluateOrDefer"]> {
  const { DeferredError } = await import("./evaluate.ts");
  try {
    return await evaluate(open, branch, true);
  } catch (error) {
    if (error instanceof DeferredError)
      return { deferred: saveTree(open, branch), events: open.branches.timelineOf(branch).events };
    throw error;
  }
}

/** Returns a snapshot of the run for an export. */
async function snapshotForExport(open: SessionState, branch: Branch): Promise<ExportInput> {
  const { faultSpansOf } = await import("./fault-spans.ts");
  const { snapshotOf } = await import("./exports/export-input.ts");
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
