import { toKeyString, microOperationsOf, type Value } from "../../history/index.ts";
import type { Inference, Version } from "./inference.ts";
import { identity } from "./steps.ts";

/**
 * A read of another transaction's write, or of a version that the reading transaction had itself already overwritten.
 */
export interface OrderedExternalRead {
  readonly read: Version;
  /** Whether the transaction had already written the key. */
  readonly isAfterWrite: boolean;
  /**
   * Whether the read failed to return the transaction's own latest write to the key. For a list, that write must be the
   * last element.
   */
  readonly missesOwn: boolean;
}

/** The values that a transaction has written to a key so far, and the latest of them. */
interface OwnWrites {
  readonly all: Set<unknown>;
  readonly last: unknown;
}

/** Yields a transaction's external reads in step order, including repeated reads. */
export function* externalReads(inference: Inference, reader: number): Generator<OrderedExternalRead> {
  const { keys, reads, style, transactions, writes } = inference;
  const { type, output } = transactions[reader]!;
  if (type !== "ok") return;
  const own = new Map<string, OwnWrites>();
  for (const [f, name, value] of microOperationsOf(output) ?? []) {
    const key = toKeyString(name);
    const ownWrites = own.get(key);
    if (f !== "r") {
      own.set(key, { all: (ownWrites?.all ?? new Set()).add(identity(value)), last: identity(value) });
      continue;
    }
    const seen = style === "rw-register" ? value : lastOfOthers(value, ownWrites);
    if (style === "rw-register" && ownWrites?.last === identity(seen)) continue;
    const missesOwn =
      ownWrites !== undefined && (style === "rw-register" || !endsWith(value, ownWrites.last));
    const isSeen = (one: Version): boolean => keys[one.key] === key && identity(one.value) === identity(seen);
    const read =
      reads[reader]!.find(isSeen) ??
      (missesOwn ? writes[reader]!.find((one) => keys[one.key] === key) : undefined);
    if (read !== undefined) yield { read, isAfterWrite: ownWrites !== undefined, missesOwn };
  }
}

function endsWith(list: Value, own: unknown): boolean {
  const last = (list as readonly Value[] | null)?.at(-1);
  return last !== undefined && identity(last) === own;
}

/** Returns the last element of a list that the reader did not append itself, or null if there is none. */
function lastOfOthers(list: Value, ownWrites: OwnWrites | undefined): Value {
  const elements = (list ?? []) as readonly Value[];
  return elements.findLast((one) => ownWrites?.all.has(identity(one)) !== true) ?? null;
}
