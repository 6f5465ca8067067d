import { withItem } from "../../base/index.ts";
import type { Inference, Version } from "./inference.ts";
import { externalReads } from "./external-reads.ts";

/**
 * Rewrites the inferred dependencies for cursor stability (PL-CS in Adya, MIT 1999, §4.1), assuming that every read
 * uses a cursor. Only a transaction's last read of a key before writing it excludes other writers. Every other read
 * implies only that its writer came first, so it is moved to a fresh key that no other transaction writes.
 */
export function restrictToCursorReads(inference: Inference): Inference {
  const { transactions } = inference;
  const keys = [...inference.keys];
  const copies = new Map<Version, Version>();
  for (const version of inference.versions) copies.set(version, { ...version, readers: [] });
  const extra: Version[] = [];
  const writes = inference.writes.map((versions) => versions.map((one) => copies.get(one) ?? one));
  const reads = transactions.map((_, reader) => {
    const held = heldBy(inference, reader);
    return inference.reads[reader]!.flatMap((version) => {
      if (held.has(version)) {
        const copy = copies.get(version)!;
        copy.readers = withItem(copy.readers, reader);
        return [copy];
      }
      if (version.writer < 0) return [];
      const single = { ...version, key: keys.length, position: undefined, readers: [reader], later: [] };
      keys.push(inference.keys[version.key]!);
      extra.push(single);
      writes[version.writer]!.push(single);
      return [single];
    });
  });
  const shownBy = [...inference.shownBy, ...extra.map(() => undefined)];
  const versions = [...copies.values(), ...extra];
  return { ...inference, keys, versions, links: versions, reads, writes, shownBy };
}

/** Returns the last version that a transaction read of each key before writing that key. */
function heldBy(inference: Inference, reader: number): ReadonlySet<Version> {
  const latest = new Map<number, Version>();
  for (const { read, isAfterWrite } of externalReads(inference, reader))
    if (!isAfterWrite) latest.set(read.key, read);
  const own = new Set(inference.writes[reader]!.map(({ key }) => key));
  return new Set([...latest].filter(([key]) => own.has(key)).map(([, version]) => version));
}
