import { readdirSync, readFileSync } from "node:fs";
import { parse, stringify } from "yaml";
import type { RawScenario } from "../../src/experiments/index.ts";

const FOLDER = "scenarios/known-bad";

export function knownBadNames(): readonly string[] {
  return readdirSync(FOLDER)
    .filter((file) => file.endsWith(".yaml"))
    .map((file) => file.slice(0, -".yaml".length));
}

/**
 * Returns a known-bad scenario reduced to its buggy program. Removes the faults, the script, the latencies, timeouts
 * and initial leader that were tuned to expose the bug, and the expected verdicts.
 */
export function withoutSchedule(name: string): string {
  const data = parse(readFileSync(`${FOLDER}/${name}.yaml`, "utf8")) as Document;
  const { lightcone, title, cluster, network, workload, run, checks } = data;
  const { kind, style } = workload ?? {};
  const { electionTimeout: _, initialLeader: __, ...options } = cluster.options;
  return stringify({
    lightcone,
    title,
    cluster: { ...cluster, options },
    network: { latency: network.latency },
    ...(workload === undefined ? {} : { workload: omitUndefined({ kind, style, thinkTime: "10ms" }) }),
    run,
    checks: checks.map((check) => (typeof check === "string" ? check : Object.keys(check)[0])),
  });
}

/** Returns the scenario with the program's bug disabled. */
export function withBugDisabled(data: RawScenario): RawScenario {
  const cluster = data["cluster"] as Document["cluster"];
  const { bug: _, dependencies: __, ...options } = cluster.options;
  return { ...data, cluster: { ...cluster, options } };
}

interface Document extends RawScenario {
  readonly cluster: { readonly options: RawScenario };
  readonly network: RawScenario;
  readonly workload?: RawScenario;
  readonly checks: readonly (string | object)[];
}

function omitUndefined(data: RawScenario): RawScenario {
  return Object.fromEntries(Object.entries(data).filter(([, value]) => value !== undefined));
}
