/** Compares the stores' final values with the amounts that `update` steps have added. */
import { formatInstant, pluralize, valuesOf } from "../../../base/index.ts";
import type { Value } from "../../../history/index.ts";
import { payloadOf, type Node, type Span } from "../../../runtime/index.ts";
import { reachedByEveryWrite } from "../../topology/reachability.ts";
import type { EndpointFeatures } from "../../topology/endpoint-features.ts";
import { callsOf, dataReplicasOf, shardLookup, storesData, unshardedNameOf } from "../../topology/stores.ts";
import { describeDownStore } from "../../metrics/stores/down-stores.ts";
import { contentsFromLog, describeSplitBrain } from "../store-logs.ts";
import { describeStuck, findStuck } from "./stuck.ts";
import { endOrderOf, isInternal, type Outcome, type Traces } from "./traces.ts";

/** The write of an `update` step. */
interface Write {
  readonly span: Span;
  readonly amount: number;
  /** Undefined if the outcome is unknown. */
  readonly isApplied: boolean | undefined;
}

/** A key of a store that `update` steps have written. */
export interface Account {
  /** The key and its store, such as `"x" in "db"`. */
  readonly name: string;
  readonly writes: readonly Write[];
  /** Whether writes other than `update` steps also change the key. If so, its value is not a sum of updates. */
  readonly isOverwritten: boolean;
  /**
   * The candidates for the final value. A store without a log contributes one per replica. If caches have yet to flush
   * the key, there is one per cache instead.
   */
  readonly values: readonly number[];
  /** Set if the final value might not be in `values`. Holds the reason. */
  readonly whyUnknown: string | undefined;
}

interface Range {
  readonly low: number;
  readonly high: number;
}

export function checkLostUpdates(traces: Traces, all: readonly Account[]): Outcome {
  const accounts = all.filter(({ isOverwritten }) => !isOverwritten);
  if (accounts.length === 0) {
    const why =
      all.length === 0
        ? "no `update` step wrote a value"
        : "other writes also change every key that `update` steps change";
    return { verdict: "inapplicable", why };
  }
  const wrong = accounts.filter(({ values, writes }) => {
    const { low, high } = sumOf(writes);
    return !values.some((value) => value >= low && value <= high);
  });
  const certain = wrong.filter(({ whyUnknown }) => whyUnknown === undefined);
  if (certain.length > 0) {
    const { name, values, writes } = certain[0]!;
    const more =
      certain.length > 1
        ? `; ${pluralize(certain.length - 1, "other key is", "other keys are")} wrong too`
        : "";
    const why = `${name} is ${formatRange(rangeOf(values))}, but the applied updates add up to ${formatRange(sumOf(writes))}${more}`;
    const witness = findOverwrite(writes);
    return traces.violation(why, witness.at(-1)?.end?.event, witness);
  }
  if (wrong.length > 0) return { verdict: "unknown", why: wrong[0]!.whyUnknown! };
  const hidden = accounts.map((account) => describeHiddenLoss(traces, account)).find(Boolean);
  if (hidden !== undefined) return { verdict: "unknown", why: hidden };
  const writes = accounts.flatMap((account) => account.writes);
  const [applied, unknown] = [true, undefined].map(
    (outcome) => writes.filter(({ isApplied }) => isApplied === outcome).length,
  ) as [number, number];
  if (applied + unknown === 0) return { verdict: "inapplicable", why: "no update was applied" };
  const skipped = all.length - accounts.length;
  const notes = [
    `the stored values of ${pluralize(accounts.length, "key")} match ${pluralize(applied, "applied update")}`,
    ...(unknown === 0 ? [] : [`${pluralize(unknown, "update")} may or may not have been applied`]),
    ...(skipped === 0
      ? []
      : [`${pluralize(skipped, "key")} that other writes also change cannot be checked`]),
  ];
  return { verdict: applied === 0 ? "unknown" : "valid", why: notes.join("; ") };
}

/**
 * Returns the amount by which the keys' final values certainly fall short of their applied updates.
 *
 * @returns The amount, the reason why it is unknown, or undefined if there is no update to examine.
 */
export function countLostIncrements(
  traces: Traces,
  accounts: readonly Account[],
): number | string | undefined {
  const missing = accounts
    .filter(({ isOverwritten, whyUnknown }) => !isOverwritten && whyUnknown === undefined)
    .reduce((total, { writes, values }) => total + Math.max(0, sumOf(writes).low - rangeOf(values).high), 0);
  if (missing > 0) return missing;
  const { verdict, why } = checkLostUpdates(traces, accounts);
  return verdict === "valid" ? 0 : verdict === "inapplicable" ? undefined : why;
}

