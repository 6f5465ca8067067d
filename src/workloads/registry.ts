import { counter } from "./counter.ts";
import { keyValue } from "./key-value.ts";
import { set } from "./set.ts";
import { text } from "./text.ts";
import { transactions } from "./transactions.ts";
import type { WorkloadKind } from "./workload-kind.ts";
import { writeThenRead } from "./write-then-read.ts";

/**
 * All workload kinds. The first is the default. To add one, create its file and list it here.
 *
 * The web app's engine replaces this module with `registry.on-demand.ts`.
 */
export const workloads: readonly WorkloadKind[] = [keyValue, counter, set, text, transactions, writeThenRead];

/** Loads all workload kinds. Resolves to false if they were already loaded, which is always the case in this module. */
export const loadWorkloads = (): Promise<boolean> => Promise.resolve(false);
