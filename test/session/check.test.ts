import { expect, test } from "vitest";
import { createSession } from "../../src/session/index.ts";

const textFor = (program: string): string =>
  `lightcone: 2\ntitle: A run\ncluster: { nodes: 3, program: ${program} }\nrun: { until: 1s }\n`;

test("validates a scenario while none is open", async () => {
  const session = createSession(() => 0);
  expect(await session.check(textFor("raft"))).toEqual([]);
  expect(await session.check(textFor("raftt"))).toMatchObject([{ line: 3, nearest: "raft" }]);
});
