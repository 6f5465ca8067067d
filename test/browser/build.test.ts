import type { Page } from "playwright-core";
import { expect } from "vitest";
import { TEMPLATES } from "../../src/ui/views/build/templates.ts";
import { axeFindings, browserTest, screenshot } from "./browser.ts";
import { waitForUrlState, scenarioUrl, shownBranchIncludes } from "./scenario-url.ts";
import { waitForFingerprint, inspector, scrubTo, openTab, openInspector } from "./run-page-steps.ts";

/** Locates a service or client group in the topology view. */
const mark = (page: Page, name: string) =>
  page.locator(".call-drawing").getByRole("button", { name: `${name}, ` });

const panel = (page: Page) => page.getByRole("region", { name: "Build" });
const settings = (page: Page) => page.getByRole("complementary", { name: "Settings" });

/** Waits until the YAML editor shows `text`, and returns to the diagram. */
async function expectInYaml(page: Page, text: string): Promise<void> {
  await page.getByRole("tab", { name: "YAML" }).click();
  await page.getByRole("textbox", { name: "Scenario as YAML" }).getByText(text).first().waitFor();
  await page.getByRole("tab", { name: "Diagram" }).click();
}

/** Sets the request rate of the `people` clients at the playhead. */
async function turnLoad(page: Page, perSecond: number): Promise<void> {
  const before = await waitForFingerprint(page);
  const load = inspector(page).getByRole("slider", { name: "Load of people" });
  await load.fill(String(perSecond));
  await load.blur();
  await waitForFingerprint(page, before);
}

/**
 * The starter scenario with a quarter of the load and half the duration. It produces a retry storm with about a tenth
 * of the events.
 */
const small = TEMPLATES.find(({ name }) => name === "single-service")!
  .text.replace("count: 20", "count: 5")
  .replace("rate: 200/s", "rate: 50/s")
  .replace("concurrency: 16", "concurrency: 4")
  .replace("maxInFlight: 500", "maxInFlight: 125")
  .replace("until: 60s", "until: 30s");

browserTest("two edits cause a retry storm, and a third ends it", async ({ visit }) => {
  const { page, problems } = await visit(await scenarioUrl("small-storm.yaml", small));
  await mark(page, "orders").waitFor();
  await openInspector(page, "Selection");
  await scrubTo(page, 0.1);
  await turnLoad(page, 120);
  await scrubTo(page, 0.3);
  await turnLoad(page, 50);
  await scrubTo(page, 0.95);
  await page.locator(".run-result").getByText("No recovery within").waitFor();
  await openTab(page, "Edit");
  await settings(page).getByLabel("Policy preset").selectOption("aws-sdk");
  await expectInYaml(page, "preset: aws-sdk");
  await page
    .locator(".run-result")
    .getByText(/^Recovered/)
    .waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await screenshot(page, "build");
  expect(problems).toEqual([]);
});

browserTest("evaluates a trial again after each edit", async ({ visit }) => {
  const { page, problems } = await visit("#/new/single-service", { colorScheme: "dark" });
  await panel(page).getByRole("button", { name: "Pause orders for 3 s" }).click();
  await panel(page).getByText("No recovery within").waitFor();
  const tries = settings(page).getByRole("combobox", { name: "attempts" });
  await tries.fill("1");
  await tries.press("Enter");
  await panel(page).getByText("Recovered after").waitFor();
  await panel(page).getByText("before your last edit: orders paused for 3 s: No recovery").waitFor();
  expect(await axeFindings(page, "colors")).toEqual([]);
  await screenshot(page, "build-trial");
  expect(problems).toEqual([]);
});

browserTest("adds, connects, renames and removes components", async ({ visit }) => {
  const { page, problems } = await visit("#/new/single-service");
  await panel(page)
    .getByRole("button", { name: /^Service/ })
    .click();
  await page.locator('.call-group.selected[data-group="stock"]').waitFor();
  await mark(page, "orders").click();
  await panel(page)
    .getByRole("button", { name: /^Balancer/ })
    .click();
  await page.locator('.call-group.selected[data-group="gateway"]').waitFor();
  await mark(page, "stock").click();
  const calls = settings(page).getByRole("group", { name: "stock calls" });
  await calls.getByRole("button", { name: "orders" }).click();
  await settings(page).getByText("no request in this cycle would ever get a response").waitFor();
  await settings(page).getByRole("textbox", { name: "name" }).fill("prices");
  await page.keyboard.press("Enter");
  await expectInYaml(page, "calls: prices");
  await mark(page, "prices").hover();
  await page.mouse.down();
  await mark(page, "gateway").hover();
  await page.getByText("release: prices calls gateway").waitFor();
  await page.mouse.up();
  await panel(page).getByText("no request in this cycle would ever get a response").waitFor();
  await settings(page).getByRole("button", { name: "Remove prices" }).click();
  await mark(page, "prices").waitFor({ state: "detached" });
  await waitForUrlState(page, "no prices", (packed) => !shownBranchIncludes(packed, "prices"));
  await page.getByRole("button", { name: "Undo" }).click();
  await mark(page, "prices").waitFor();
  await waitForUrlState(page, "prices again", (packed) => shownBranchIncludes(packed, "prices"));
  await page.reload();
  await mark(page, "prices").waitFor();
  await panel(page).waitFor();
  expect(problems).toEqual([]);
});

