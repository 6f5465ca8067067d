/**
 * Replays decisions that were recorded from the controller manager of Kubernetes 1.34.3, while a script reported the
 * status and the metrics of the pods. See docs/replica-sets.md.
 */
import { readFileSync } from "node:fs";
import { afterEach, expect, it, vi } from "vitest";
import type { ControllerState } from "../../src/controllers/replica-set/state.ts";
import type { Fault, NodeId } from "../../src/runtime/index.ts";
import { Control } from "../../src/runtime/node/control.ts";
import { toFault } from "../../src/scenario/compile/fault-plan.ts";
import { createRun } from "../../src/scenario/index.ts";
import { open } from "../scenario/open.ts";
import { simulate, textOf } from "./scenario.ts";

function read<T>(name: string): T[] {
  const lines = readFileSync(`test/controllers/fixtures/${name}.ndjson`, "utf8").trim().split("\n");
  return lines.map((line) => JSON.parse(line) as T);
}

interface Rollout {
  readonly name: string;
  readonly replicas: number;
  readonly maxSurge: string | number;
  readonly maxUnavailable: string | number;
  /** An input, and the ready and desired replicas of each version once the controller has settled. */
  readonly steps: readonly (readonly [input: string, state: string])[];
}

const rollouts = read<Rollout>("rollouts");
/** These often pause the rollout, roll it back, or change the version and the size at once. */
const randomRollouts = read<Rollout>("random-rollouts");
const cases = read<Decision | Trace>("autoscaler");

it("has all recorded cases", () => {
  expect([rollouts.length, cases.length]).toEqual([49, 50]);
});

it.each([...rollouts, ...randomRollouts])(
  "reproduces the rollout %#, $name",
  ({ replicas, maxSurge, maxUnavailable, steps }) => {
    const versions = Array.from({ length: 11 }, (_, index) => `v${index + 2}: {}`).join(", ");
    const shop = `replicas: ${replicas}, maxReplicas: 40, readinessGate: true, versions: { ${versions} }`;
    const faults = `{ at: 0, deploy: shop, version: v1, rolling: { maxSurge: ${maxSurge}, maxUnavailable: ${maxUnavailable} }, disabled: true }`;
    const scenario = open(textOf({ shop, faults, until: "1h" }));
    const { cluster } = createRun(scenario);
    const deployment = toFault(scenario.document.faults[0]!);
    const stateOf = () => cluster.nodeNamed("shop-controller1")!.state as ControllerState;
    const nodes = ["shop-controller"];
    const scale = (count: string): Fault => ({ do: "scale", nodes, system: "shop", replicas: Number(count) });
    const faultsOf = (input: string): Fault[] => {
      const [verb = "", version = "", count] = input.split(" ");
      if (verb === "scale") return [scale(version)];
      if (verb === "apply")
        return [...(count === undefined ? [] : [scale(count)]), { ...deployment, version } as Fault];
      if (version === "") return [{ do: "admin", nodes, request: `${verb}-rollout`, target: [] }];
      const target = cluster.nodes
        .filter(
          ({ spec, phase }) => spec.slot?.version === version && phase !== "gone" && phase !== "draining",
        )
        .filter(({ phase }) => (phase === "ready") === (verb === "unready"))
        .slice(0, Number(count ?? Infinity));
      return [{ do: "admin", nodes, request: verb, target: target.map(({ name }) => name) }];
    };
    let planIndex = 0;
    cluster.run(0);
    const states = steps.map(([input, expected], step) => {
      for (const fault of faultsOf(input))
        cluster.addFault({ atUs: (3 * step + 1) * 1e6, fault }, planIndex++);
      cluster.run((3 * step + 3.5) * 1e6);
      const sets = expected
        .split(" ")
        .map((_, at) => stateOf().sets.find(({ version }) => version === `v${at + 1}`));
      return [input, sets.map((set) => `${set?.ready ?? 0}/${set?.nodes.length ?? 0}`).join(" ")];
    });
    expect(states).toEqual(steps);
  },
);

interface Decision {
  readonly target: number;
  /** The number of pods, their state, and their CPU utilization in percent. */
  readonly pods: readonly (readonly [count: number, state: keyof typeof CREATED, value: number | null])[];
  readonly replicas: number;
}

