import type { ReactNode } from "react";
import { formatLevelVerdict, levelsOf, weakerThan, type Family } from "../../../checkers/index.ts";
import type { HistorySearchResult } from "../../../experiments/index.ts";
import { VerdictMark } from "../../shared/components/verdict-mark.tsx";
import { toCanonicalJson, writeJsonLines, type HistoryEntry, type Value } from "../../../history/index.ts";
import type { ResolvedWitness } from "../../views/consistency-map/witness/resolve-witness.ts";
import type { Operation } from "../../../session/index.ts";

interface Props {
  readonly found: Extract<HistorySearchResult, { kind: "found" }>;
  readonly family: Family;
  readonly holds: string;
  readonly broken: string;
}

/** Explains why the history violates one model and satisfies the other. */
export function HistoryExplanation({ found, family, holds, broken }: Props): ReactNode {
  const weaker = weakerThan(levelsOf(family), holds);
  return (
    <>
      <h2 className="actions">
        <VerdictMark verdict="invalid" label="violates" /> {modelTitleIn(family, broken)}
      </h2>
      <p className="read">{found.broken.why}</p>
      <h2 className="actions">
        <VerdictMark verdict="valid" label="satisfies" /> {modelTitleIn(family, holds)}
      </h2>
      <p className="read">{found.holds.why}</p>
      {weaker.length > 0 && (
        <p className="quiet">
          This implies: {weaker.map((name) => inlineModelTitle(family, name)).join(", ")}.
        </p>
      )}
    </>
  );
}

const modelTitleIn = (family: Family, name: string): string =>
  levelsOf(family).find((level) => level.name === name)!.title;
/** Returns a model's title in lowercase for use within a sentence. Acronyms such as PRAM are unchanged. */
export const inlineModelTitle = (family: Family, name: string): string => {
  const title = modelTitleIn(family, name);
  return title === title.toUpperCase() ? title : title.toLowerCase();
};

/**
 * Formats an exam question that asks whether a history satisfies each of two consistency models. The history satisfies
 * the model `holds` and violates the model `broken`. The question names them in a fixed order, strongest first, so that
 * the order does not reveal which is which.
 */
export function formatExamQuestion(family: Family, holds: string, broken: string): string {
  const [first, second] = levelsOf(family)
    .map(({ name }) => name)
    .filter((name) => name === holds || name === broken);
  return (
    `Each lane is a process; nothing was written before. ${formatModelQuestion("this history", family, first!)} ` +
    `${formatModelQuestion("it", family, second!)} Give the order that explains it, or say why there is none.`
  );
}

/** Formats a question such as `Is this history linearizable?` or `Does it satisfy snapshot isolation?` */
function formatModelQuestion(subject: string, family: Family, name: string): string {
  const verdict = formatLevelVerdict(name, "invalid");
  return verdict.startsWith("Not ")
    ? `Is ${subject} ${verdict.slice("Not ".length)}?`
    : `Does ${subject} satisfy ${inlineModelTitle(family, name)}?`;
}

type FoundHistory = Extract<HistorySearchResult, { kind: "found" }>;

/**
 * Converts a generated history to the format used to draw a witness (the operations that prove a violation). A
 * generated history has no client nodes, so its process numbers are used as node IDs.
 */
export function toPageWitness(found: FoundHistory, wantsArrows: boolean): ResolvedWitness {
  const operations = found.operations.map((one): Operation => ({
    ...one,
    node: one.process,
    key: one.key ?? "",
    invokeUs: one.invokeUs!,
    invokeEvent: -1,
    outcome: "ok",
    completeUs: one.completeUs!,
    completeEvent: -1,
  }));
  const { witness } = found.broken;
  const operationIndex = (index: number): number => witness?.operations[index]?.index ?? -1;
  const relations = (witness?.relations ?? []).map(({ from, to, kind }) => ({
    from: operationIndex(from),
    to: operationIndex(to),
    kind,
  }));
  return {
    operations,
    relations: wantsArrows ? relations.filter(({ from, to }) => from >= 0 && to >= 0) : [],
    culprit: undefined,
    keys: new Set(operations.map(({ key }) => key)).size,
  };
}

/** Returns a process label such as `p1`. Processes are already numbered in order of appearance. */
export const callerOf = ({ process }: { readonly process: number }): string => `p${process + 1}`;

/** Serializes the history as JSON Lines for `lightcone check`. */
export function historyLines({ operations }: FoundHistory): string {
  const entries = operations.flatMap((one): [number, HistoryEntry][] => {
    const shared = {
      process: one.process,
      f: one.f,
      ...(one.key === undefined ? {} : { key: one.key }),
    };
    return [
      [one.invokeEntry, { ...shared, type: "invoke", value: one.input, timeUs: one.invokeUs! }],
      [one.completeEntry, { ...shared, type: "ok", value: one.output, timeUs: one.completeUs! }],
    ];
  });
  return writeJsonLines(entries.sort(([a], [b]) => a - b).map(([, entry]) => entry));
}

/** Returns one line per operation, such as `p2 reads x: 1`, followed by a line that describes their real-time order. */
export function operationLines({ operations }: FoundHistory): string[] {
  const lines = operations.map(({ process, f, key, output }) => {
    const steps =
      f === "txn" ? (output as readonly (readonly [string, string, Value])[]) : [[f, key!, output] as const];
    return `p${process + 1} ${steps.map(([kind, of, value]) => formatStep(kind, of, value)).join(", ")}`;
  });
  const isInSequence = operations.every(
    ({ invokeUs }, index) => index === 0 || invokeUs! > operations[index - 1]!.completeUs!,
  );
  const realTimeOrder = isInSequence
    ? "Each ends before the next begins."
    : "The processes run concurrently, and each runs its transactions in order.";
  return [...lines, realTimeOrder];
}

function formatStep(kind: string, key: string, value: Value): string {
  if (kind.startsWith("w")) return `writes ${key}: ${toCanonicalJson(value)}`;
  return `reads ${key}: ${value === null ? "nothing" : toCanonicalJson(value)}`;
}
