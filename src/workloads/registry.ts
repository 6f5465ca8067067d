import { counter, set, text } from "./keyed-workloads.ts";
import { keyValue } from "./key-value.ts";
import { transactions } from "./transactions.ts";
import type { WorkloadKind } from "./workload.ts";
import { writeThenRead } from "./write-then-read.ts";

/** All workload kinds. The first is the default. To add one, create its file and list it here. */
export const workloads: readonly WorkloadKind[] = [keyValue, counter, set, text, transactions, writeThenRead];
