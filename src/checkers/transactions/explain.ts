import { callerName, type Operation } from "../../history/index.ts";
import { describeValue } from "../describe.ts";
import type { LevelWitness } from "../level-result.ts";
import type { Dependency } from "./cycles.ts";
import { KIND } from "./graph.ts";
import type { Inference, Version } from "./inference.ts";

/** A dependency with a custom explanation, for edges that do not follow from the versions alone. */
export interface ExplainedDependency extends Dependency {
  /**
   * Returns the text that explains why transaction `from` must precede transaction `to`. `names` returns the display
   * name, such as "T1", of either transaction or of a transaction in `evidence`.
   */
  readonly formatReason?: (names: (transaction: number) => string) => string;
  /** Returns the transactions, besides `from` and `to`, that the explanation mentions. */
  readonly evidence?: () => readonly number[];
}

/** A textual explanation of an anomaly, with its witness. */
export interface AnomalyExplanation {
  readonly why: string;
  readonly witness: LevelWitness;
}

const KIND_NAMES: Readonly<Record<number, string>> = {
  [KIND.ww]: "ww",
  [KIND.wr]: "wr",
  [KIND.rw]: "rw",
  [KIND.process]: "process order",
  [KIND.realTime]: "real time",
};

/** A cycle that may depend on an assumption. `assumed` formats the assumption, such as "If T1 wrote x first". */
export interface CycleCase {
  readonly assumed?: (names: (transaction: number) => string) => string;
  readonly cycle: readonly ExplainedDependency[];
}

/**
 * Explains a cycle in the style of Elle: why each transaction precedes the next, and why the last precedes the first.
 */
export function explainCycle(
  inference: Inference,
  cycle: readonly ExplainedDependency[],
  pattern: string,
  callerOf: (operation: Operation) => string,
): AnomalyExplanation {
  return explainCases(inference, [{ cycle }], pattern, callerOf);
}

/**
 * Explains an anomaly by case analysis. Each case is an optional assumption, such as "If T1 wrote x first", and the
 * dependency cycle that follows from it.
 */
export function explainCases(
  inference: Inference,
  cases: readonly CycleCase[],
  pattern: string,
  callerOf: (operation: Operation) => string,
): AnomalyExplanation {
  const all = cases.flatMap(({ cycle }) => cycle);
  const evidence = all.flatMap((edge) => [
    edge.from,
    edge.to,
    ...(edge.evidence?.() ?? []),
    ...shownBy(inference, edge),
  ]);
  const sorted = [...new Set(evidence)].sort((a, b) => a - b);
  const witnessIndexOf = (transaction: number): number => sorted.indexOf(transaction);
  const nameOf = (transaction: number): string => `T${witnessIndexOf(transaction) + 1}`;
  const callers = sorted.map((one) => `${nameOf(one)} is by ${callerOf(inference.transactions[one]!)}`);
  const sentences = cases.map(({ assumed, cycle }) => {
    const steps = formatSteps(inference, cycle, nameOf).join("; ");
    return assumed === undefined ? steps : `${assumed(nameOf)}: ${steps}`;
  });
  return {
    why: `${sentences.join(". ")} (${pattern}). ${callers.join(", ")}.`,
    witness: {
      operations: sorted.map((one) => inference.transactions[one]!),
      relations: all.map(({ from, to, kind }) => ({
        from: witnessIndexOf(from),
        to: witnessIndexOf(to),
        kind: KIND_NAMES[kind]!,
      })),
      pattern,
    },
  };
}

function formatSteps(
  inference: Inference,
  cycle: readonly ExplainedDependency[],
  nameOf: (transaction: number) => string,
): readonly string[] {
  const steps = cycle.map((edge, index) => {
    const start = cycle.length > 1 && index === cycle.length - 1 ? "but " : "";
    const reason = edge.formatReason?.(nameOf) ?? formatDependency(inference, edge, nameOf);
    return `${start}${nameOf(edge.from)} comes before ${nameOf(edge.to)}: ${reason}`;
  });
  return withoutMiddle(steps);
}

