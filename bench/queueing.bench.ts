import { measure, scaled } from "./measure.ts";
import { createQueueSimjs, runQueue } from "./models/queueing.ts";
import { createGraph, createGraphSimjs } from "./models/service-graph.ts";
import { loadSimjs } from "./models/simjs.ts";
import { reportSpeed } from "./row.ts";

const simjs = await loadSimjs();
const runQueueSimjs = createQueueSimjs(simjs);
const units = scaled(500_000);
const { off, peer } = await measure({
  off: { units, work: () => runQueue(units).fingerprint() },
  peer: { units, work: () => runQueueSimjs(units) },
});

// The target is ten times stability-sim, which reaches 0.15M to 0.32M events/s in a browser, or about 0.1M customers/s
// at best.
reportSpeed("W2 M/M/1 at ρ = 0.8, service program, trace off", "customers/s", off, 1e6, [
  { name: "simjs", speed: peer, atLeast: 2 },
]);

const requests = scaled(20_000);
const graph = await measure({
  all: { units: requests, work: createGraph(requests, "all") },
  balancer: { units: requests, work: createGraph(requests, "balancer") },
  simjsAll: { units: requests, work: createGraphSimjs(simjs, requests, "all") },
  simjsBalancer: { units: requests, work: createGraphSimjs(simjs, requests, "balancer") },
  simjsNone: { units: requests, work: createGraphSimjs(simjs, requests, "none") },
});
reportSpeed("service graph, three timeouts per request", "requests/s", graph.all, undefined, [
  { name: "simjs without timeouts", speed: graph.simjsNone },
  { name: "simjs with the same three", speed: graph.simjsAll },
]);
reportSpeed("service graph, without client and service timeouts", "requests/s", graph.balancer, undefined, [
  { name: "simjs without timeouts", speed: graph.simjsNone },
  { name: "simjs with the balancer's", speed: graph.simjsBalancer },
]);
