import { expect, test } from "vitest";
import type { Change } from "../../../src/session/index.ts";
import { onlyShownBranch } from "../../../src/ui/share/shown-branch.ts";
import { edited, finish, openSmall, smallText } from "../../session/small-run.ts";

const QUESTION = "predict: { ask: Why?, choices: [A, B], answer: 2 }\n";
const OTHER = `lightcone: 1
title: Other
cluster: { nodes: 3, program: abd }
faults: [{ at: 100ms, pause: n1, for: 100ms }]
run: { until: 1s }
`;
const typed = (text: string): Change => ({ do: "text", text, usesFileSeed: true });
const pause: Change = { do: "inject", atUs: 500_000, yaml: "{ pause: n2, for: 100ms }" };

test.each([
  ["a pasted scenario", OTHER, 1],
  ["an edited lesson", smallText, 2],
])("shares only the shown run of %s, with its question", async (_, text, branches) => {
  const { session } = await openSmall();
  await edited(session, { do: "seed", seed: "3" });
  await edited(session, typed(text + QUESTION));
  const info = await edited(session, pause);
  expect(info.hasOwnQuestion).toBe(true);
  expect(info.faults.filter(({ byHand }) => byHand).map(({ atUs }) => atUs)).toEqual([500_000]);
  const { last } = await finish(session);

  const restored = await session.restore(onlyShownBranch(await session.save(), info, true));
  expect(restored).toMatchObject({ value: { predict: { ask: "Why?" }, branches: { length: branches } } });
  expect((await finish(session)).last.fingerprint).toBe(last.fingerprint);
});
