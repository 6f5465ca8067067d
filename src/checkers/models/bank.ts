import type { Operation, Value } from "../../history/index.ts";
import type { ModelMismatch, Model } from "../model.ts";

const READS = ["read", "get"];

/** The sum of all balances. `amount` is undefined until the first read establishes it. */
interface Total {
  readonly amount: number | undefined;
}

/**
 * Jepsen's `bank` workload: transfers move money between accounts, every read of all balances has the same sum, and no
 * balance is negative. Reads may be stale snapshots, so the model does not check which transfers a read reflects.
 */
export const bank = createBank("bank", "and no account is below 0", false, undefined);

/** A bank model that allows negative balances. */
export const overdraftBank = createBank(
  "bank-with-overdraft",
  "and accounts may be below 0",
  true,
  undefined,
);

function createBank(
  name: string,
  balanceRule: string,
  hasOverdraft: boolean,
  amount: number | undefined,
): Model<Total> {
  return {
    name,
    description: `transfer {from, to, amount}, read all balances: their sum is constant, ${balanceRule}`,
    noun: "the bank",
    operations: [...READS, "transfer"],
    validate: findMismatch,
    init: { amount },
    startingWith: (value) =>
      createBank(
        name,
        balanceRule,
        hasOverdraft,
        typeof value === "object" && value !== null
          ? sumOf(balancesOf(value))
          : ((value ?? undefined) as number | undefined),
      ),
    rejectInitial: (value) =>
      (typeof value === "object" ? balancesOf(value) : [value]).every(isBalance)
        ? undefined
        : ["the total: 100", "balances: a=10,b=90"],
    partsOf: (operation) => (isRead(operation) ? Object.keys(operation.output ?? {}) : []),
    step: (total, operation) => (isRead(operation) ? read(total, operation, hasOverdraft) : total),
    key: (total) => String(total.amount),
    describe: (total) =>
      total.amount === undefined
        ? "not known"
        : `${total.amount} in total${hasOverdraft ? "" : ", no account below 0"}`,
    blame: (operation, operations) =>
      isRead(operation) ? blame(operation, amount ?? totalOf(operations), hasOverdraft) : undefined,
    isObserver: (operation) => !isRead(operation) || amount !== undefined,
    decide: (operations) => decide(operations, amount, hasOverdraft),
    inferInitial(operations) {
      return createBank(name, balanceRule, hasOverdraft, amount ?? totalOf(operations));
    },
  };
}

function isRead({ f }: Operation): boolean {
  return READS.includes(f);
}

/** Returns the total of the first successful read to complete. */
function totalOf(operations: readonly Operation[]): number | undefined {
  const first = operations.reduce<Operation | undefined>((found, one) => {
    const isLater = found !== undefined && found.completeEntry < one.completeEntry;
    return !isRead(one) || one.type !== "ok" || isLater ? found : one;
  }, undefined);
  return first && sumOf(balancesOf(first.output));
}

function blame({ output }: Operation, total: number | undefined, hasOverdraft: boolean): string | undefined {
  const balances = balancesOf(output);
  const sum = sumOf(balances);
  if (total !== undefined && sum !== total) return `adds up to ${sum}, but the bank's total is ${total}`;
  const hasNegativeBalance = !hasOverdraft && balances.some((one) => typeof one === "number" && one < 0);
  return hasNegativeBalance ? "has an account below 0" : undefined;
}

function read(total: Total, { type, output }: Operation, hasOverdraft: boolean): Total | undefined {
  if (type !== "ok") return total;
  const balances = balancesOf(output);
  const isValid = balances.every((one) => typeof one === "number" && (hasOverdraft || one >= 0));
  if (!isValid) return undefined;
  const amount = sumOf(balances);
  return total.amount === undefined || total.amount === amount ? { amount } : undefined;
}

/** Returns the balances in a read result, which is either a map by account or a list. */
function balancesOf(value: Value): readonly Value[] {
  return typeof value === "object" && value !== null ? Object.values(value as readonly Value[]) : [];
}

/**
 * Returns whether a value is an acceptable balance. Fractions are rejected because rounding would make equal sums
 * differ. Null is accepted, because a missing balance is a consistency violation and not an input error.
 */
function isBalance(value: Value): boolean {
  return value === null || Number.isSafeInteger(value);
}

function sumOf(balances: readonly Value[]): number {
  return balances.reduce<number>((sum, one) => sum + (typeof one === "number" ? one : 0), 0);
}

/**
 * Decides linearizability without a search. This model tracks only the total, which transfers do not change, so the
 * order of operations is irrelevant. Every successful read must sum to `amount`, or to the first read's total if
 * `amount` is undefined. Balances may be negative only if `hasOverdraft` is true.
 */
function decide(
  operations: readonly Operation[],
  amount: number | undefined,
  hasOverdraft: boolean,
): (entries: number) => boolean {
  const reads = operations
    .filter((one) => isRead(one) && one.type === "ok")
    .sort((a, b) => a.completeEntry - b.completeEntry);
  let total: Total | undefined = { amount };
  const invalidRead = reads.find((one) => {
    total = total && read(total, one, hasOverdraft);
    return total === undefined;
  });
  return (entries) => invalidRead === undefined || invalidRead.completeEntry >= entries;
}

function findMismatch(operation: Operation): ModelMismatch | undefined {
  const { type, input, output } = operation;
  if (isRead(operation)) {
    if (type !== "ok") return undefined;
    if (typeof output === "object" && output !== null) {
      const found = balancesOf(output).find((one) => !isBalance(one));
      if (found === undefined) return undefined;
      return { part: "output", problem: "a balance must be an integer", found, accepted: ["150 for 1.50"] };
    }
    return {
      part: "output",
      problem: "a read must return all balances",
      accepted: ["{0 10, 1 90}", "[10 90]"],
    };
  }
  const transfer = (typeof input === "object" && input !== null ? input : {}) as { [name: string]: Value };
  // In Jepsen's EDN format, the field names are keywords such as `:amount`.
  if (typeof (transfer["amount"] ?? transfer[":amount"]) === "number") return undefined;
  return {
    part: "input",
    problem: "a transfer must have a source, a destination and an amount",
    accepted: ["{:from 0, :to 1, :amount 5}", '{"from":0,"to":1,"amount":5}'],
  };
}
