/** The commands of the CLI, grouped and ordered as in the help text. */
import type { Command } from "commander";
import type { ExitCode } from "../exit-code.ts";
import { defineList } from "./list.ts";
import { defineRun } from "./run/run.ts";
import { defineCompare } from "./compare.ts";
import { defineServe } from "./serve/serve.ts";
import { defineSweep } from "./sweep/sweep.ts";
import { defineThreshold } from "./threshold/threshold.ts";
import { defineOptimize } from "./optimize.ts";
import { defineSensitivity } from "./sensitivity/sensitivity.ts";
import { defineRareEvent } from "./rare-event.ts";
import { defineCacheReplay } from "./cache-replay/cache-replay.ts";
import { defineWorker } from "./worker.ts";
import { defineMerge } from "./sweep/merge.ts";
import { defineFuzz } from "./fuzz/fuzz.ts";
import { defineShrink } from "./fuzz/shrink.ts";
import { defineModelCheck } from "./model-check/model-check.ts";
import { defineCheck } from "./check/check.ts";
import { defineCheckDeterminism } from "./check-determinism.ts";
import { defineValidate } from "./validate.ts";
import { defineExport } from "./export.ts";

/** Adds a command's arguments, options and action. The action reports its exit code through `exit`. */
type DefineCommand = (command: Command, exit: (code: ExitCode) => void) => void;

export interface CommandEntry {
  readonly name: string;
  /** One line for the list of commands. It is also the default description. */
  readonly summary: string;
  /** Command lines without the leading `lightcone`. */
  readonly examples: readonly string[];
  readonly define: DefineCommand;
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
        summary: "List the built-in scenarios",
        examples: ["list"],
        define: defineList,
      },
      {
        name: "run",
        summary: "Run a scenario and print its verdict and metrics",
        examples: [
          "run consensus/first-election --seed 7",
          "run consensus/first-election --set cluster.nodes=5 --seeds 20",
        ],
        define: defineRun,
      },
      {
        name: "compare",
        summary: "Run all variants with the same seed and check their claims",
        examples: ["compare caches/stampede"],
        define: defineCompare,
      },
      {
        name: "serve",
        summary: "Serve the web app and reload a scenario when it changes",
        examples: ["serve orders.yaml --port 8080"],
        define: defineServe,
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
        define: defineSweep,
      },
      {
        name: "threshold",
        summary: "Find the parameter value at which a condition stops holding",
        examples: [
          'threshold overload/retry-storm --vary rate=100/s..350/s --condition "metric(latency p99) < 1s"',
        ],
        define: defineThreshold,
      },
      {
        name: "optimize",
        summary: "Find the lowest-cost configuration that meets a constraint",
        examples: [
          'optimize consensus/first-election --vary cluster.nodes=3,5,7 --minimize cluster.nodes --constraint "metric(time-to-leader) < 1s"',
        ],
        define: defineOptimize,
      },
      {
        name: "sensitivity",
        summary: "Rank parameters by Morris screening and Sobol indices",
        examples: [
          "sensitivity consensus/first-election --vary network.loss=0..0.2 --vary cluster.nodes=3,5 --metric time-to-leader",
        ],
        define: defineSensitivity,
      },
      {
        name: "rare-event",
        summary: "Estimate the time to a rare event by forward flux sampling",
        examples: ["rare-event validation/service --gauge waiting --threshold 60"],
        define: defineRareEvent,
      },
      {
        name: "cache-replay",
        summary: "Replay a key trace and report hit ratios",
        examples: ["cache-replay keys.txt --capacity 100,1000 --policy lru,sieve"],
        define: defineCacheReplay,
      },
    ],
  },
  {
    title: "Distribute a sweep",
    commands: [
      {
        name: "worker",
        summary: "Run sweep jobs from a Redis queue",
        examples: ["worker --redis redis://127.0.0.1:6379"],
        define: defineWorker,
      },
      {
        name: "merge",
        summary: "Combine the shards of a sweep",
        examples: ["merge shard-1.json shard-2.json --out runs.parquet"],
        define: defineMerge,
      },
    ],
  },
  {
    title: "Find bugs",
    commands: [
      {
        name: "fuzz",
        summary: "Search random faults and operations for a violation",
        examples: ["fuzz known-bad/abd-no-write-back --time-limit 30s --out failing.yaml"],
        define: defineFuzz,
      },
      {
        name: "shrink",
        summary: "Reduce a failing scenario to a smaller one",
        examples: ["shrink known-bad/abd-no-write-back --out minimal.yaml"],
        define: defineShrink,
      },
      {
        name: "model-check",
        summary: "Check all interleavings within bounds",
        examples: ["model-check transactions/the-coordinator-dies --out counterexample.yaml"],
        define: defineModelCheck,
      },
      {
        name: "check",
        summary: "Check recorded histories against a consistency model",
        examples: ["check history.edn --model cas-register --consistency all"],
        define: defineCheck,
      },
      {
        name: "check-determinism",
        summary: "Run a scenario twice and compare the traces",
        examples: ["check-determinism consensus/first-election"],
        define: defineCheckDeterminism,
      },
    ],
  },
  {
    title: "Work with files",
    commands: [
      {
        name: "validate",
        summary: "Check scenario files for errors without running them",
        examples: ["validate orders.yaml"],
        define: defineValidate,
      },
      {
        name: "export",
        summary: "Export a run to Perfetto, OpenTelemetry and other formats",
        examples: ["export consensus/first-election --format perfetto --out trace.json"],
        define: defineExport,
      },
    ],
  },
];
