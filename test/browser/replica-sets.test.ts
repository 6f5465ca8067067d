import type { Locator, Page } from "playwright-core";
import { expect } from "vitest";
import {
  axeFindings,
  browserTest,
  screenshot,
  type DisplayOptions,
  type OpenedPage,
  type Visit,
} from "./browser.ts";
import { inspector, openFaults, openInspector, openTab, waitForFingerprint } from "./run-page-steps.ts";
import { scenarioUrl, shownBranchIncludes, waitForUrlState } from "./scenario-url.ts";

/** From 2 s, one replica is replaced every 4 s, and an old one drains for 3 s. */
const text = `lightcone: 2
title: A rollout
services:
  lb: { program: load-balancer, calls: shop }
  shop:
    replicas: 3
    maxReplicas: 6
    serviceTime: 20ms
    startupTime: 4s
    preStopDelay: 3s
    versions: { v2: { serviceTime: 10ms } }
clients:
  users: { calls: lb, rate: 20/s, policy: { timeout: 1s } }
faults:
  - { at: 2s, deploy: shop, version: v2, rolling: { maxSurge: 1, maxUnavailable: 0 } }
run: { until: 20s }
`;

async function openAt(visit: Visit, timeUs: number, look?: DisplayOptions): Promise<OpenedPage> {
  const opened = await visit(await scenarioUrl("rollout.yaml", text, timeUs), look);
  await waitForFingerprint(opened.page);
  return opened;
}

const mark = (page: Page, name: RegExp): Locator =>
  page.locator(".call-drawing").getByRole("button", { name });

browserTest.for([
  ["light", 1280, 720],
  ["dark", 390, 844],
] as const)("shows the replicas of a rollout: %s", async ([colorScheme, width, height], { visit }) => {
  const { page, problems } = await openAt(visit, 7_000_000, { colorScheme, viewport: { width, height } });
  await mark(page, /^shop-controller, 3 ready, 3 desired, 1 draining, 1 starting/).waitFor();
  await mark(page, /^shop, .*2 v1, 1 v2 ready/).waitFor();
  const marks = await page
    .locator(".call-group .replica-pip")
    .evaluateAll((all) => all.map((one) => one.classList[2]));
  expect(marks).toEqual(["up", "up", "draining", "up", "starting"]);
  expect(await page.locator('[data-call="shop-controller shop"]').count()).toBe(1);
  await screenshot(page, `replica-sets-${colorScheme}`);
  await mark(page, /^Show nodes of shop$/).press("Enter");
  await mark(page, /v2-2, starting, v2/).waitFor();
  expect(await page.locator(".replica").count()).toBe(5);
  expect(await axeFindings(page.locator(".topology"))).toEqual([]);
  await screenshot(page, `replica-sets-expanded-${colorScheme}`);
  expect(problems).toEqual([]);
});

browserTest(
  "charts the replicas, lists the decisions, and scales and deploys from the fault menu",
  async ({ visit }) => {
    const { page, problems } = await openAt(visit, 19_000_000);
    await mark(page, /^shop, utilization \d+%, 3 v2/).waitFor();
    await page.getByText("Replicas of shop").first().waitFor();
    await openInspector(page, "Selection");
    await inspector(page).getByRole("heading", { name: "Controller decisions" }).waitFor();
    expect(await axeFindings(inspector(page))).toEqual([]);
    await openFaults(mark(page, /^shop, /));
    await page.getByRole("menuitem", { name: "Scale…" }).click();
    await page.getByRole("textbox", { name: "replicas" }).fill("5");
    await page.getByRole("button", { name: "Inject", exact: true }).click();
    await waitForUrlState(page, "the scale fault", (packed) =>
      shownBranchIncludes(packed, "scale: shop, to: 5"),
    );
    await openFaults(mark(page, /^shop, /));
    await page.getByRole("menuitem", { name: "Deploy…" }).click();
    await page.getByRole("combobox", { name: "version" }).selectOption("v1");
    await page.getByRole("combobox", { name: "strategy" }).selectOption("recreate");
    await page.getByRole("button", { name: "Inject", exact: true }).click();
    await waitForUrlState(page, "the deploy fault", (packed) =>
      shownBranchIncludes(packed, "version: v1, recreate: {"),
    );
    await screenshot(page, "replica-sets-inspector");
    expect(problems).toEqual([]);
  },
);

browserTest("offers the keys of a replica set in the editor, but not its controller", async ({ visit }) => {
  const { page, problems } = await openAt(visit, 0);
  await openTab(page, "Edit");
  const components = page.getByRole("combobox", { name: "Component" });
  await components.waitFor();
  expect(await components.locator("option").allTextContents()).toEqual(["users", "lb", "shop"]);
  const before = await waitForFingerprint(page);
  await page.getByText("Nested settings").click();
  await page.getByRole("combobox", { name: "Add a setting to shop" }).selectOption("livenessProbe");
  await waitForFingerprint(page, before);
  await screenshot(page, "replica-sets-editor");
  expect(problems).toEqual([]);
});

browserTest("sets up a rule, routes and a deployment in the editor", async ({ visit }) => {
  const { page, problems } = await openAt(visit, 0);
  const applied = (part: string): Promise<void> =>
    waitForUrlState(page, part, (packed) => shownBranchIncludes(packed, part));
  const enter = async (label: string, value: string): Promise<void> => {
    await page.getByLabel(label, { exact: true }).last().fill(value);
    await page.keyboard.press("Enter");
  };
  await openTab(page, "Edit");
  await page.getByText("Nested settings").click();
  await page.getByLabel("Add a setting to v2").selectOption("errorRate");
  await enter("errorRate", "20%");
  await applied("errorRate: 20%");

  await page.getByText("Rules", { exact: true }).click();
  await page.getByRole("button", { name: "Add a rule" }).click();
  await applied("restart: shop");
  await enter("when", "metric(server-error-rate of shop.v2) > 5% and metric(availability) < 100%");
  await page.getByLabel("Add an action to do").selectOption("deploy");
  await enter("deploy", "shop");
  await enter("version", "v1");
  await applied("deploy: shop, version: v1");
  const condition = page.getByLabel("when", { exact: true });
  expect(await condition.evaluate((one) => one.scrollHeight - one.clientHeight)).toBe(0);
  expect(await axeFindings(page.getByRole("complementary", { name: "Settings" }))).toEqual([]);

  await page.getByRole("button", { name: "Schedule an action or fault" }).click();
  await page.getByRole("menuitem", { name: "Deploy…" }).click();
  await page.getByRole("combobox", { name: "strategy" }).selectOption("shadow");
  await page.getByRole("button", { name: "Inject", exact: true }).click();
  await applied("shadow: {");

  await page.getByRole("combobox", { name: "Component" }).selectOption("lb");
  await page.getByText("Nested settings").click();
  await page.getByLabel("Add a setting to lb").selectOption("routes");
  await applied("routes: [{ to: shop }]");
  expect(problems).toEqual([]);
});
