import type { Inference, Version } from "../inference.ts";

/** Restricts an inference to the given transactions. Reads from removed transactions are dropped. */
export function restrict(inference: Inference, retained: readonly number[]): Inference {
  const numbers = new Map(retained.map((one, number) => [one, number]));
  const renumber = (items: readonly number[]): number[] => items.flatMap((one) => numbers.get(one) ?? []);
  const versions = new Map<Version, Version>();
  const retain = (version: Version): void => {
    const writer = version.writer < 0 ? version.writer : numbers.get(version.writer);
    if (writer === undefined || versions.has(version)) return;
    const { readers, later } = version;
    versions.set(version, { ...version, writer, readers: renumber(readers), later: renumber(later) });
  };
  for (const version of inference.versions) if (version.writer < 0) retain(version);
  for (const one of retained) for (const version of inference.writes[one]!) retain(version);
  for (const one of retained) for (const version of inference.reads[one]!) retain(version);
  const pick = (items: readonly Version[]): Version[] =>
    items.flatMap((version) => versions.get(version) ?? []);
  const all = Array.from(versions.values());
  return {
    ...inference,
    transactions: retained.map((one) => inference.transactions[one]!),
    versions: all,
    links: all,
    reads: retained.map((one) => pick(inference.reads[one]!)),
    writes: retained.map((one) => pick(inference.writes[one]!)),
    shownBy: inference.shownBy.map((one) => (one === undefined ? undefined : numbers.get(one))),
  };
}