/** Abbreviates a long cycle to its first and last steps. */
function withoutMiddle(steps: readonly string[]): readonly string[] {
  return steps.length <= 5 ? steps : [...steps.slice(0, 3), "and so on", steps.at(-1)!];
}

/** Returns the transaction whose read reveals the order of the two appends in a ww edge, if any. */
function shownBy(inference: Inference, { from, to, kind }: Dependency): number[] {
  if (kind !== KIND.ww) return [];
  const version = findLater(inference, inference.writes[from]!, to);
  const reader = version === undefined ? undefined : inference.shownBy[version.key];
  return reader === undefined || reader < 0 ? [] : [reader];
}

/**
 * Formats the reason for a dependency, such as "T1 had ended before T2 began". The text does not include the resulting
 * order ("T1 comes before T2").
 */
export function formatDependency(
  inference: Inference,
  { from, to, kind }: Dependency,
  nameOf: (transaction: number) => string,
): string {
  const [a, b] = [nameOf(from), nameOf(to)];
  switch (kind) {
    case KIND.wr:
      return `${b} read ${formatWrite(inference, findRead(inference, to, from), a)}`;
    case KIND.ww:
      return formatWriteOrder(inference, from, to, nameOf);
    case KIND.rw:
      return formatOverwrite(inference, from, to, a, b);
    case KIND.process:
      return `${callerName(inference.transactions[from]!)} ran ${a} before ${b}`;
    default:
      return `${a} had ended before ${b} began`;
  }
}

function findRead({ reads }: Inference, reader: number, writer: number): Version | undefined {
  return reads[reader]!.find((version) => version.writer === writer);
}

/**
 * Returns an element of `versions` that is older than the version that the transaction `writer` wrote to the same key,
 * or undefined if there is none.
 */
function findLater({ writes }: Inference, versions: readonly Version[], writer: number): Version | undefined {
  const isWritten = (version: Version): boolean =>
    writes[writer]!.some(
      (own) => own.key === version.key && (own.position ?? Infinity) >= (version.position ?? -1),
    );
  return versions.find((version) => version.later.includes(writer)) ?? versions.find(isWritten);
}

function formatWrite({ keys, style }: Inference, version: Version | undefined, writer: string): string {
  if (version === undefined) return `what ${writer} wrote`;
  const value = describeValue(version.value);
  return style === "list-append"
    ? `${writer}'s append of ${value} to ${keys[version.key]!}`
    : `${keys[version.key]!} = ${value}, which ${writer} wrote`;
}

function formatWriteOrder(
  inference: Inference,
  from: number,
  to: number,
  nameOf: (transaction: number) => string,
): string {
  const [a, b] = [nameOf(from), nameOf(to)];
  const before = findLater(inference, inference.writes[from]!, to);
  const after = inference.writes[to]!.find(({ key }) => key === before?.key);
  if (before === undefined || after === undefined) return `${b} overwrote what ${a} had written`;
  const key = inference.keys[before.key]!;
  const [old, fresh] = [describeValue(before.value), describeValue(after.value)];
  if (inference.style === "rw-register")
    return `${b} read from ${a}, and both wrote ${key}: ${old}, then ${fresh}`;
  const reader = inference.shownBy[before.key] ?? -1;
  const shown = reader < 0 || reader === from || reader === to ? "" : `, as ${nameOf(reader)} read it`;
  if (after.position === undefined)
    return `a read of ${key} contains ${a}'s append of ${old} but not ${b}'s append of ${fresh}`;
  return `${b} appended ${fresh} to ${key} after ${a} had appended ${old}${shown}`;
}

function formatOverwrite(inference: Inference, from: number, to: number, a: string, b: string): string {
  const read = findLater(inference, inference.reads[from]!, to);
  const written = inference.writes[to]!.find(({ key }) => key === read?.key);
  if (read === undefined || written === undefined) return `${b} overwrote what ${a} had read`;
  const key = inference.keys[read.key]!;
  const value = describeValue(written.value);
  if (inference.style === "list-append") return `${a} read ${key} without ${b}'s append of ${value}`;
  return `${a} read ${key} = ${describeValue(read.value)}, and ${b} overwrote it with ${value}`;
}
