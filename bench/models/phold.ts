import { Cluster, type Message, type Program } from "../../src/runtime/index.ts";
import { sampleUs, EventQueue, RandomStreams, Trace, type TraceLevel } from "../../src/kernel/index.ts";
import { clusterOf, distribution, node } from "./setup.ts";
import type { SimJs } from "./simjs.ts";

/**
 * Workload W1: PHOLD with 1,024 nodes and 1,024 jobs. A node forwards each job to a uniformly random node with a
 * latency of 0.1 + exponential(1) ms. This exercises only scheduling, sampling and dispatch.
 */
const NODES = 1024;
const LATENCY = distribution("0.1ms + exponential(1ms)");

interface Job extends Message {
  readonly kind: "Job";
  readonly hops: number;
}

const phold: Program<{ jobs: number }, Job, undefined> = {
  name: "phold",
  messages: { Job: { family: "other" } },
  timers: [],
  init(_options, ctx) {
    ctx.send(Math.floor(ctx.random() * NODES), { kind: "Job", hops: 0 });
    return { jobs: 0 };
  },
  onMessage(state, _from, job, ctx) {
    state.jobs++;
    ctx.send(Math.floor(ctx.random() * NODES), { kind: "Job", hops: job.hops + 1 });
  },
  onTimer() {},
  onRestart: () => ({ jobs: 0 }),
  display: { describe: ({ jobs }) => ({ rows: [["jobs", String(jobs)]] }) },
};

/**
 * Runs the workload on Lightcone through the public program API. Tracks causes and the fingerprint, and retains every
 * message at trace level `full`.
 */
export function runPhold(events: number, level: TraceLevel): Cluster {
  const nodes = Array.from({ length: NODES }, (_, id) => node(`n${id + 1}`, phold, undefined));
  const cluster = Cluster.create(clusterOf(nodes, LATENCY), "phold", level);
  cluster.run(Infinity, events);
  return cluster;
}

/**
 * Implements the workload in simjs with one `Entity` per node. Delays and targets come from its own `Random` (Mersenne
 * Twister). It records neither a trace nor causes.
 */
export function createPholdSimjs(sim: SimJs): (events: number) => number {
  let random: InstanceType<SimJs["Random"]>;
  let entities: Node[];
  let handled = 0;
  class Node extends sim.Entity {
    jobs = 0;
    start(): void {}
    onMessage(_sender: unknown, hops: unknown): void {
      this.jobs++;
      handled++;
      this.pass((hops as number) + 1);
    }
    pass(hops: number): void {
      const target = entities[Math.floor(random.random() * NODES)];
      this.send(hops, 0.1 + random.exponential(1), target);
    }
  }
  return (events) => {
    random = new sim.Random(1);
    handled = 0;
    const run = new sim.Sim();
    entities = Array.from({ length: NODES }, () => run.addEntity(Node));
    for (const entity of entities) entity.pass(0);
    run.simulate(Infinity, events);
    return handled;
  };
}

/**
 * Runs the upper-bound baseline: only the event queue and the two random draws, without a model. With a full trace, it
 * also records each event and allocates, enqueues and retains its message.
 */
export function runPholdBare(events: number, level: TraceLevel): number {
  const queue = new EventQueue(2048);
  const random = new RandomStreams("phold").get("all");
  const trace = new Trace(level);
  for (let id = 0; id < NODES; id++) queue.schedule(sampleUs(LATENCY, random), 2, id, id, 1, 0, 0, undefined);
  for (let event = 0; event < events; event++) {
    const slot = queue.pop(Infinity);
    const at = queue.node[slot]!;
    if (level !== "off") {
      trace.append(queue.nowUs, 2, at, queue.peer[slot]!, 1, queue.cause[slot]!, queue.payload[slot]);
    }
    queue.release(slot);
    const target = Math.floor(random() * NODES);
    const message = level === "full" ? { kind: "Job", hops: event } : undefined;
    queue.schedule(queue.nowUs + sampleUs(LATENCY, random), 2, target, at, 1, 0, event, message);
  }
  return queue.nowUs;
}
