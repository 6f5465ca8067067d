import { expect, it } from "vitest";
import { createSession, type Change, type SessionApi } from "../../../src/session/index.ts";
import { applyValidEdit } from "../small-run.ts";

const TEXT = `lightcone: 2
title: Test
services: { db: { serviceTime: 10ms } }
clients: { users: { calls: db, rate: 80/s } }
run: { until: 1s }
predict: { question: "Is the queue stable?", choices: [Stable, Unstable], answer: 1 }
`;
const MORE_LOAD = { do: "set", path: "clients.users.rate", value: "200/s" } as const;

async function open(): Promise<SessionApi> {
  const session = createSession(() => performance.now());
  await session.open({ file: "test.yaml", text: TEXT });
  return session;
}

it.each<[string, Change, boolean]>([
  ["a setting", MORE_LOAD, true],
  ["an edit of the model", { do: "text", text: TEXT.replace("10ms", "20ms") }, true],
  ["an injected fault", { do: "inject", atUs: 500_000, yaml: "{ crash: db1 }" }, true],
  ["another seed", { do: "seed", seed: "2" }, true],
  ["another title", { do: "set", path: "title", value: "Other" }, false],
])("reports whether %s invalidates the answer to the question", async (_what, change, expected) => {
  const session = await open();
  expect((await applyValidEdit(session, change)).questionWrittenFor !== undefined).toBe(expected);
  expect((await session.undo()).questionWrittenFor !== undefined).toBe(false);
});

it("ties a new question to the settings under which it was written", async () => {
  const session = await open();
  await applyValidEdit(session, MORE_LOAD);
  const asked = await applyValidEdit(session, { do: "set", path: "predict.answer", value: "2" });
  expect(asked.questionWrittenFor !== undefined).toBe(false);
  expect(
    (await applyValidEdit(session, { ...MORE_LOAD, value: "80/s" })).questionWrittenFor !== undefined,
  ).toBe(true);
});

it("ties a typed question to its settings when the text is edited again", async () => {
  const session = await open();
  const type = (answer: number, rate: number) =>
    applyValidEdit(session, {
      do: "text",
      text: TEXT.replace("answer: 1", `answer: ${answer}`).replace("80/s", `${rate}/s`),
    });
  const asked = await type(2, 200);
  expect(asked.questionWrittenFor).toBeUndefined();
  expect((await type(2, 20)).questionWrittenFor?.branch).toBe(asked.branch);
  const later = await type(2, 30);
  expect(later.questionWrittenFor?.branch).toBe(asked.branch);
  expect(later.branches).toHaveLength(3);
  expect((await type(1, 30)).questionWrittenFor).toBeUndefined();
});
