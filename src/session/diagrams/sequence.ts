/** Chooses requests of a run, and turns their spans and protocol messages into the steps of sequence diagrams. */
import { reachable } from "../../base/index.ts";
import {
  EventKind,
  isDrop,
  isMessage,
  soleEndpointOf,
  type Cluster,
  type Span,
} from "../../runtime/index.ts";
import { plannedFaults } from "../../scenario/index.ts";
import type { Branch } from "../branches/branch.ts";
import type { Timeline } from "../timeline.ts";
import type { RequestSequence, SequenceMessage, SequenceStep } from "./diagram-data.ts";

/** Requests are taken from this many events. A window without a finished request grows up to the maximum. */
const WINDOW_EVENTS = 30_000;
const MAX_WINDOW_EVENTS = 300_000;
const MAX_PARTICIPANTS = 8;
const MAX_CALLS = 16;
const MAX_MESSAGES = 16;

/** A replayed part of a run. Record 0 of the cluster's trace is `firstEvent`. */
interface Window {
  readonly cluster: Cluster;
  readonly firstEvent: number;
  /** The root spans of the requests that started and ended in the window. */
  readonly requests: readonly Span[];
  readonly childrenOf: (span: Span) => readonly Span[];
}

/** Returns a successful request from the start of a run, and the first that is retried or fails after its first fault. */
export function sequencesOf(timeline: Timeline, { scenario, seed }: Branch): RequestSequence[] {
  // The crash that implements `initiallyDown` has no entry.
  const firstFaultUs = plannedFaults(scenario, seed)
    .filter(({ disabled, entry, atUs }) => !disabled && (entry !== undefined || atUs > 0))
    .reduce((us, { atUs }) => Math.min(us, atUs), Infinity);
  const early = windowAt(timeline, 0);
  const late = firstFaultUs === Infinity ? early : windowAt(timeline, firstFaultUs);
  const successful = findSuccessful(early, firstFaultUs);
  const troubled = findTroubled(late);
  return [
    ...(successful === undefined ? [] : [toSequence("successful", successful, early)]),
    ...(troubled === undefined ? [] : [toSequence("troubled", troubled, late)]),
  ];
}

function windowAt(timeline: Timeline, fromUs: number): Window {
  const cluster = timeline.replayBefore(fromUs);
  const firstEvent = cluster.events;
  const { nowUs, events } = timeline.frontier;
  cluster.run(Math.min(fromUs, nowUs), events);
  const start = cluster.events;
  for (let count = WINDOW_EVENTS; ; count += WINDOW_EVENTS) {
    cluster.run(nowUs, Math.min(start + count, events));
    const spans = cluster.recorder.spans!.all().filter(({ startEvent }) => startEvent >= firstEvent);
    const requests = spans.filter(
      ({ kind, name, end }) => kind === "internal" && name === "request" && (end?.timeUs ?? -1) >= fromUs,
    );
    if (requests.length === 0 && count < MAX_WINDOW_EVENTS && cluster.events < events) continue;
    const children = Map.groupBy(spans, ({ parent }) => parent);
    return { cluster, firstEvent, requests, childrenOf: ({ id }) => children.get(id) ?? [] };
  }
}

/** Returns the attempts that a span causes, directly or not, in breadth-first order. */
function allCallsIn(root: Span, window: Window): Span[] {
  return [...reachable([root], (span) => callsIn(span, window))].slice(1);
}

/** Returns the attempts that a request or call causes directly, in the order of their start. */
function callsIn(span: Span, window: Window): Span[] {
  const isCall = (one: Span): boolean => one !== span && one.kind === "client";
  return [...reachable([span], (one) => (isCall(one) ? [] : window.childrenOf(one)))]
    .filter(isCall)
    .sort((a, b) => a.startOrder - b.startOrder);
}

const attemptOf = ({ attributes }: Span): number => Number(attributes!["attempt"]);
const durationOf = ({ startUs, end }: Span): number => end!.timeUs - startUs;

/** Prefers requests before the first fault, without errors, that reach many systems, and writes. Takes the median latency. */
function findSuccessful(window: Window, firstFaultUs: number): Span | undefined {
  const scored = window.requests.flatMap((root) => {
    const calls = allCallsIn(root, window);
    if (root.end!.error !== undefined || calls.length === 0) return [];
    const isClean = calls.every((call) => call.end !== undefined && call.end.error === undefined);
    const systems = new Set(calls.map(({ peer }) => window.cluster.nodes[peer!]!.spec.group)).size;
    const isEarly = root.end!.timeUs < firstFaultUs;
    return { root, score: [isEarly, isClean, systems, calls[0]!.name !== "read"].map(Number) };
  });
  const compare = (a: (typeof scored)[number], b: typeof a): number =>
    a.score.map((value, at) => b.score[at]! - value).find((difference) => difference !== 0) ?? 0;
  scored.sort((a, b) => compare(a, b) || durationOf(a.root) - durationOf(b.root));
  const best = scored.filter((one) => compare(one, scored[0]!) === 0);
  return best[best.length >> 1]?.root;
}

