import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { axeFindings, browserTest, screenshot } from "./browser.ts";
import { inspector, openInspector, waitForFingerprint } from "./run-page-steps.ts";
import { scenarioUrl } from "./scenario-url.ts";

const text = readFileSync("scenarios/services/resharding.yaml", "utf8").replace(
  /^(lesson|predict):.*(\n .*)*/gm,
  "",
);

browserTest("shows the keys that have yet to move during a resharding", async ({ visit }) => {
  const { page, problems } = await visit(await scenarioUrl("resharding.yaml", text, 3_400_000));
  await waitForFingerprint(page);
  await page.locator(".call-drawing").getByRole("button", { name: /^db,/ }).click();
  await openInspector(page, "Selection");
  await page.locator(".shard-move").first().waitFor({ state: "attached" });
  expect(await page.locator(".shard-map svg > line").count()).toBe(4);
  expect(await axeFindings(inspector(page))).toEqual([]);
  await screenshot(page, "shards");
  expect(problems).toEqual([]);
});
