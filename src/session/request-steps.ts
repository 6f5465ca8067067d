/** Describes the trace of one request for the web app. This module is loaded on demand. */
import { valuesOf } from "../base/index.ts";
import { soleEndpointOf, UNNAMED, type Cluster, type Span } from "../runtime/index.ts";
import type { RequestSteps, StepInfo, StepsQuery, TracedStep } from "./api.ts";
import type { Timeline } from "./timeline.ts";

/** How long after a request completes to look for its steps, such as abandoned work or a queue's deliveries. */
const LATE_STEP_WINDOW_US = 10_000_000;
/** The maximum number of events to replay. A replay blocks all other calls to the session. */
const MAX_REPLAYED_EVENTS = 100_000;
const MAX_STEPS = 200;

/** Returns the steps of a client operation. A call's client span and server span are merged into one step. */
export function stepsOf(query: StepsQuery, timeline: Timeline): RequestSteps {
  const { cluster, spans } = replay(query, timeline);
  const all = spans.map(([span, depth]) => stepOf(span, depth, cluster)).filter(isNotable);
  return {
    steps: all.slice(0, MAX_STEPS),
    omitted: Math.max(0, all.length - MAX_STEPS),
    untilUs: cluster.nowUs,
  };
}

/** Returns the steps of the last request that each client group started by its time, in the order of their start. */
export function tracedSteps(timesUs: Readonly<Record<string, number>>, timeline: Timeline): TracedStep[] {
  const { history, nodes } = timeline.frontier;
  const invocations = valuesOf(history, 0).filter(({ type }) => type === "invoke");
  const steps = Object.entries(timesUs).flatMap(([group, untilUs]) => {
    const index = invocations.findLastIndex(
      ({ node, timeUs }) => timeUs <= untilUs && nodes[node]!.spec.group === group,
    );
    if (index < 0) return [];
    const { event, timeUs, node } = invocations[index]!;
    const { spans } = replay({ index, invokeEvent: event, completeUs: timeUs }, timeline);
    return spans.flatMap(([span]): TracedStep[] => {
      const { name, peer, attributes, startUs, end } = span;
      const endUs = end?.timeUs ?? Infinity;
      const step = { operation: index, startUs, endUs, hasFailed: end?.error !== undefined };
      if (span.kind === "client") return [{ ...step, kind: "call", node: peer!, resource: "" }];
      if ((name !== "hold" && name !== "wait") || endUs === startUs) return [];
      return [{ ...step, kind: name, node, resource: String(attributes!["resource"]) }];
    });
  });
  return steps.sort((a, b) => a.startUs - b.startUs);
}

type NestedSpan = readonly [span: Span, depth: number];

/** Replays an operation, and returns its spans in pre-order, without the server spans. */
function replay(
  { index, invokeEvent, completeUs }: StepsQuery,
  timeline: Timeline,
): { readonly cluster: Cluster; readonly spans: readonly NestedSpan[] } {
  const cluster = timeline.withSpans(invokeEvent, completeUs + LATE_STEP_WINDOW_US, MAX_REPLAYED_EVENTS);
  const spans = cluster.recorder.spans!.all().filter(({ startEvent }) => startEvent >= invokeEvent);
  const children = Map.groupBy(spans, ({ parent }) => parent);
  const spansIn = ({ id }: Span, depth: number): NestedSpan[] =>
    (children.get(id) ?? []).flatMap((span): NestedSpan[] =>
      span.kind === "server" ? spansIn(span, depth) : [[span, depth], ...spansIn(span, depth + 1)],
    );
  const root = spans.find(
    ({ name, attributes }) => name === "request" && attributes?.["operation"] === index,
  );
  return { cluster, spans: root === undefined ? [] : spansIn(root, 0) };
}

/** Returns false for successful work that takes no time, which would only clutter the list. */
function isNotable({ kind, startUs, endUs, error }: StepInfo): boolean {
  return kind !== "work" || endUs > startUs || error !== undefined;
}

function stepOf(span: Span, depth: number, cluster: Cluster): StepInfo {
  const { id, startEvent: event, startUs, end } = span;
  const [kind, text] =
    span.kind === "client" ? (["call", describeCall(span, cluster)] as const) : describe(span);
  return { id, depth, kind, text, event, startUs, endUs: end?.timeUs ?? Infinity, error: end?.error };
}

function describeCall({ name, peer, attributes }: Span, { nodes }: Cluster): string {
  const { program, spec } = nodes[peer!]!;
  // Show the endpoint name only if the callee uses it. A system without endpoints serves all requests in the same way.
  const isNamed = program.store !== undefined || program.server?.endpoints?.(spec.options) !== undefined;
  const attempt = Number(attributes!["attempt"]);
  return `call ${spec.group ?? UNNAMED.replica}${isNamed ? `.${soleEndpointOf(spec) ?? name}` : ""}${attempt > 1 ? `, attempt ${attempt}` : ""}`;
}

function describe({ name, attributes = {} }: Span): readonly [kind: StepInfo["kind"], text: string] {
  const { resource, cause, saga, position, key, value } = attributes;
  switch (name) {
    case "work":
      return ["work", name];
    case "queue":
      return ["wait", "wait in the queue"];
    case "wait":
      return ["wait", `wait for ${resource}`];
    case "hold":
      return ["scope", `hold ${resource}`];
    case "fallback":
      return ["scope", `fall back after ${cause}`];
    case "write":
      return ["scope", `update ${key} to ${value}`];
    case "saga":
      return ["scope", `saga ${saga}`];
    case "saga-action":
      return ["scope", `step ${Number(position) + 1}`];
    case "saga-undo":
      return ["scope", `compensate step ${Number(position) + 1}`];
    case "saga-step":
      return ["scope", `step of saga ${saga}`];
    case "saga-compensation":
      return ["scope", `compensation of saga ${saga}`];
    default:
      return ["scope", name];
  }
}