/**
 * Describes a lost update that a key's final value does not reveal. This happens if another error cancels it out, or if
 * the sum is known only as a range. A compare-and-set cannot overwrite a value that it has not seen.
 */
function describeHiddenLoss(traces: Traces, { name, writes }: Account): string | undefined {
  const pair = findOverwrite(writes);
  const isPlain = pair.some((span) => traces.atStore(span).some(({ request }) => request!.f === "write"));
  return isPlain
    ? `the final value of ${name} matches its updates, but the update at ${formatInstant(pair[1]!.startUs)} read the same value as an earlier one, so one may have overwritten the other`
    : undefined;
}

/**
 * Checks the total of the keys that balanced endpoints change. An endpoint is balanced if its updates add up to zero,
 * so its finished requests must not change the total. Requests in flight and other updates, such as deposits, change
 * the total by the amounts that they have applied. The verdict is unknown while a transfer is stuck halfway.
 */
export function checkBalance(
  traces: Traces,
  all: readonly Account[],
  features: EndpointFeatures,
  untilUs: number,
): Outcome {
  const requests = new Set(
    traces.spans.filter(
      (span) => span.kind === "server" && features.isBalanced(traces.systemOf(span), span.name),
    ),
  );
  const balanced = traces.within((span) => requests.has(span));
  const accounts = all.filter(({ writes }) => writes.some(({ span }) => balanced.has(span.id)));
  const unchecked = describeUncheckedTransfer(traces, all, balanced);
  if (accounts.length === 0)
    return unchecked === undefined
      ? { verdict: "inapplicable", why: "no endpoint whose updates add up to zero wrote a value" }
      : { verdict: "unknown", why: unchecked };
  const overwritten = accounts.find(({ isOverwritten }) => isOverwritten);
  if (overwritten !== undefined)
    return {
      verdict: "inapplicable",
      why: `${overwritten.name} is also written outside \`update\` steps`,
    };
  const open = findOpenTransfers(traces, requests);
  const isFinished = (span: Span): boolean => !open.has(traces.operationOf(span)) && !traces.isInFlight(span);
  const outcome = checkTotal(traces, accounts, ({ span }) => balanced.has(span.id) && isFinished(span));
  if (outcome.verdict === "invalid" || outcome.verdict === "unknown") return outcome;
  if (unchecked !== undefined) return { verdict: "unknown", why: unchecked };
  const transfers = transfersOf(traces, accounts, balanced).map((transfer) => ({
    ...transfer,
    isFinished: isFinished(transfer.start),
  }));
  const stuck = findStuck(traces, transfers, untilUs).filter(({ sum }) => sum.low < 0 || sum.high > 0);
  if (stuck.length === 0) {
    const isUntested = accounts.every(({ writes }) =>
      writes.every(({ span, isApplied }) => isApplied !== true || !balanced.has(span.id)),
    );
    return outcome.verdict === "valid" && isUntested
      ? { verdict: "inapplicable", why: "no update of a transfer is known to have been applied" }
      : outcome;
  }
  const { start, sum } = stuck[0]!;
  const why = `the transfer that started at ${formatInstant(start.startUs)} has not finished, and its updates so far add up to ${formatRange(sum)}; ${describeStuck(stuck.length, transfers.length, "transfer")} halfway`;
  return { verdict: "unknown", why };
}

/**
 * Describes a request that both subtracts and adds outside any balanced endpoint, such as a transfer that also
 * increments a counter. The check cannot tell which of its updates should cancel out.
 */
function describeUncheckedTransfer(
  traces: Traces,
  accounts: readonly Account[],
  balanced: ReadonlySet<number>,
): string | undefined {
  const others = accounts.flatMap(({ writes }) => writes).filter(({ span }) => !balanced.has(span.id));
  for (const writes of Map.groupBy(others, ({ span }) => traces.operationOf(span)).values()) {
    const debit = writes.find(({ amount }) => amount < 0);
    if (debit !== undefined && writes.some(({ amount }) => amount > 0))
      return `the request in which "${traces.systemOf(debit.span)}" subtracted ${-debit.amount} at ${formatInstant(debit.span.startUs)} also adds to a key, but its updates do not always add up to zero, so it cannot be checked as a transfer`;
  }
  return undefined;
}

/**
 * Returns the operations that have an open request to a balanced endpoint. A request that passed its transfer on to
 * another balanced endpoint is only a caller, so it does not count.
 */
function findOpenTransfers(traces: Traces, requests: ReadonlySet<Span>): ReadonlySet<number | undefined> {
  const callers = new Set<number>();
  for (const span of traces.spans.toReversed())
    if (requests.has(span) || callers.has(span.id)) callers.add(span.parent);
  return new Set(
    Array.from(requests)
      .filter(({ id, end }) => end === undefined && !callers.has(id))
      .map((span) => traces.operationOf(span)),
  );
}

