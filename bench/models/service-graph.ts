import { readFileSync } from "node:fs";
import { createRun, loadPrograms, parseScenario } from "../../src/scenario/index.ts";
import type { Facility, Request, SimJs } from "./simjs.ts";

await loadPrograms();

const PER_SECOND = 1_000;
const CLIENTS = 50;

/**
 * The callers that set a timeout on each request. `all` means the client, the load balancer and the service.
 */
type Timeouts = "all" | "balancer" | "none";

/** Returns a function that runs `service-graph.yaml` (clients, a load balancer, ten replicas, a store) for about `requests` requests. */
export function createGraph(requests: number, timeouts: Exclude<Timeouts, "none">): () => string {
  const text = readFileSync("bench/scenarios/service-graph.yaml", "utf8");
  // An empty policy has no timeout.
  const withoutTimeouts = [
    [
      "clients.people",
      `{ calls: gateway, count: ${CLIENTS}, rate: ${PER_SECOND}/s, mix: { read: 100 }, policy: {} }`,
    ],
    ["services.orders.policy", "{}"],
  ] as const;
  return () => {
    const parsed = parseScenario(text, "service-graph.yaml", {
      set: timeouts === "all" ? [] : withoutTimeouts,
    });
    if (!parsed.ok) throw new Error(parsed.error.map(({ problem }) => problem).join("; "));
    // As in `lightcone run` and in sweeps, no time series are recorded.
    const run = createRun(parsed.value, { untilUs: (requests / PER_SECOND) * 1_000_000, record: "least" });
    run.advance();
    return run.cluster.fingerprint();
  };
}

interface Replica {
  readonly station: Facility;
  inFlight: number;
}

/** An in-flight request with its pending timeouts. */
interface Call {
  replica: Replica | undefined;
  clientTimeout: Request | undefined;
  balancerTimeout: Request | undefined;
  serviceTimeout: Request | undefined;
}

/**
 * The same graph in simjs, with times in milliseconds and timers as links. Timeouts have the scenario's durations, and are canceled when
 * the response arrives. Unlike Lightcone, this model records no request latencies and computes no fingerprint.
 */
export function createGraphSimjs(sim: SimJs, requests: number, timeouts: Timeouts): () => number {
  let random: InstanceType<SimJs["Random"]>;
  let replicas: Replica[];
  let store: Facility;
  let completed = 0;
  let timedOut = 0;
  const onTimeout = (): void => void timedOut++;

  class Client extends sim.Entity {
    start(): void {
      this.setTimer(random.exponential(PER_SECOND / CLIENTS / 1000)).done(() => {
        const clientTimeout = timeouts === "all" ? this.setTimer(2_000).done(onTimeout) : undefined;
        const call = {
          replica: undefined,
          clientTimeout,
          balancerTimeout: undefined,
          serviceTimeout: undefined,
        };
        this.travel(() => this.balance(call));
        this.start();
      });
    }
    travel(arrive: () => void): void {
      this.setTimer(0.5).done(arrive);
    }
    balance(call: Call): void {
      call.replica = replicas.reduce((least, one) => (one.inFlight < least.inFlight ? one : least));
      call.replica.inFlight++;
      if (timeouts !== "none") call.balancerTimeout = this.setTimer(60_000).done(onTimeout);
      this.travel(() => this.work(call));
    }
    work(call: Call): void {
      this.useFacility(call.replica!.station, random.exponential(1 / 50)).done(() => {
        if (timeouts === "all") call.serviceTimeout = this.setTimer(500).done(onTimeout);
        this.travel(() => this.query(call));
      });
    }
    query(call: Call): void {
      this.useFacility(store, random.exponential(1 / 5)).done(() =>
        this.travel(() => this.onStoreResponse(call)),
      );
    }
    onStoreResponse(call: Call): void {
      call.serviceTimeout?.cancel();
      this.travel(() => this.onServiceResponse(call));
    }
    onServiceResponse(call: Call): void {
      call.balancerTimeout?.cancel();
      call.replica!.inFlight--;
      this.travel(() => {
        call.clientTimeout?.cancel();
        completed++;
      });
    }
  }

  return () => {
    random = new sim.Random(1);
    replicas = Array.from({ length: 10 }, (_, index) => ({
      station: new sim.Facility(`orders${index}`, 0, 16),
      inFlight: 0,
    }));
    store = new sim.Facility("store", 0, 100);
    completed = 0;
    const run = new sim.Sim();
    for (let client = 0; client < CLIENTS; client++) run.addEntity(Client);
    run.simulate((requests / PER_SECOND) * 1000, Infinity);
    if (timedOut > 0 || completed < 0.9 * requests) {
      throw new Error(`simjs completed ${completed} of ${requests} requests, and ${timedOut} timed out`);
    }
    return completed;
  };
}
