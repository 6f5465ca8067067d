import { slabSize, valuesOf } from "../../../../src/base/index.ts";
import { Cluster } from "../../../../src/runtime/index.ts";
import { compileUntil } from "../../../../src/scenario/run/run.ts";
import type { ServiceState } from "../../../../src/services/service/state.ts";
import { open } from "../../../scenario/open.ts";

interface Setup {
  /** The options of the service `s`, without the braces. Its calls have no timeout or retry unless it sets `policy`. */
  readonly s: string;
  /** Entries of `services`. Entries of `CALLEES` are added automatically if they are called. */
  readonly others?: string;
  /** The requests to `s`, each as its time in milliseconds, its endpoint and optionally its key. Default: `0 go`. */
  readonly requests?: readonly string[];
  /** The policy of the clients. */
  readonly policy?: string;
  readonly network?: string;
  readonly faults?: string;
}

const CALLEES = {
  fast: "{ concurrency: 1000, serviceTime: 10ms }",
  slow: "{ concurrency: 1000, serviceTime: 100ms, cancellable: true }",
  broken: "{ concurrency: 1000, endpoints: { get: { serviceTime: 5ms, errorRate: 100%, readOnly: true } } }",
  db: "{ program: single-node }",
};

function scenarioText(setup: Setup): string {
  const { s, others = "", requests = ["0 go"], policy = "{}", network = "latency: 0", faults = "" } = setup;
  const callees = Object.entries(CALLEES).filter(([name]) => new RegExp(`\\b${name}\\b`).test(s + others));
  const script = requests.map((request, index) => {
    const [ms, endpoint, key = "x"] = request.split(" ");
    return `{ at: ${ms}ms, client: c${index + 1}, call: ${endpoint}, key: ${key} }`;
  });
  return `lightcone: 2
title: Steps
network: { ${network} }
services:
  s: { ${s.startsWith("policy") ? "" : "policy: {}, "}${s.replaceAll("\n", " ")} }
  ${[...others.split("\n"), ...callees.map((entry) => entry.join(": "))].map((line) => line.trim()).join("\n  ")}
clients:
  c: { calls: s, count: ${requests.length}, policy: ${policy}, script: [${script.join(", ")}] }
faults: [${faults}]
run: { until: 60s }`;
}

/** Runs a scenario, by default on a network without latency. Times in the results are in milliseconds. */
export function simulate(setup: Setup) {
  const spec = compileUntil(open(scenarioText(setup)), "1");
  const cluster = Cluster.create({ ...spec, recordsSpans: true }, "1", "off");
  cluster.run(Infinity, Infinity);
  const spans = cluster.recorder.spans!.all();
  const stateOf = (system = "s") =>
    cluster.nodes.find(({ name }) => name === `${system}1`)!.state as ServiceState;
  const ended = valuesOf(cluster.history).filter(({ type }) => type !== "invoke");
  return {
    /** The clients' results in time order, such as `ok 10` or `fail 5 internal`. */
    responses: ended.map(({ type, timeUs, error }) => `${type} ${timeUs / 1000} ${error ?? ""}`.trim()),
    /** The values that the successful reads returned. */
    values: ended.filter(({ type, f }) => type === "ok" && f === "read").map(({ value }) => value),
    /** Returns the requests that a system received, such as `reserve 0-10` or `write 0-5 canceled`. */
    received: (system: string) =>
      spans
        .filter(({ kind, node }) => kind === "server" && cluster.nodes[node]!.spec.group === system)
        .filter(({ end }) => end?.error !== "redirected")
        .map(({ name, startUs, end }) =>
          `${name} ${startUs / 1000}-${end === undefined ? "" : end.timeUs / 1000} ${end?.error ?? ""}`.trim(),
        ),
    stateOf,
    leaks: leaksOf(cluster),
  };
}

/** Returns the resources that services still hold after a run has become idle. */
export function leaksOf({ nodes }: Cluster): string[] {
  return nodes.flatMap(({ name, program, state }) => {
    if (program.name !== "service" || state === undefined) return [];
    const service = state as ServiceState;
    const counts = {
      tasks: slabSize(service.tasks),
      // The queue frees the handles of requests that left it only when it next dequeues.
      jobs: service.jobs.items.filter((job) => job !== undefined && (job.tasks > 0 || !job.hasLeft)).length,
      calls: slabSize(service.rpc.calls),
      sagas: slabSize(service.sagas),
      slots: service.inUse.count,
      running: service.running,
      requests: service.occupancy.count,
      waiters: service.resourceWaiters,
      cancelable: service.cancelable.size,
      permits: Array.from(service.semaphores).filter(
        ([resource, { held, waiting }]) => held + waiting !== 0 || !resource.startsWith("pool "),
      ).length,
    };
    return Object.entries(counts).flatMap(([what, count]) =>
      count === 0 ? [] : `${name}: ${count} ${what}`,
    );
  });
}

/** A client policy that gives up after this many milliseconds, and cancels the request. */
export function cancelAfter(ms: number): string {
  return `{ timeout: ${ms}ms, propagateCancellation: true }`;
}

/** A client policy that times out after this many milliseconds, and retries once after 1 ms. */
export function retryAfter(ms: number): string {
  return `{ timeout: ${ms}ms, retry: { maxAttempts: 2, initialBackoff: 1ms, jitter: 100% } }`;
}
