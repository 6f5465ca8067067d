/** The commands of the CLI, grouped and ordered as in the help text. */
import type { Command } from "commander";
import type { ExitCode } from "../exit-code.ts";

/** Adds a command's arguments, options and action. The action reports its exit code through `exit`. */
type DefineCommand = (command: Command, exit: (code: ExitCode) => void) => void;

export interface CommandEntry {
  readonly name: string;
  /** One line for the list of commands. It is also the default description. */
  readonly summary: string;
  /** Command lines without the leading `lightcone`. */
  readonly examples: readonly string[];
  /** Imports the command. Only the selected command is loaded, which keeps startup fast. */
  readonly load: () => Promise<DefineCommand>;
}

export const COMMAND_GROUPS: readonly {
  readonly title: string;
  readonly commands: readonly CommandEntry[];
}[] = [
  {
    title: "Run scenarios",
    commands: [
      {
        name: "list",
        summary: "List the built-in scenarios or concepts",
        examples: ["list", "list --concepts"],
        load: async () => (await import("./list.ts")).defineList,
      },
      {
        name: "run",
        summary: "Run a scenario and print its verdict and metrics",
        examples: [
          "run consensus/first-election --seed 7",
          "run consensus/first-election --set cluster.nodes=5 --seeds 20",
        ],
        load: async () => (await import("./run/run.ts")).defineRun,
      },
      {
        name: "compare",
        summary: "Run all variants with the same seed and check their claims",
        examples: ["compare caches/stampede"],
        load: async () => (await import("./compare.ts")).defineCompare,
      },
      {
        name: "capacity",
        summary: "Estimate utilization and the bottleneck without a run",
        examples: [
          "capacity overload/metastable-failure",
          "capacity overload/retry-storm --simulate --until 2s",
        ],
        load: async () => (await import("./capacity.ts")).defineCapacity,
      },
      {
        name: "serve",
        summary: "Serve the web app and reload a scenario when it changes",
        examples: ["serve orders.yaml --port 8080"],
        load: async () => (await import("./serve/serve.ts")).defineServe,
      },
    ],
  },
  {
    title: "Run experiments",
    commands: [
      {
        name: "sweep",
        summary: "Run every combination of parameter values with many seeds",
        examples: ["sweep consensus/first-election --vary cluster.nodes=3,5,7 --out runs.csv"],
        load: async () => (await import("./sweep/sweep.ts")).defineSweep,
      },
      {
        name: "study",
        summary: "Compare designs against requirements, as a regression test",
        examples: ["study studies/replication --seeds 3"],
        load: async () => (await import("./study.ts")).defineStudy,
      },
      {
        name: "threshold",
        summary: "Find the parameter value at which a condition stops holding",
        examples: [
          'threshold overload/retry-storm --vary rate=100/s..350/s --condition "metric(latency p99) < 1s"',
        ],
        load: async () => (await import("./threshold/threshold.ts")).defineThreshold,
      },
      {
        name: "mitigate",
        summary: "Diagnose an overload and rank the standard mitigations",
        examples: ["mitigate overload/retry-storm --seeds 2"],
        load: async () => (await import("./mitigate.ts")).defineMitigate,
      },
      {
        name: "optimize",
        summary: "Find the lowest-cost configuration that meets a constraint",
        examples: [
          'optimize consensus/first-election --vary cluster.nodes=3,5,7 --minimize cluster.nodes --constraint "metric(time-to-leader) < 1s"',
        ],
        load: async () => (await import("./optimize.ts")).defineOptimize,
      },
      {
        name: "sensitivity",
        summary: "Rank parameters by Morris screening and Sobol indices",
        examples: [
          "sensitivity consensus/first-election --vary network.loss=0..0.2 --vary cluster.nodes=3,5 --metric time-to-leader",
        ],
        load: async () => (await import("./sensitivity/sensitivity.ts")).defineSensitivity,
      },
      {
        name: "rare-event",
        summary: "Estimate the time to a rare event by forward flux sampling",
        examples: ["rare-event validation/service --gauge queue-length --threshold 60"],
        load: async () => (await import("./rare-event.ts")).defineRareEvent,
      },
      {
        name: "cache-replay",
        summary: "Replay a key trace and report hit ratios",
        examples: ["cache-replay keys.txt --capacity 100,1000 --policy lru,sieve"],
        load: async () => (await import("./cache-replay/cache-replay.ts")).defineCacheReplay,
      },
    ],
  },
  {
    title: "Distribute a sweep",
    commands: [
      {
        name: "worker",
        summary: "Run experiment jobs from a Redis queue",
        examples: ["worker --redis redis://127.0.0.1:6379"],
        load: async () => (await import("./worker.ts")).defineWorker,
      },
      {
        name: "merge",
        summary: "Combine the shards of a sweep",
        examples: ["merge shard-1.json shard-2.json --out runs.parquet"],
        load: async () => (await import("./sweep/merge.ts")).defineMerge,
      },
    ],
  },
  {
    title: "Find bugs",
    commands: [
      {
        name: "fuzz",
        summary: "Search random faults and operations for a violation",
        examples: [
          'fuzz known-bad/abd-no-write-back --set "checks=[linearizable]" --time-limit 30s --out failing.yaml',
        ],
        load: async () => (await import("./fuzz/fuzz.ts")).defineFuzz,
      },
      {
        name: "shrink",
        summary: "Reduce a failing scenario to a smaller one",
        examples: ["shrink known-bad/abd-no-write-back --out minimal.yaml"],
        load: async () => (await import("./fuzz/shrink.ts")).defineShrink,
      },
      {
        name: "model-check",
        summary: "Check all interleavings within bounds",
        examples: ["model-check transactions/two-phase-commit-blocking --out counterexample.yaml"],
        load: async () => (await import("./model-check/model-check.ts")).defineModelCheck,
      },
      {
        name: "check",
        summary: "Check recorded histories against a consistency model",
        examples: ["check history.edn --model cas-register --consistency all"],
        load: async () => (await import("./check/check.ts")).defineCheck,
      },
      {
        name: "check-determinism",
        summary: "Run a scenario twice and compare the traces",
        examples: ["check-determinism consensus/first-election"],
        load: async () => (await import("./check-determinism.ts")).defineCheckDeterminism,
      },
    ],
  },
  {
    title: "Work with files",
    commands: [
      {
        name: "init",
        summary: "Write a scenario in which your products show a symptom",
        examples: ["init --product redis,nginx --symptom lost-writes --out incident.yaml"],
        load: async () => (await import("./init.ts")).defineInit,
      },
      {
        name: "import",
        summary: "Infer a scenario from traces, or add an incident to one",
        examples: [
          "import traces.jsonl --out system.yaml",
          "import timeline.csv --into orders.yaml --out replay.yaml",
          "import latency.json --into orders.yaml --as latency-p99 --multiply 1000",
        ],
        load: async () => (await import("./import/import.ts")).defineImport,
      },
      {
        name: "validate",
        summary: "Check scenario files for errors without running them",
        examples: ["validate orders.yaml"],
        load: async () => (await import("./validate.ts")).defineValidate,
      },
      {
        name: "rerun",
        summary: "Recompute a result file from its recorded inputs",
        examples: ["rerun runs.csv --out again.csv"],
        load: async () => (await import("./rerun/rerun.ts")).defineRerun,
      },
      {
        name: "migrate",
        summary: "Convert version 1 scenario files to version 2",
        examples: ["migrate orders.yaml"],
        load: async () => (await import("./migrate.ts")).defineMigrate,
      },
      {
        name: "report",
        summary: "Write a postmortem, design document or other report",
        examples: [
          "report pairs/fencing --format postmortem --out incident.md",
          "report consensus/leader-partition --format design --out design.html",
        ],
        load: async () => (await import("./report.ts")).defineReport,
      },
      {
        name: "export",
        summary: "Export a run to Perfetto, OpenTelemetry and other formats",
        examples: ["export consensus/first-election --format perfetto --out trace.json"],
        load: async () => (await import("./export.ts")).defineExport,
      },
    ],
  },
];