/** Replaces the CPU counters of the replicas, as the script of the recording did. Null reports no sample. */
function reportCpu(percentOf: (node: NodeId) => number | null): void {
  const counters = new Map<NodeId, number[]>();
  vi.spyOn(Control.prototype, "measure").mockImplementation((node, names) => {
    if (names[0] !== "busy-core-time") return [0];
    const [[busyUs = 0, availableUs = 0], percent] = [counters.get(node) ?? [], percentOf(node)];
    if (percent !== null) counters.set(node, [busyUs + Math.round(percent * 10), availableUs + 1000]);
    return counters.get(node) ?? [0, 0];
  });
}

afterEach(() => void vi.restoreAllMocks());

const NO_LIMITS =
  "{ scaleUp: { policies: [{ type: replicas, value: 100, period: 15s }] }, scaleDown: { stabilizationWindow: 0 } }";
/** The time at which a pod in each state is created, in seconds. The autoscaler decides at 600 s. */
const CREATED = { ready: 0, "unready-old": 0, "never-ready": 1, "unready-young": 500, pending: 590 };

it.each(cases.filter((one) => "pods" in one))(
  "reproduces the autoscaler decision %#",
  ({ target, pods, replicas }) => {
    const all = pods
      .flatMap(([count, state, value]) => Array.from({ length: count }, () => ({ state, value })))
      .sort((a, b) => CREATED[a.state] - CREATED[b.state]);
    const faults = all.flatMap(({ state }, index) => {
      const [at, pod] = [CREATED[state], `shop${index + 1}`];
      const gate = (command: string, delay: number): string =>
        `{ at: ${at + delay}s, admin: shop-controller, command: ${command}, target: ${pod} }`;
      return [
        ...(at > 0 ? [`{ at: ${at}s, scale: shop, to: ${index + 1} }`] : []),
        ...(state === "unready-young" ? [gate("ready", 30)] : []),
        ...(state.startsWith("unready") ? [gate("unready", 40)] : []),
      ];
    });
    const initial = all.filter(({ state }) => CREATED[state] === 0).length;
    const shop = `replicas: ${initial}, maxReplicas: 40, startupTime: 20s, readinessGate: true, autoscale: { target: ${target}%, interval: 600s, behavior: ${NO_LIMITS} }`;
    reportCpu((node) => all[node]!.value);
    const { notes } = simulate({ shop, faults: faults.join(", "), until: "601s" });
    expect(notes("desired-replicas").findLast(({ at }) => at < 600)!.value).toBe(all.length);
    expect(notes("desired-replicas").at(-1)!.value).toBe(replicas);
  },
);

interface Rules {
  readonly stabilizationWindowSeconds: number;
  readonly policies: readonly {
    readonly type: string;
    readonly value: number;
    readonly periodSeconds: number;
  }[];
  readonly selectPolicy: string;
}

interface Trace {
  readonly target: number;
  readonly start: number;
  readonly max: number;
  readonly behavior: Readonly<Record<"scaleUp" | "scaleDown", Rules>>;
  /** The total CPU use in each period of 15 s, in percent of one pod's request. */
  readonly load: readonly number[];
  readonly replicas: readonly number[];
}

it.each(cases.filter((one) => "load" in one))("reproduces the autoscaler trace %#", (trace) => {
  const rulesOf = ({ stabilizationWindowSeconds, policies, selectPolicy }: Rules) => ({
    stabilizationWindow: `${stabilizationWindowSeconds}s`,
    selectPolicy: selectPolicy.toLowerCase(),
    policies: policies.map(({ type, value, periodSeconds }) => ({
      type: type === "Pods" ? "replicas" : "percent",
      value,
      period: `${periodSeconds}s`,
    })),
  });
  const behavior = { scaleUp: rulesOf(trace.behavior.scaleUp), scaleDown: rulesOf(trace.behavior.scaleDown) };
  const shop = `replicas: ${trace.start}, maxReplicas: ${trace.max}, autoscale: { target: ${trace.target}%, behavior: ${JSON.stringify(behavior)} }`;
  // The recorded autoscaler made its first decision as soon as it was created.
  const faults = "{ at: 1ms, fire-timer: shop-controller, timer: autoscale }";
  const { cluster } = createRun(open(textOf({ shop, faults, until: "1h" })));
  let [current, percent] = [trace.start, 0];
  reportCpu(() => percent);
  const counts = trace.load.map((load, period) => {
    percent = load / current;
    cluster.run(period * 15e6 + 1e6);
    current = (cluster.nodeNamed("shop-controller1")!.state as ControllerState).desired;
    return current;
  });
  expect(counts).toEqual(trace.replicas);
});
