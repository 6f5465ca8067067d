import type { ExperimentName } from "virtual:gallery-details";

/** A tool of the Analyze page. */
export interface Tool {
  readonly title: string;
  readonly description: string;
  /** Other names under which users look for the tool. */
  readonly keywords: readonly string[];
  /** The URL fragment of an example. Run `npm run precompute` after changing it. */
  readonly example: string;
  /** Set if the tool works on a scenario. `hashOf` opens it for a gallery scenario that supports `experiment`. */
  readonly scenarios?: { readonly experiment: ExperimentName; readonly hashOf: (name: string) => string };
}

/** A leader is elected in every run of this sweep, so no result is censored. */
const ELECTION_SWEEP =
  "#/sweep/consensus/split-vote?vary=electionTimeout=150ms..200ms,150ms..250ms,150ms..300ms&vary=latency=1ms,2ms,10ms,20ms";

export const EXPERIMENT_TOOLS: readonly Tool[] = [
  {
    title: "Sweep",
    description: "Vary settings over many seeds, and plot the results as curves and heat maps.",
    keywords: ["parameter sweep", "grid search", "heat map", "experiment"],
    example: `${ELECTION_SWEEP}&seeds=20`,
    scenarios: { experiment: "sweep", hashOf: (name) => `#/sweep/${name}` },
  },
  {
    title: "Sensitivity analysis",
    description: "Rank a scenario's settings by their effect on each metric.",
    keywords: ["Sobol indices", "Morris screening", "experiment"],
    example: `${ELECTION_SWEEP}&sensitivity=true`,
    scenarios: { experiment: "sensitivity", hashOf: (name) => `#/sweep/${name}?sensitivity=true` },
  },
  {
    title: "Optimization",
    description: "Find the cheapest settings that meet a constraint, such as a latency target.",
    keywords: ["optimize", "minimize cost", "tuning", "experiment"],
    example:
      "#/sweep/consensus/split-vote?vary=electionTimeout=150ms..170ms,150ms..300ms,150ms..600ms&constraint=metric(time-to-leader)<500ms&cost=time-to-leader&lightcone=2",
    scenarios: { experiment: "sweep", hashOf: (name) => `#/sweep/${name}?form=optimize` },
  },
  {
    title: "Recovery threshold",
    description: "Find the highest load at which a system recovers from a fault on its own.",
    keywords: ["breaking point", "tipping point", "safe load", "load test", "experiment"],
    // A slower database needs fewer events, and with a bounded queue, few runs have to be extended.
    example:
      "#/threshold/overload/stall-tolerance?set=services.db.serviceTime=25ms&set=services.db.maxInFlight=40&set=load=30/s&set=run.until=20s&range=5/s..38/s",
    scenarios: { experiment: "threshold", hashOf: (name) => `#/threshold/${name}` },
  },
  {
    title: "Scaled run",
    description: "Estimate the metrics of a large fleet from a fraction of its replicas and load.",
    keywords: ["scale down", "production scale", "large fleet", "experiment"],
    example:
      "#/scaled-run/overload/utilization-and-latency?set=services.till.replicas=5000&set=services.till.concurrency=4&set=services.till.serviceTime=exponential(100ms)&set=clients.customers.rate=100000/s&set=clients.customers.target=random&set=run.until=20s&set=claims=[]&run=true",
  },
  {
    title: "Mitigations",
    description: "Find the bottleneck of an overload, and rank the standard mitigations.",
    keywords: ["compare mitigations", "diagnosis", "root cause", "experiment"],
    example: "#/run/overload/retry-storm?workspace=compare",
    scenarios: { experiment: "threshold", hashOf: (name) => `#/run/${name}?workspace=compare` },
  },
  {
    title: "Rare events",
    description: "Estimate the mean time until a queue overflows, even if that happens once a year.",
    keywords: [
      "rare event",
      "forward flux sampling",
      "splitting",
      "first-passage time",
      "MTTF",
      "experiment",
    ],
    example:
      "#/rare-event/overload/utilization-and-latency?gauge=queue-length+of+till&threshold=12&splits=20&precision=50&maxRuns=51&run=true",
    scenarios: { experiment: "rare-event", hashOf: (name) => `#/rare-event/${name}` },
  },
  {
    title: "Fuzz",
    description: "Search random faults for a violation, and shrink it to a minimal scenario.",
    keywords: ["fuzzer", "fuzzing", "chaos testing", "simulation testing", "shrinking", "experiment"],
    example: "#/fuzz/consensus/leader-partition?set=cluster.options.bug=skip-log-check&runs=96",
    scenarios: { experiment: "fuzz", hashOf: (name) => `#/fuzz/${name}` },
  },
  {
    title: "Model checking",
    description: "Check every interleaving of a protocol within bounds, and get the shortest counterexample.",
    keywords: [
      "model checker",
      "model-check",
      "state space",
      "formal verification",
      "TLA+",
      "TLC",
      "experiment",
    ],
    example: "#/model-check/transactions/two-phase-commit-blocking?run=true",
    scenarios: { experiment: "model-check", hashOf: (name) => `#/model-check/${name}` },
  },
];

export const STUDY_TOOLS: readonly Tool[] = [
  {
    title: "Synchronous or asynchronous replication",
    description: "Weigh write latency against lost writes when a region fails.",
    keywords: ["trade-off study", "ATAM", "ADR", "multi-region", "RPO"],
    example: "#/study/studies/replication",
  },
  {
    title: "Monolith or services",
    description: "Weigh the cost of separate services against a slow payment provider.",
    keywords: ["trade-off study", "architecture decision record", "microservices"],
    example: "#/study/studies/checkout",
  },
  {
    title: "Cache, read replicas or shards",
    description: "Scale a read-heavy database, and compare latency, stale reads and cost.",
    keywords: ["trade-off study", "Pareto front", "design decision"],
    example: "#/study/studies/read-scaling",
  },
];

export const CONSISTENCY_TOOLS: readonly Tool[] = [
  {
    title: "Check a history",
    description:
      "Check operations recorded by Jepsen, Elle, Porcupine or your own test against consistency models.",
    keywords: ["history checker", "linearizability checker", "Jepsen", "Elle", "Knossos", "Porcupine"],
    example: "#/history?example",
  },
  {
    title: "Compare stores",
    description:
      "Run replicated stores under the same faults, and compare consistency, availability and latency.",
    keywords: ["matrix", "databases", "trade-offs"],
    example: "#/study/studies/stores",
  },
  {
    title: "Compare consistency models",
    description: "Find the smallest history that satisfies one model and violates another.",
    keywords: ["counterexample", "isolation levels", "tell models apart"],
    example: "#/find",
  },
  {
    title: "Map of models",
    description: "See which models a run satisfies, with a counterexample for each one that it violates.",
    keywords: ["consistency map", "hierarchy of consistency models", "isolation levels"],
    example: "#/run/consistency/follower-reads?models=",
    scenarios: { experiment: "models", hashOf: (name) => `#/run/${name}?models=` },
  },
];