function findTroubled(window: Window): Span | undefined {
  return (
    window.requests.find((root) => allCallsIn(root, window).some((call) => attemptOf(call) > 1)) ??
    window.requests.find((root) => root.end!.error !== undefined && callsIn(root, window).length > 0)
  );
}

function toSequence(kind: RequestSequence["kind"], root: Span, window: Window): RequestSequence {
  const { cluster, firstEvent } = window;
  const { trace } = cluster.kernel;
  const nodes = new Set([root.node]);
  let omitted = 0;
  /** Returns the items that fit, and adds their nodes to the participants. */
  const admit = <T>(items: readonly T[], max: number, nodesOf: (item: T) => number[] | undefined): T[] => {
    const admitted: T[] = [];
    for (const item of items) {
      const own = admitted.length < max ? nodesOf(item) : undefined;
      if (own === undefined || new Set([...nodes, ...own]).size > MAX_PARTICIPANTS) omitted++;
      else {
        for (const node of own) nodes.add(node);
        admitted.push(item);
      }
    }
    return admitted;
  };
  const all = allCallsIn(root, window);
  const shown = new Set(
    admit(all, MAX_CALLS, ({ node, peer }) => (nodes.has(node) ? [node, peer!] : undefined)),
  );
  const serverOf = (call: Span): Span | undefined =>
    window.childrenOf(call).find((span) => span.kind === "server");
  const owners = new Map<number, Span>();
  for (const call of shown)
    for (const record of protocolMessagesOf(serverOf(call), window)) owners.set(record, call);
  const records = admit([...owners.keys()], MAX_MESSAGES, (at) => [trace.peer(at), trace.node(at)]);
  const messagesOf = Map.groupBy(records, (record) => owners.get(record)!);

  /** The sending event and the receiver of each dropped message. */
  const drops = new Set<string>();
  for (let at = root.startEvent - firstEvent; at < trace.length; at++)
    if (isDrop(trace.kind(at))) drops.add(`${trace.cause(at)} ${trace.node(at)}`);

  const participants = [root.node];
  const indexOf = (node: number): number =>
    participants.includes(node) ? participants.indexOf(node) : participants.push(node) - 1;
  const step = (own: SequenceMessage["kind"], from: number, to: number, text: string, atUs: number) => ({
    kind: own,
    from: indexOf(from),
    to: indexOf(to),
    text,
    afterUs: atUs - root.startUs,
  });
  const nameOf = ({ peer, name }: Span): string => {
    const { program, spec } = cluster.nodes[peer!]!;
    // A service without endpoints serves reads and writes in the same way.
    const isPlain =
      program.display.kind === "service" && program.server?.endpoints?.(spec.options) === undefined;
    return isPlain ? "request" : (soleEndpointOf(spec) ?? name);
  };
  const messageStep = (at: number): SequenceMessage =>
    step(
      trace.kind(at) === EventKind.deliver ? "message" : "lost",
      trace.peer(at),
      trace.node(at),
      cluster.tagNames[trace.tag(at)]!,
      trace.timeUs(trace.cause(at) - firstEvent),
    );
  const endSteps = (call: Span): SequenceStep[] => {
    const { node, peer, end } = call;
    if (end === undefined) return [];
    const at = end.event - firstEvent;
    const hasResponse = trace.kind(at) === EventKind.deliver && serverOf(call)?.end?.outcome !== undefined;
    // The response to another attempt cancels this one.
    return end.error === undefined || (hasResponse && trace.peer(at) === peer && end.error !== "canceled")
      ? [step("response", peer!, node, end.error ?? "ok", end.timeUs)]
      : [step("note", node, node, end.error, end.timeUs)];
  };
  /** The steps that the callers above them do not wait for, such as a queue's deliveries, or work after a timeout. */
  const others: SequenceMessage[] = [];
  const defer = (own: readonly SequenceStep[]): void =>
    void others.push(...own.filter((one) => "text" in one));
  /** Returns the response to an attempt that had timed out, if it arrived during the request. The caller may accept it. */
  const lateSteps = (call: Span): SequenceStep[] => {
    const sent = serverOf(call)?.end;
    if (call.end?.error !== "timeout" || sent?.outcome === undefined) return [];
    const last = Math.min(trace.length - 1, root.end!.event - firstEvent);
    for (let at = Math.max(sent.event, call.end.event) + 1 - firstEvent; at <= last; at++)
      if (
        trace.kind(at) === EventKind.deliver &&
        trace.cause(at) === sent.event &&
        trace.node(at) === call.node
      )
        return [step("response", call.peer!, call.node, `${sent.error ?? "ok"}, late`, trace.timeUs(at))];
    return [];
  };
  const callSteps = (call: Span): SequenceStep[] => {
    const { node, peer, startUs, startEvent, end } = call;
    const text = nameOf(call) + (attemptOf(call) > 1 ? `, attempt ${attemptOf(call)}` : "");
    const isLost = serverOf(call) === undefined && drops.has(`${startEvent} ${peer!}`);
    const inner = callsIn(call, window).filter((one) => shown.has(one));
    const isLate = ({ startOrder }: Span): boolean => startOrder > (end?.order ?? Infinity);
    defer(inner.filter(isLate).flatMap(callSteps));
    const innerSteps = (one: Span): SequenceStep[] => {
      const own = callSteps(one);
      if ((one.end?.timeUs ?? Infinity) > (end?.timeUs ?? Infinity)) defer(own.splice(1));
      return own;
    };
    const messages = (messagesOf.get(call) ?? []).map(messageStep);
    const endUs = (end?.timeUs ?? Infinity) - root.startUs;
    defer([...messages.filter(({ afterUs }) => afterUs > endUs), ...lateSteps(call)]);
    return [
      step(isLost ? "lost" : "call", node, peer!, text, startUs),
      ...interleave(
        arrange(
          inner.filter((one) => !isLate(one)),
          innerSteps,
        ),
        messages.filter(({ afterUs }) => afterUs <= endUs),
      ),
      ...endSteps(call),
    ];
  };
  const steps = arrange(
    callsIn(root, window).filter((call) => shown.has(call)),
    callSteps,
  );
  return {
    kind,
    startUs: root.startUs,
    endUs: root.end!.timeUs,
    error: root.end!.error,
    participants: participants.map((node) => cluster.nameOf(node)),
    steps: interleave(steps, others),
    omitted,
  };
}