/** Groups the spans of balanced endpoints by client operation, so that a transfer includes its retries. */
function transfersOf(traces: Traces, accounts: readonly Account[], balanced: ReadonlySet<number>) {
  const writes = Map.groupBy(
    accounts.flatMap((account) => account.writes).filter(({ span }) => balanced.has(span.id)),
    ({ span }) => traces.operationOf(span),
  );
  const byOperation = Map.groupBy(
    traces.spans.filter(({ id }) => balanced.has(id)),
    (span) => traces.operationOf(span),
  );
  return Array.from(byOperation, ([operation, spans]) => ({
    start: spans[0]!,
    spans,
    sum: sumOf(writes.get(operation) ?? []),
  }));
}

function checkTotal(
  traces: Traces,
  accounts: readonly Account[],
  isSettled: (write: Write) => boolean,
): Outcome {
  const writes = accounts.flatMap((account) => account.writes);
  const others = writes.filter((write) => !isSettled(write));
  if (others.length === writes.length)
    return { verdict: "inapplicable", why: "every request whose updates add up to zero is still in flight" };
  const expected = sumOf(others);
  const found = accounts
    .map(({ values }) => rangeOf(values))
    .reduce((sum, { low, high }) => ({ low: sum.low + low, high: sum.high + high }));
  const total = `the total of ${pluralize(accounts.length, "key")} is ${formatRange(found)}`;
  const cause = others.length === 0 ? "" : " after other updates and requests in flight";
  const isPossible = found.low <= expected.high && found.high >= expected.low;
  const doubtful = accounts.find(
    ({ values, whyUnknown }) => whyUnknown !== undefined && (values.length === 0 || !isPossible),
  );
  if (doubtful !== undefined) return { verdict: "unknown", why: doubtful.whyUnknown! };
  const unbalanced = findUnbalanced(traces, writes.filter(isSettled));
  if (isPossible && unbalanced !== undefined) {
    const { last, sum } = unbalanced;
    const why = `the updates of a finished transfer add up to ${formatRange(sum)}, although ${total}, because other errors cancel this one out`;
    return traces.violation(why, last.end?.event, [last]);
  }
  if (isPossible)
    return found.low === found.high
      ? { verdict: "valid", why: `${total}, as expected${cause}` }
      : { verdict: "unknown", why: `${total}, because replicas still differ at the end` };
  const witness =
    (unbalanced && [unbalanced.last]) ??
    accounts.map((account) => findOverwrite(account.writes)).find(({ length }) => length > 0) ??
    [];
  return traces.violation(
    `${total}, but should be ${formatRange(expected)}${cause}`,
    witness.at(-1)?.end?.event,
    witness,
  );
}

/** Returns the keys that `update` steps have written, in order of their first write. */
export function accountsOf(traces: Traces): Account[] {
  const fromUpdates = traces.within((span) => isInternal(span, "write"));
  const overwritten = new Set(
    traces.spans
      .filter(
        (span) => (span.request?.f === "write" || span.request?.f === "cas") && traces.isStoreRequest(span),
      )
      .filter(({ id }) => !fromUpdates.has(id))
      .map((span) => `${traces.storeBehind(traces.systemOf(span))} ${span.request!.key}`),
  );
  const unflushed = Map.groupBy(
    traces.named("buffer").filter(({ end }) => end === undefined),
    (span) => `${traces.storeBehind(traces.systemOf(span))} ${span.attributes!["key"]}`,
  );
  const targetOf = ({ attributes }: Span): string => String(attributes!["system"]);
  const routes = new Map(
    Array.from(new Set(traces.named("write").map(targetOf)), (target) => [target, routeOf(traces, target)]),
  );
  return Array.from(Map.groupBy(traces.named("write"), (span) => routes.get(targetOf(span))!.store)).flatMap(
    ([store, spans]) => {
      const parts = Array.from(
        Map.groupBy(dataReplicasOf(store, traces.cluster), ({ spec }) => spec.group!).values(),
        (members) => ({ node: members[0]!, ...readStore(traces, members) }),
      );
      const shardOf = shardLookup(traces.restarted);
      return Array.from(
        Map.groupBy(spans, ({ attributes }) => String(attributes!["key"])),
        ([key, own]): Account => {
          const {
            copies = [],
            whyUnknown,
            hasPublisher = false,
          } = parts.find(({ node }) => shardOf(node, key) === node.spec.group) ?? {
            whyUnknown: `"${key}" is moving to another shard at the end`,
          };
          const whyIndirect = own.map((span) => routes.get(targetOf(span))!.whyIndirect).find(Boolean);
          const values =
            unflushed
              .get(`${store} ${key}`)
              ?.map((buffer) => Number(payloadOf(traces.parentOf(buffer)!.request!.value))) ??
            copies
              .filter(({ ownsKey }) => ownsKey(key))
              .map(({ contents }) => Number(payloadOf(contents.get(key)) ?? 0));
          return {
            name: `"${key}" in "${store}"`,
            writes: own.map((span) => ({
              span,
              amount: Number(span.attributes!["amount"]),
              isApplied: traces.isApplied(span),
            })),
            isOverwritten: hasPublisher || overwritten.has(`${store} ${key}`),
            values,
            whyUnknown:
              whyIndirect ??
              whyUnknown ??
              (values.length === 0 ? `no replica of "${store}" exposes "${key}"` : undefined),
          };
        },
      );
    },
  );
}

