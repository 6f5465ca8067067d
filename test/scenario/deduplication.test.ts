import { describe, expect, it } from "vitest";
import { createRun, warningsOf } from "../../src/scenario/index.ts";
import { open } from "./open.ts";

const STORE = "d: { program: single-node, nodes: 1 }";
const QUEUE = `q: { program: queue, consumer: d, deduplicationWindow: 1h }, ${STORE}`;
const IDEMPOTENT_STORE = "d: { program: single-node, nodes: 1, options: { idempotency: 1h } }";
const SERVICE = `q: { serviceTime: 1ms, calls: d }, ${IDEMPOTENT_STORE}`;

function scenarioText(services: string, clients: string, faults = ""): string {
  return `lightcone: 2
title: T
services: { ${services} }
clients: { p: { calls: q, count: 1, ${clients} } }
faults: [${faults}]
run: { until: 10s }`;
}

function warningsFor(text: string): string[] {
  return warningsOf(open(text)).filter((warning) => warning.includes("does not deduplicate"));
}

describe.each([
  ["deduplicationWindow", QUEUE, true],
  ["idempotency", SERVICE, false],
])("`%s`", (option, services, coversCas) => {
  it.each(["write: [x, 1]", "cas: [x, null, 1]", "delete: x", "write: [x, null]"])(
    "deduplicates the retry of %s, or warns that it cannot",
    (operation) => {
      // The cut drops the first response, so the client sends the update twice.
      const text = scenarioText(
        services,
        `script: [{ at: 1s, client: p1, ${operation} }]`,
        "{ at: 900ms, cut: [q1, p1], for: 300ms }",
      );
      const run = createRun(open(text));
      run.advance({});
      const { program, state } = run.cluster.nodes.find(({ name }) => name === "d1")!;
      const isDeduplicated = coversCas || !operation.startsWith("cas");
      expect(program.store!.log!(state)).toHaveLength(isDeduplicated ? 1 : 2);
      expect(warningsFor(text)).toEqual(isDeduplicated ? [] : [expect.stringContaining(`\`${option}\``)]);
    },
  );

  it.each([
    ["2s", 2],
    ["5s", 1],
  ])("keeps the expiry of a key with a lifetime of %s across a restart", (lifetime, applied) => {
    // The write arrives at 1 s and again at 5 s.
    const text = scenarioText(
      services.replace("1h", lifetime),
      "policy: { preset: failover, timeout: 4s, deadline: 9s }, script: [{ at: 1s, client: p1, write: [x, 1] }]",
      `{ at: 900ms, cut: [q1, p1], for: 300ms }, { at: 4500ms, crash: ${coversCas ? "q" : "d"}, for: 100ms }`,
    );
    const run = createRun(open(text));
    run.advance({});
    const { program, state } = run.cluster.nodes.find(({ name }) => name === "d1")!;
    expect(program.store!.log!(state)).toHaveLength(applied);
  });

  it("applies separate operations that write the same value", () => {
    const steps = ["write: [x, 1]", "write: [x, 1]", "delete: x", "write: [x, 1]", "delete: x"];
    const script = steps.map((step, index) => `{ at: ${index + 1}s, client: p1, ${step} }`);
    const run = createRun(open(scenarioText(services, `script: [${script.join(", ")}]`)));
    run.advance({});
    const { program, state } = run.cluster.nodes.find(({ name }) => name === "d1")!;
    expect(program.store!.log!(state)!.map((command) => command!.value)).toEqual([1, 1, null, 1, null]);
  });
});

it.each([
  [
    "an injected compare-and-set",
    SERVICE,
    "mix: { write: 1 }",
    "{ at: 1s, operation: p1, do: { cas: [x, 1, 2] } }",
    1,
  ],
  ["updates, which end in a compare-and-set", SERVICE, "mix: { update: 1 }", "", 1],
  ["deletions", SERVICE, "mix: { delete: 1 }", "", 0],
  [
    "compare-and-sets behind a queue",
    `q: { program: queue, consumer: d }, ${IDEMPOTENT_STORE}`,
    "mix: { cas: 1 }",
    "",
    1,
  ],
  [
    "a setting of one node",
    "q: { program: single-node, nodes: 1, nodeOptions: { q1: { idempotency: 1h } } }",
    "mix: { cas: 1 }",
    "",
    1,
  ],
  [
    "a store without idempotency keys",
    `q: { program: queue, consumer: d }, ${STORE}`,
    "mix: { cas: 1 }",
    "",
    0,
  ],
  [
    "a store that receives only reads",
    `q: { calls: [{ to: d, only: reads }] }, ${IDEMPOTENT_STORE}`,
    "mix: { read: 1, cas: 1 }",
    "",
    0,
  ],
])("counts the warnings about %s", (_name, services, mix, faults, count) => {
  expect(warningsFor(scenarioText(services, `rate: 10/s, ${mix}`, faults))).toHaveLength(count);
});

it("drops a retry that waits at a full queue for longer than the deduplication window", () => {
  const run = createRun(
    open(
      scenarioText(
        `q: { program: queue, consumer: d, deduplicationWindow: 3s, maxLength: 1, overflow: block, deliveryDelay: 1s }, ${STORE}`,
        "rate: 10/s, arrivals: constant, until: 2050ms, mix: { write: 1 }",
      ).replace("until: 10s", "until: 100s"),
    ),
  );
  run.advance({});
  const { program, state } = run.cluster.nodes.find(({ name }) => name === "d1")!;
  expect(program.store!.log!(state)).toHaveLength(20);
});

it("stores a retry that is blocked again after the deduplication window has passed", () => {
  // The write of y is blocked at 1.1 s and stored at 2 s. Its retry arrives at 7.1 s, when the write of z fills the queue.
  const steps = [
    [1, "x"],
    [1.1, "y"],
    [7, "z"],
  ].map(([atS, key]) => `{ at: ${atS}s, client: p1, write: [${key}, 1] }`);
  const run = createRun(
    open(
      scenarioText(
        `q: { program: queue, consumer: d, deduplicationWindow: 3s, maxLength: 1, overflow: block, deliveryDelay: 1s }, ${STORE}`,
        `policy: { preset: failover, timeout: 6s, deadline: 9s }, script: [${steps.join(", ")}]`,
        "{ at: 1500ms, cut: [q1, p1], for: 1s }",
      ),
    ),
  );
  run.advance({});
  const { program, state } = run.cluster.nodes.find(({ name }) => name === "d1")!;
  expect(program.store!.log!(state)!.map((command) => command!.key)).toEqual(["x", "y", "z", "y"]);
});
