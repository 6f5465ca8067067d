import {
  resultRecordOf,
  type ResultRecord,
  type Shard,
  type SweepQuestion,
  type SweepSource,
} from "../../experiments/index.ts";
import type { Invoked } from "./result-record.ts";

/** The header of a rows file: all inputs that determine its rows. */
export interface RowsHead extends ResultRecord {
  readonly shard: Shard;
  /** The scenario with the settings of `--set`. */
  readonly source: SweepSource;
  readonly question: SweepQuestion;
}

/** An unsharded sweep is treated as shard 1 of 1. */
const WHOLE: Shard = { number: 1, of: 1 };

export function headOf(source: SweepSource, question: SweepQuestion & Invoked, shard = WHOLE): RowsHead {
  const { vary, set, metric, seeds, precision, maxRuns, confidence, baseline } = question;
  const own = { vary, set, metric, seeds, precision, maxRuns, confidence, baseline };
  const usedSeeds = `1 to ${precision === undefined ? seeds : "the number of runs of each combination"}`;
  return { ...resultRecordOf(source, question, usedSeeds), shard, source, question: own };
}

export function recordOf({ engine, file, scenario, set, seeds, rerun }: RowsHead): ResultRecord {
  return { engine, file, scenario, set, seeds, rerun };
}

const OTHERS = ["seeds", "precision", "confidence", "baseline"] as const;

/**
 * Returns a short description of each difference that prevents two headers from belonging to the same sweep. The name
 * of the scenario file may differ.
 */
export function differencesOf(one: RowsHead, other: RowsHead): string[] {
  const told = (what: string, a: unknown, b: unknown): string[] =>
    JSON.stringify(a) === JSON.stringify(b) ? [] : [`${what} ${textOf(a)} instead of ${textOf(b)}`];
  return [
    ...told("engine", one.engine, other.engine),
    ...(one.source.text === other.source.text ? [] : ["different scenario text"]),
    ...told("--set", one.question.set, other.question.set),
    ...told("--vary", one.question.vary, other.question.vary),
    ...told("--metric", one.question.metric, other.question.metric),
    ...OTHERS.flatMap((name) => told(`--${name}`, one.question[name], other.question[name])),
    ...told("--max-runs", one.question.maxRuns, other.question.maxRuns),
    ...told("shards", one.shard.of, other.shard.of),
  ];
}

function textOf(value: unknown): string {
  const text = Array.isArray(value) ? value.map((one) => [one].flat().join("=")).join(" ") : String(value);
  return value === undefined || text === "" ? "none" : text;
}