/**
 * Returns the store behind an update's target. If an applied update might not have reached that store, also returns the
 * reason.
 */
function routeOf({ cluster }: Traces, target: string): { store: string; whyIndirect: string | undefined } {
  const replicas = dataReplicasOf(target, cluster);
  const store = unshardedNameOf(replicas[0]!);
  const isDirect =
    store === target ||
    (replicas.every((node) => unshardedNameOf(node) === store) &&
      reachedByEveryWrite(target, cluster, true).has(replicas[0]!));
  return {
    store,
    whyIndirect: isDirect ? undefined : `"${target}" does not pass each write to a single store`,
  };
}

/** Returns the final data of a store or shard. Reads its log if it has one, because replicas can lag behind the log. */
function readStore({ cluster, restarted }: Traces, members: readonly Node[]) {
  const store = unshardedNameOf(members[0]!);
  const hasPublisher = cluster.nodes.some(
    (node) => storesData([node]) && callsOf(node).some(({ system }) => system === store),
  );
  if (members[0]!.program.store?.log !== undefined) {
    const contents = contentsFromLog(members, valuesOf(cluster.notes), restarted);
    return contents === undefined
      ? {
          copies: [],
          whyUnknown: describeDownStore(members) ?? describeSplitBrain(members, cluster),
          hasPublisher,
        }
      : { copies: [{ contents, ownsKey: (_key: string) => true }], whyUnknown: undefined, hasPublisher };
  }
  const copies = members.flatMap(({ status, program, state }) => {
    const contents: ReadonlyMap<string, Value> | undefined =
      status === "up" ? program.store?.contents?.(state) : undefined;
    return contents === undefined
      ? []
      : [{ contents, ownsKey: (key: string) => program.store?.ownsKey?.(state, key) ?? true }];
  });
  const isPartial = members.some(({ status }) => status !== "up");
  const whyUnknown = isPartial
    ? `a replica of "${store}" that is down or paused at the end may hold newer values`
    : undefined;
  return { copies, whyUnknown, hasPublisher };
}

/**
 * Finds a lost update: two applied writes that were computed from the same read value. Ignores a pair if the key
 * returned to that value between the two writes. Returns an empty list if there is no such pair, as when a failover
 * loses the last write.
 */
function findOverwrite(writes: readonly Write[]): Span[] {
  const available = new Map([[0, 1]]);
  const lastReaders = new Map<number, Span>();
  for (const { span, amount, isApplied } of writes) {
    if (isApplied === false) continue;
    const after = Number(span.attributes!["value"]);
    const before = after - amount;
    if (isApplied === true) {
      const count = available.get(before) ?? 0;
      if (count <= 0 && lastReaders.has(before)) return [lastReaders.get(before)!, span];
      available.set(before, count - 1);
      lastReaders.set(before, span);
    }
    available.set(after, (available.get(after) ?? 0) + 1);
  }
  return [];
}

/** Finds the first request whose applied amounts definitely do not add up to zero, with its last write. */
function findUnbalanced(traces: Traces, writes: readonly Write[]): { last: Span; sum: Range } | undefined {
  const sorted = writes.toSorted((a, b) => endOrderOf(a.span) - endOrderOf(b.span));
  for (const own of Map.groupBy(sorted, ({ span }) => traces.operationOf(span)).values()) {
    const sum = sumOf(own);
    if (sum.low > 0 || sum.high < 0) return { last: own.at(-1)!.span, sum };
  }
  return undefined;
}

function sumOf(writes: readonly Write[]): Range {
  let [low, high] = [0, 0];
  for (const { amount, isApplied } of writes) {
    if (isApplied === false) continue;
    low += isApplied ? amount : Math.min(amount, 0);
    high += isApplied ? amount : Math.max(amount, 0);
  }
  return { low, high };
}

function rangeOf(values: readonly number[]): Range {
  return { low: Math.min(...values), high: Math.max(...values) };
}

function formatRange({ low, high }: Range): string {
  return low === high ? String(low) : `between ${low} and ${high}`;
}