browserTest("edits endpoints, consumer groups and the load without the YAML editor", async ({ visit }) => {
  const { page, problems } = await visit(await scenarioUrl("small.yaml", small.replace("30s", "5s")));
  await openTab(page, "Edit");
  await settings(page).getByLabel("new endpoint").fill("buy");
  await page.keyboard.press("Enter");
  const buy = settings(page).getByRole("group", { name: "buy" });
  await buy.waitFor();
  await panel(page).getByRole("button", { name: "Stream" }).click();
  await page.locator(".notice").getByText("A new service, workers, consumes events.").waitFor();
  const workers = settings(page).getByRole("group", { name: "workers" });
  await workers.getByLabel("Add a setting to workers").selectOption("commit");
  await workers.getByLabel("commit", { exact: true }).fill("sometimes");
  await page.keyboard.press("Enter");
  await settings(page).getByText("Not applied").waitFor();
  await workers.getByLabel("commit", { exact: true }).fill("before");
  await page.keyboard.press("Enter");
  await settings(page).getByText("Discard this change").waitFor({ state: "detached" });
  await mark(page, "orders").click();
  await buy.getByLabel("Add a setting to step 2").selectOption("probability");
  await buy.getByLabel("probability", { exact: true }).fill("50%");
  await page.keyboard.press("Enter");
  await buy.getByRole("button", { name: "Move step 2 up" }).click();
  await buy.getByRole("group", { name: "step 1" }).getByLabel("call", { exact: true }).waitFor();
  await settings(page).getByText("Discard this change").waitFor({ state: "detached" });
  expect(await axeFindings(settings(page))).toEqual([]);
  const load = panel(page).getByRole("slider", { name: "Load of people" });
  await load.fill("20");
  await load.blur();
  for (const text of [
    "rate: 20/s",
    "commit: before",
    "buy: [{ call: events, probability: 50% }, { serviceTime: 0ms }]",
  ])
    await expectInYaml(page, text);
  expect(problems).toEqual([]);
});

browserTest("builds a system on a phone", async ({ visit }) => {
  const { page, problems } = await visit("#/new/single-service", {
    viewport: { width: 390, height: 844 },
  });
  await panel(page)
    .getByRole("button", { name: /^Clients/ })
    .click();
  await page.locator('.call-group.selected[data-group="robots"]').waitFor();
  await page.getByRole("textbox", { name: "count", exact: true }).waitFor();
  await page.getByLabel("Policy preset").waitFor();
  // Anywhere else, the sticky playback bar may cover a part of a control, which axe reports as too small.
  await page.locator(".run-tab").evaluate((tab) => tab.scrollTo(0, tab.scrollHeight));
  expect(await axeFindings(page)).toEqual([]);
  expect(await axeFindings(settings(page))).toEqual([]);
  await screenshot(page, "build-phone");
  expect(problems).toEqual([]);
});

browserTest("extends a gallery scenario in the builder", async ({ visit }) => {
  const { page, problems } = await visit("#/run/overload/power-of-two-choices");
  await mark(page, "shop").waitFor();
  await openTab(page, "Edit");
  await panel(page)
    .getByRole("button", { name: /^Clients/ })
    .click();
  await mark(page, "robots").waitFor();
  await screenshot(page, "build-further");
  await page.getByRole("link", { name: "Build", exact: true }).click();
  await page.getByRole("heading", { name: "Architectures" }).waitFor();
  expect(problems).toEqual([]);
});

browserTest(
  "keeps a typed setting when a click adds a component, and removes it when cleared",
  async ({ visit }) => {
    const { page, problems } = await visit(await scenarioUrl("small.yaml", small.replace("30s", "5s")));
    await openTab(page, "Edit");
    const limit = settings(page).getByRole("textbox", { name: "maxInFlight" });
    await limit.fill("77");
    // Both edits start before the engine can respond to either.
    await panel(page)
      .getByRole("button", { name: "Stream" })
      .evaluate((button: HTMLElement) => {
        button.focus();
        button.click();
      });
    await page.locator('.call-group.selected[data-group="events"]').waitFor();
    await panel(page)
      .getByText(
        /^Estimated maximum load without faults: about [\d.]+ req\/s, limited by orders, excluding consumers/,
      )
      .waitFor();
    await mark(page, "orders").click();
    await settings(page).getByText("No response: fails within 2 s, the deadline for all attempts").waitFor();
    await settings(page).getByLabel("title").fill("Tickets");
    await page.keyboard.press("Enter");
    await page.getByRole("heading", { name: "Tickets" }).waitFor();
    expect(await limit.inputValue()).toBe("77");
    await limit.fill("");
    await limit.press("Enter");
    await page.getByRole("tab", { name: "YAML" }).click();
    await page.locator(".cm-content", { hasNotText: "maxInFlight: 77" }).waitFor();
    expect(problems).toEqual([]);
  },
);
