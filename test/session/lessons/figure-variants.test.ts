import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { createSession, withoutOutdatedVariants } from "../../../src/session/index.ts";

const ORIGINAL = readFileSync("scenarios/overload/hedged-requests.yaml", "utf8");

async function open(text: string) {
  const session = createSession(() => performance.now());
  const opened = await session.open({ file: "a.yaml", text });
  if (!opened.ok) throw new Error(opened.error[0]!.problem);
  return { session, info: opened.value };
}

test.each([
  ["timeout: 5s, hedging: { delay: 50ms }", undefined],
  ["timeout: 4s", 2],
])("keeps a figure's variants only while their names are true: %s", async (policy, count) => {
  const text = ORIGINAL.replace("timeout: 5s", policy);
  const adopted = await open(withoutOutdatedVariants(text, ORIGINAL));
  expect(adopted.info.figure?.title).toBe("p99 latency");
  expect(adopted.info.figure?.variants?.length).toBe(count);

  const edited = await (await open(ORIGINAL)).session.edit({ do: "text", text });
  expect(edited.ok && edited.value.variantSettings?.length).toBe(count);
});
