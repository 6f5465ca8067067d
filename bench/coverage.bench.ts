import { steadyLatencies } from "../src/experiments/index.ts";
import { createRun, loadPrograms, parseScenario } from "../src/scenario/index.ts";
import { isQuick } from "./measure.ts";
import { reportFigure } from "./row.ts";

await loadPrograms();

/** A queueing model with a known mean response time, in seconds. The mean service time is 1 s. */
interface AnalyticQueue {
  readonly what: string;
  readonly service: string;
  readonly clients: string;
  readonly inside: number;
}

const open = (rate: string): string => `rate: ${rate}/s`;
const known: readonly AnalyticQueue[] = [
  { what: "M/M/1, ρ = 0.5", service: "serviceTime: exponential(1s)", clients: open("0.5"), inside: 2 },
  { what: "M/M/1, ρ = 0.8", service: "serviceTime: exponential(1s)", clients: open("0.8"), inside: 5 },
  { what: "M/M/1, ρ = 0.9", service: "serviceTime: exponential(1s)", clients: open("0.9"), inside: 10 },
  { what: "M/D/1, ρ = 0.8", service: "serviceTime: 1s", clients: open("0.8"), inside: 3 },
  {
    what: "M/G/1, C² = 2",
    service: 'serviceTime: "mix(50% exponential(292.893ms), 50% exponential(1707.107ms))"',
    clients: open("0.6"),
    inside: 3.25,
  },
  {
    what: "M/M/2, ρ = 0.8",
    service: "serviceTime: exponential(1s), concurrency: 2",
    clients: open("1.6"),
    inside: 2.77778,
  },
  {
    what: "M/M/10, ρ = 0.8",
    service: "serviceTime: exponential(1s), concurrency: 10",
    clients: open("8"),
    inside: 1.20459,
  },
  {
    what: "newest first, ρ = 0.8",
    service: "serviceTime: exponential(1s), queueDiscipline: lifo",
    clients: open("0.8"),
    inside: 5,
  },
  {
    what: "processor sharing, ρ = 0.8",
    service: "serviceTime: exponential(1s), concurrency: 100000, cores: 1",
    clients: open("0.8"),
    inside: 5,
  },
  {
    what: "20 users who think for 10",
    service: "serviceTime: exponential(1s)",
    clients: "count: 20, thinkTime: exponential(10s)",
    inside: 10.0388,
  },
];

const runs = isQuick ? 12 : 100;
/** Run lengths in operations. The first is too short for most of these queues. */
const lengths = [15_000, 60_000];
const summaries: string[] = [];
let [found, covered] = [0, 0];
for (const { what, service, clients, inside } of known) {
  let [ownFound, ownCovered] = [0, 0];
  for (const operations of lengths)
    for (let seed = 1; seed <= runs; seed++) {
      const mean = await estimateSteadyStateMean(
        service,
        `${clients}, maxOperations: ${operations}`,
        String(seed),
      );
      if (mean === undefined) continue;
      ownFound++;
      if (mean.low <= inside * 1000 && inside * 1000 <= mean.high) ownCovered++;
    }
  found += ownFound;
  covered += ownCovered;
  const all = runs * lengths.length;
  summaries.push(`${what}: ${percent(ownCovered, ownFound)} of ${ownFound}, ${all - ownFound} too short`);
}
reportFigure({
  what: "95% intervals of single runs that cover the truth, ten queues",
  value: (100 * covered) / found,
  unit: "%",
  atLeast: 93,
  atMost: 97,
  comparison: summaries.join("; "),
});

reportFigure({
  what: "the same, wrong intervals among all runs, those called too short included",
  value: (100 * (found - covered)) / (known.length * lengths.length * runs),
  unit: "%",
  atMost: 7,
});

async function estimateSteadyStateMean(
  service: string,
  clients: string,
  seed: string,
): Promise<{ low: number; high: number } | undefined> {
  const text = `lightcone: 2
title: A queue
services: { s: { ${service} } }
clients: { people: { calls: s, ${clients}, mix: { read: 100 }, policy: {} } }
network: { latency: 0 }
run: { until: 1000000s, limits: { events: 100000000, memory: 2GB } }
checks: []
`;
  const parsed = parseScenario(text, "queue.yaml");
  if (!parsed.ok) throw new Error(parsed.error.map(({ problem }) => problem).join("\n"));
  const run = createRun(parsed.value, { seed });
  while (run.advance({ maxEvents: Infinity }) === "running");
  const mean = (await steadyLatencies(run, 0.95, (pilot) => pilot.advance()))["people"]!;
  return mean.kind === "found" ? mean : undefined;
}

function percent(part: number, of: number): string {
  return of === 0 ? "none" : `${((100 * part) / of).toFixed(1)}%`;
}
