import createType from "delta-crdts";
import * as fc from "fast-check";
import { LoroDoc } from "loro-crdt";
import { expect, it } from "vitest";
import type { Value } from "../../../src/runtime/index.ts";
import { DATA_TYPES, type DataName } from "../../../src/protocols/multi-leader/data-types.ts";
import { Replicas, stepsOf, type Step } from "./replicas.ts";

/**
 * Differential tests: libraries based on the same papers must give the same result for the same history, at each
 * replica after each step. Replica IDs break ties, so there are more than ten replicas. Set CRDT_HISTORIES for a longer
 * search. A failure prints its seed.
 */
const NODES = 12;
const numRuns = Number(process.env["CRDT_HISTORIES"] ?? 200);
const timeout = 30_000 + 200 * numRuns;

/** A replica implemented by a reference library. */
interface Other {
  update(f: string, value: Value): void;
  hear(from: this): void;
  read(): Value;
}

it("the text CRDT matches Loro, which also implements Fugue", { timeout }, async () => {
  const property = fc.property(stepsOf("text", NODES), (steps) => {
    const { ours, theirs } = readsAfter("text", steps, (node) => new LoroText(node));
    expect(ours).toEqual(theirs);
  });
  await fc.assert(property, { numRuns });
});

it("the OR-set matches the add-wins set of delta-crdts", { timeout }, async () => {
  const property = fc.property(stepsOf("or-set", NODES), (steps) => {
    const { ours, theirs } = readsAfter("or-set", steps, (node) => new DeltaSet(node));
    expect(ours).toEqual(theirs);
  });
  await fc.assert(property, { numRuns });
});

/** Returns, for each step and both implementations, the value at the replica that the step may have changed. */
function readsAfter(
  data: DataName,
  steps: readonly Step[],
  create: (node: number) => Other,
): { readonly ours: Value[]; readonly theirs: Value[] } {
  const type = DATA_TYPES[data];
  const replicas = new Replicas(type, NODES);
  const others = Array.from({ length: NODES }, (_, node) => create(node));
  const reads: { ours: Value[]; theirs: Value[] } = { ours: [], theirs: [] };
  for (const step of steps) {
    replicas.take(step);
    const changed = takeStep(others, step);
    reads.ours.push(type.valueOf(replicas.merged[changed]));
    reads.theirs.push(others[changed]!.read());
  }
  return reads;
}

/** Applies a step and returns the index of the replica that it may have changed. */
function takeStep(replicas: readonly Other[], step: Step): number {
  if (step.do === "update") {
    replicas[step.node]!.update(step.f, step.value);
    return step.node;
  }
  if (step.from !== step.to) replicas[step.to]!.hear(replicas[step.from]!);
  return step.to;
}

class LoroText implements Other {
  readonly #doc = new LoroDoc();
  readonly #text = this.#doc.getText("text");

  constructor(node: number) {
    this.#doc.setPeerId(BigInt(node));
  }

  update(f: string, value: Value): void {
    const [position, what] = value as readonly [number, string | number];
    const from = Math.min(position, this.#text.length);
    if (typeof what === "string") this.#text.insert(from, what);
    else if (f === "delete") this.#text.delete(from, Math.min(what, this.#text.length - from));
    this.#doc.commit();
  }

  hear(from: this): void {
    this.#doc.import(from.#doc.export({ mode: "update" }));
  }

  read(): string {
    return this.#text.toString();
  }
}

class DeltaSet implements Other {
  readonly #set;

  constructor(node: number) {
    this.#set = createType("aworset")(String(node));
  }

  update(f: string, value: Value): void {
    if (f === "add") this.#set.add(value as string);
    else this.#set.remove(value as string);
  }

  hear(from: this): void {
    this.#set.apply(from.#set.state());
  }

  read(): readonly string[] {
    return [...this.#set.value()].sort();
  }
}
