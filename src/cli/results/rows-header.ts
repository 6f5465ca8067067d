import {
  resultRecordOf,
  type ResultRecord,
  type Shard,
  type SweepQuestion,
  type SweepSource,
} from "../../experiments/index.ts";
import type { Invoked } from "./result-record.ts";

/** The header of a rows file: all inputs that determine its rows. */
export interface RowsHeader extends ResultRecord {
  readonly shard: Shard;
  /** The scenario with the settings of `--set`. */
  readonly source: SweepSource;
  readonly question: SweepQuestion;
}

/** An unsharded sweep is treated as shard 1 of 1. */
const SINGLE_SHARD: Shard = { number: 1, of: 1 };

export function createRowsHeader(
  source: SweepSource,
  question: SweepQuestion & Invoked,
  shard = SINGLE_SHARD,
): RowsHeader {
  const { vary, set, metric, seeds, precision, maxRuns, confidence, baseline } = question;
  const own = { vary, set, metric, seeds, precision, maxRuns, confidence, baseline };
  const usedSeeds = `1 to ${precision === undefined ? seeds : "the number of runs of each combination"}`;
  return { ...resultRecordOf(source, question, usedSeeds), shard, source, question: own };
}

export function recordOf({ engine, file, scenario, set, seeds, rerun }: RowsHeader): ResultRecord {
  return { engine, file, scenario, set, seeds, rerun };
}

const COMPARED_OPTIONS = ["seeds", "precision", "confidence", "baseline"] as const;

/**
 * Returns a short description of each difference that prevents two headers from belonging to the same sweep. The name
 * of the scenario file may differ.
 */
export function differencesOf(one: RowsHeader, other: RowsHeader): string[] {
  const diff = (label: string, a: unknown, b: unknown): string[] =>
    JSON.stringify(a) === JSON.stringify(b)
      ? []
      : [`${label} ${formatValue(a)} instead of ${formatValue(b)}`];
  return [
    ...diff("engine", one.engine, other.engine),
    ...(one.source.text === other.source.text ? [] : ["different scenario text"]),
    ...(pluginHashes(one) === pluginHashes(other) ? [] : ["different plugins"]),
    ...diff("--set", one.question.set, other.question.set),
    ...diff("--vary", one.question.vary, other.question.vary),
    ...diff("--metric", one.question.metric, other.question.metric),
    ...COMPARED_OPTIONS.flatMap((name) => diff(`--${name}`, one.question[name], other.question[name])),
    ...diff("--max-runs", one.question.maxRuns, other.question.maxRuns),
    ...diff("shards", one.shard.of, other.shard.of),
  ];
}

function pluginHashes({ rerun }: RowsHeader): string {
  return (rerun.plugins ?? [])
    .map(({ sha256 }) => sha256)
    .toSorted()
    .join();
}

function formatValue(value: unknown): string {
  const text = Array.isArray(value) ? value.map((one) => [one].flat().join("=")).join(" ") : String(value);
  return value === undefined || text === "" ? "none" : text;
}
