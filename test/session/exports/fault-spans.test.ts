import { expect, it } from "vitest";
import { lastingFaults } from "../../../src/session/exports/trace-event.ts";
import { createExportInput } from "./export-input.ts";

const document = (nodes: string): string => `lightcone: 2
title: T
cluster: { nodes: [${nodes}], program: raft }
faults:
  - { at: 1ms, crash: leader, for: 500ms }
  - { at: 1s, crash: leader, for: 500ms }
run: { until: 2s }
`;

it("gives a fault the same span regardless of node names, and no span if it matched no node", () => {
  for (const nodes of ["n1, n2, n3", "a, b, lead"]) {
    const lasting = lastingFaults(createExportInput("1", document(nodes)));
    expect(lasting.map(({ startUs, endUs }) => [startUs, endUs])).toEqual([[1_000_000, 1_500_000]]);
  }
});

it("gives a load change a span only if it has a duration", () => {
  const text = `lightcone: 2
title: T
services: { api: { concurrency: 1, serviceTime: 1ms } }
clients: { people: { calls: api, rate: 10/s } }
faults:
  - { at: 200ms, load: people, to: 20/s, for: 300ms }
  - { at: 1s, load: people, to: 20/s }
run: { until: 2s }
`;
  const lasting = lastingFaults(createExportInput("1", text));
  expect(lasting.map(({ startUs, endUs }) => [startUs, endUs])).toEqual([[200_000, 500_000]]);
});
