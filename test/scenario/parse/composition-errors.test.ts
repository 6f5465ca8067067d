import { expect, it } from "vitest";
import { parseScenario } from "../../../src/scenario/index.ts";

const text = (body: string): string => `lightcone: 2\ntitle: T\nrun: { until: 2s }\n${body}`;

it.each([
  [
    "a node that calls a system which its own system does not call",
    "services: { api: { calls: db, nodeOptions: { api1: { calls: other } } }, db: { program: raft } }\nclients: { c: { calls: api, rate: 1/s } }",
    'this node cannot call "other"',
  ],
  [
    "transactions and single operations that reach one store by different paths",
    "services: { api: { calls: db }, db: { program: spanner } }\nclients: { a: { calls: db, kind: transactions, rate: 1/s }, b: { calls: api, rate: 1/s } }",
    '"db" is already called by clients of the kind "transactions"',
  ],
  [
    "invalid options for one node of a store with clients",
    "cluster: { program: raft, nodeOptions: { n1: { maxBatch: 0 } } }\nworkload: { rate: 1/s }",
    "expected a whole number of at least 1, found 0",
  ],
  [
    "register writes that change data capture sends to a store of lists",
    "services: { src: { program: single-node, options: { cdc: db } }, db: { program: spanner } }\nclients: { a: { calls: db, kind: transactions, rate: 1/s }, b: { calls: src, rate: 1/s } }",
    '"db" is already called by clients of the kind "transactions"',
  ],
  [
    "register writes that reach a store of counters",
    "services: { api: { calls: db }, db: { program: multi-leader, options: { crdt: g-counter } } }\nclients: { a: { calls: db, kind: counter, rate: 1/s }, b: { calls: api, rate: 1/s } }",
    'which is behind "api", does not support the workload "key-value"',
  ],
  [
    "a period of 0",
    "cluster: { program: spanner, options: { retransmitInterval: 0 } }",
    "must be greater than 0",
  ],
  [
    "a distribution of periods that is always 0",
    "cluster: { program: clocks, options: { interval: 0 } }",
    "must be greater than 0",
  ],
])("rejects %s", (_what, body, message) => {
  const parsed = parseScenario(text(body), "test.yaml");
  expect(parsed.ok ? [] : parsed.error.map(({ problem }) => problem)).toEqual([
    expect.stringContaining(message),
  ]);
});
