import { err, ok, type InputError, type Result } from "../../base/index.ts";
import type { ClusterSpec } from "../../cluster/index.ts";
import { compile, type Scenario } from "../../scenario/index.ts";
import { readCombination, type SweepSource } from "../sweep.ts";
import { estimateRareEvent, type RareEstimate, type RarePlan } from "./flux.ts";
import { readWatchedLevel } from "./watched-level.ts";

/** What is asked: the level as text, and where it begins and ends. Plain data. */
export interface RareQuestion {
  readonly watch: string;
  readonly calm: number;
  readonly reach: number;
  readonly effort: number;
}

/** Settings of runs that end when a level is reached and not before, and that measure nothing else. */
const ENDLESS: SweepSource["set"] = [
  ["run.until", "1000000h"],
  ["checks", "[]"],
  ["metrics", "[]"],
  ["claims", "[]"],
];

/** For `findSettingConflicts`: the paths that a rare-event search replaces. */
export const RESERVED_BY_RARE = Object.fromEntries(
  ENDLESS.map(([path]) => [path, "the runs continue until they reach a level, and measure nothing else"]),
);

export interface PreparedRare {
  readonly scenario: Scenario;
  readonly spec: ClusterSpec;
  readonly plan: RarePlan;
}

export function prepareRare(
  source: SweepSource,
  { watch, calm, reach, effort }: RareQuestion,
): Result<PreparedRare, readonly InputError[]> {
  const scenario = readCombination({ ...source, set: [...source.set, ...ENDLESS] }, []);
  if (!scenario.ok) return scenario;
  const spec = compile(scenario.value);
  const watched = readWatchedLevel(watch, spec.nodes);
  if (!watched.ok) return err([{ file: "--watch", line: 0, column: 0, problem: watched.error }]);
  return ok({ scenario: scenario.value, spec, plan: { watched: watched.value, calm, reach, effort } });
}

/** One estimate after another; the scenario is read once. */
export class RareRunner {
  #prepared: PreparedRare | undefined;

  run(source: SweepSource, question: RareQuestion, seed: string): RareEstimate {
    if (this.#prepared === undefined) {
      const prepared = prepareRare(source, question);
      if (!prepared.ok) throw new Error(prepared.error[0]!.problem);
      this.#prepared = prepared.value;
    }
    const { spec, plan } = this.#prepared;
    return estimateRareEvent(spec, plan, seed);
  }
}