/** Inserts messages by their times, but not into `par` blocks. */
function interleave(steps: readonly SequenceStep[], messages: readonly SequenceMessage[]): SequenceStep[] {
  let pending = messages.toSorted((a, b) => a.afterUs - b.afterUs);
  const merged: SequenceStep[] = [];
  let depth = 0;
  for (const [index, step] of steps.entries()) {
    if (depth === 0) {
      const { afterUs } = steps.slice(index).find((one) => "text" in one)!;
      merged.push(...pending.filter((one) => one.afterUs < afterUs));
      pending = pending.filter((one) => one.afterUs >= afterUs);
    }
    merged.push(step);
    depth += Number(step.kind === "par") - Number(step.kind === "end");
  }
  return [...merged, ...pending];
}

/** Returns the steps of sibling calls. Calls that overlap in time go into the branches of a `par` block. */
function arrange(calls: readonly Span[], stepsOf: (call: Span) => SequenceStep[]): SequenceStep[] {
  const endOf = (branch: readonly Span[]): number => branch.at(-1)!.end?.order ?? Infinity;
  const blocks: Span[][][] = [];
  for (const call of calls) {
    const branches = blocks.at(-1) ?? [];
    const ended = branches.filter((branch) => endOf(branch) < call.startOrder);
    if (ended.length === branches.length) blocks.push([[call]]);
    else if (ended.length === 0) branches.push([call]);
    else ended.sort((a, b) => endOf(b) - endOf(a))[0]!.push(call);
  }
  return blocks.flatMap((branches): SequenceStep[] => {
    if (branches.length === 1) return branches[0]!.flatMap(stepsOf);
    const steps = branches.flatMap((branch, index): SequenceStep[] => [
      { kind: index === 0 ? "par" : "and" },
      ...branch.flatMap(stepsOf),
    ]);
    return [...steps, { kind: "end" }];
  });
}

/**
 * Returns the records of the messages between a system's replicas that were sent while it served a request, in the order
 * of their sends. They have no spans, so it takes those that the request's arrival causes and those that cause its response.
 */
function protocolMessagesOf(server: Span | undefined, { cluster, firstEvent }: Window): number[] {
  if (server === undefined) return [];
  const { trace } = cluster.kernel;
  const { spec, program } = cluster.nodes[server.node]!;
  if ((program.display.kind ?? "store") !== "store") return [];
  const isReplica = (node: number): boolean =>
    cluster.nodes[node]?.spec.kind === "replica" && cluster.nodes[node].spec.group === spec.group;
  const causeOf = (at: number): number => trace.cause(at) - firstEvent;
  const first = server.startEvent - firstEvent;
  const last = server.end?.outcome === undefined ? undefined : server.end.event - firstEvent;
  const related = new Set([first]);
  for (let at = first + 1; at < trace.length; at++) {
    const cause = causeOf(at);
    // Of a request that gets no response, only the first messages are known to belong to it.
    const isInTime = last === undefined ? cause === first : cause <= last;
    if (isInTime && related.has(cause) && isReplica(trace.node(at))) related.add(at);
  }
  for (let at = last ?? first; at > first && at < trace.length; at = causeOf(at)) related.add(at);
  return [...related]
    .filter((at) => isMessage(trace.kind(at)) && causeOf(at) >= first && isReplica(trace.peer(at)))
    .sort((a, b) => causeOf(a) - causeOf(b) || trace.node(a) - trace.node(b));
}
