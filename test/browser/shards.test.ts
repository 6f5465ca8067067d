import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { axeFindings, browserTest, screenshot } from "./browser.ts";
import {
  inspector,
  openFaults,
  openInspector,
  openTab,
  scrubTo,
  waitForFingerprint,
} from "./run-page-steps.ts";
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

browserTest("the lesson on resharding draws the keys that have moved", async ({ visit }) => {
  const { page, problems } = await visit("#/lesson/services/resharding?step=explain");
  await page.getByText(/17 of them moved along/).waitFor();
  expect(await page.locator(".shard-moved").count()).toBe(17);
  expect(await axeFindings(page.locator(".lesson-shards"))).toEqual([]);
  expect(problems).toEqual([]);
});

browserTest(
  "exposes a resharding bug from the fault menu, and hides its name until then",
  async ({ visit }) => {
    const { page, problems } = await visit("#/exercise/resharding-1");
    await waitForFingerprint(page);
    await openTab(page, "Edit");
    await page.getByRole("combobox", { name: "Component" }).selectOption("db");
    await page.getByText("Nested settings").click();
    const shards = page.getByRole("group", { name: "shards", exact: true });
    await shards.getByRole("group", { name: "directory" }).waitFor();
    expect(await shards.getByLabel("bug", { exact: true }).count()).toBe(0);
    await openTab(page, "Run");
    await scrubTo(page, 0.67);
    await openFaults(page.locator(".call-drawing").getByRole("button", { name: /^db,/ }));
    await page.getByRole("menuitem", { name: "Reshard…" }).click();
    expect(await page.getByRole("textbox", { name: "directory" }).inputValue()).toBe("{ x: a }");
    await page.getByRole("textbox", { name: "directory" }).fill("{ x: b }");
    await page.getByRole("button", { name: "Inject", exact: true }).click();
    await page.getByRole("button", { name: "Identify the bug" }).waitFor();
    expect(problems).toEqual([]);
  },
);
