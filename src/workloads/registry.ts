import { counter } from "./counter.ts";
import { keyValue } from "./key-value.ts";
import { set } from "./set.ts";
import { text } from "./text.ts";
import { transactions } from "./transactions.ts";
import type { WorkloadKind } from "./workload-kind.ts";
import { writeThenRead } from "./write-then-read.ts";

/** All workload kinds. The first is the default. To add one, create its file and list it here. */
export const workloads: readonly WorkloadKind[] = [keyValue, counter, set, text, transactions, writeThenRead];
