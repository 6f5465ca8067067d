import * as z from "zod";
import { keyedUnion } from "../runtime/index.ts";
import { buildClients, clientFields, clientNamesOf, clientProblems } from "./client-fields.ts";
import { registerForms, registerSteps, toOperation } from "./key-value.ts";
import type { OperationGenerator, WorkloadKind } from "./workload.ts";

const schema = z.strictObject({
  kind: z.literal("write-then-read").describe("Workload kind."),
  ...clientFields,
  thinkTime: clientFields.thinkTime.describe(
    "Delay between a write's response and the read, and between the read's response and the next write.",
  ),
  script: z
    .array(keyedUnion("a script operation", registerSteps))
    .default([])
    .describe("Scripted operations, each issued by a given client at a given time."),
});

type Options = z.output<typeof schema>;
type OperationForm = z.output<(typeof registerForms)[keyof typeof registerForms]>;

/**
 * A workload in which each client writes a new key and reads it after the write completes. It measures staleness as a
 * function of the time since the write (t-visibility; Bailis et al., VLDB 2012, §3.2).
 */
export const writeThenRead: WorkloadKind<Options> = {
  name: "write-then-read",
  description: "Clients repeatedly write a new key and read it after the write completes.",
  schema,
  operations: registerForms,
  toOperation: (form) => toOperation(form as OperationForm),
  clientNames: clientNamesOf,
  problems: clientProblems,
  build: (options, context) =>
    buildClients(options, generator, (entry) => toOperation(entry as Options["script"][number]), context),
};

/** Uses `memory.written` as a step counter. Even steps write a key, and odd steps read it. */
const generator: OperationGenerator = {
  draw(_random, memory) {
    const step = memory.written++;
    const round = Math.floor(step / 2) + 1;
    const key = `k${memory.index + 1}-${round}`;
    return step % 2 === 0 ? { f: "write", key, value: round } : { f: "read", key, value: null };
  },
  isReadOnly: ({ f }) => f === "read",
};
