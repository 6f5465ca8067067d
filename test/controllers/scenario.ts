import { valuesOf } from "../../src/base/index.ts";
import { createRun } from "../../src/scenario/index.ts";
import { evaluate, open } from "../scenario/open.ts";

export interface Setup {
  /** The keys of the service `shop`. */
  readonly shop: string;
  readonly others?: string;
  /** The keys of the client group. Default: no clients apart from one request per 1,000 s. */
  readonly users?: string;
  readonly faults?: string;
  /** The entries of `controllers`. */
  readonly rules?: string;
  readonly until: string;
  readonly metrics?: readonly string[];
  readonly seed?: number;
}

export function textOf({
  shop,
  others,
  users = "calls: shop, rate: 0.001/s",
  faults = "",
  rules,
  until,
  metrics = [],
  seed = 1,
}: Setup): string {
  return `lightcone: 2
title: T
services: { shop: { ${shop} }${others === undefined ? "" : `, ${others}`} }
clients: { users: { policy: { timeout: 5s }, ${users.includes("mix:") ? "" : "mix: { read: 1 }, "}${users} } }
faults: [${faults}]${rules === undefined ? "" : `\ncontrollers: { ${rules} }`}
run: { until: ${until} }
seed: ${seed}
metrics: ${JSON.stringify(metrics)}`;
}

/** Runs a scenario. Returns its metrics in order, and a function that lists one kind of note with its time in seconds. */
export function simulate(setup: Setup) {
  const run = createRun(open(textOf(setup)));
  run.advance();
  const { metrics } = evaluate(run);
  const notes = (kind: string) =>
    valuesOf(run.cluster.notes)
      .filter((note) => note.kind === kind)
      .map(({ timeUs, node, text, value }) => ({
        at: timeUs / 1e6,
        node: run.cluster.nameOf(node),
        text,
        value,
      }));
  return { metrics: (setup.metrics ?? []).map((name) => metrics[name]!), notes };
}
