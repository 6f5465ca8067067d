import type { Page } from "playwright-core";
import { expect } from "vitest";
import {
  axeFindings,
  browserTest,
  screenshot,
  type DisplayOptions,
  type OpenedPage,
  type Visit,
} from "./browser.ts";
import { scenarioUrl } from "./scenario-url.ts";
import {
  waitForFingerprint,
  inspector,
  nodeButton,
  scrubTo,
  waitForClock,
  timeline,
  openInspector,
} from "./run-page-steps.ts";

/**
 * A scenario with 10 requests per second more than the load at which client retries sustain an overload indefinitely.
 */
const text = `lightcone: 2
title: A store loses its leader
clients:
  people: { calls: orders, count: 4, rate: 42/s, from: 2s, mix: { read: 100 }, policy: { preset: failover, timeout: 500ms, deadline: 2s }, slo: 99.99% }
services:
  orders: { replicas: 2, concurrency: 2, serviceTime: 60ms, maxInFlight: 40, calls: store }
  store: { program: raft, nodes: 3, options: { electionTimeout: 500ms..1s, heartbeatInterval: 50ms } }
faults:
  - { at: 4s, crash: store.leader, for: 2s }
run: { until: 20s }
`;

/** Opens the scenario and waits until it is computed. */
async function openServices(visit: Visit, look?: DisplayOptions): Promise<OpenedPage> {
  const opened = await visit(await scenarioUrl("services.yaml", text), look);
  await mark(opened.page, "orders").waitFor();
  await waitForFingerprint(opened.page);
  return opened;
}

/** Locates a service or client group in the topology view. */
const mark = (page: Page, name: string) =>
  page.locator(".call-drawing").getByRole("button", { name: `${name}, ` });

browserTest("shows a crashed replica in the topology view and in the inspector", async ({ visit }) => {
  const source = `lightcone: 2
title: Crash
services: { api: { replicas: 3, serviceTime: 5ms } }
clients: { users: { calls: api, rate: 20/s } }
faults: [{ at: 1s, crash: api2 }]
run: { until: 2s }
`;
  const { page, problems } = await visit(await scenarioUrl("crash.yaml", source, 1_500_000));
  await page.locator(".call-drawing").getByText("1 of 3 down", { exact: true }).waitFor();
  expect(await page.locator(".replica-pip.down, .call-group .cross").count()).toBe(1);
  await openInspector(page, "Selection");
  await inspector(page).getByRole("row", { name: "api2 down" }).waitFor();
  expect(problems).toEqual([]);
});

browserTest("shows a server as up between crashes that coincide with the samples", async ({ visit }) => {
  const source = `lightcone: 2
title: Repeated crashes
services: { api: { concurrency: 2, serviceTime: 10ms } }
clients: { users: { calls: api, rate: 5/s } }
faults: [{ at: 1s, every: 100ms, until: 60s, crash: api1, for: 10ms }]
run: { until: 61s }
`;
  const { page, problems } = await visit(await scenarioUrl("crashes.yaml", source, 22_430_000));
  await waitForFingerprint(page);
  await openInspector(page, "Selection");
  await page.locator(".call-drawing").getByText("no current counts", { exact: true }).waitFor();
  expect(await page.locator(".replica-pip.down, .call-group .cross").count()).toBe(0);
  expect(await page.locator("body").innerText()).not.toMatch(/0 of 0|0 queued/);
  expect(await inspector(page).locator("p.look-fault").count()).toBe(0);
  expect(await inspector(page).locator(".why li").first().innerText()).toContain("crash api1: ended");
  const bar = (await page.locator(".fault-bar").last().boundingBox())!;
  const line = (await page.locator("line.computed").boundingBox())!;
  expect((bar.x - line.x) / line.width).toBeGreaterThan(59 / 61);
  expect(problems).toEqual([]);
});

browserTest(
  "counts in-flight requests separately, and explains why a metric has no value",
  async ({ visit }) => {
    const source = `lightcone: 2
title: Paused at the end
services: { api: { serviceTime: 5ms } }
clients: { users: { calls: api, script: [{ at: 100ms, client: users1, read: x }, { at: 1.8s, client: users1, read: x }] } }
faults: [{ at: 1s, pause: api1, for: 5s }]
run: { until: 2s }
metrics: [recovery-time]
`;
    const { page, problems } = await visit(await scenarioUrl("paused.yaml", source, 2_000_000));
    await waitForFingerprint(page);
    await page.locator(".facts", { hasText: /^requests\s*2\s*succeeded\s*1\s*in flight\s*1$/ }).waitFor();
    expect(await page.locator(".facts > div", { hasText: "recovery-time" }).textContent()).toMatch(
      /none.+\w+ \w+/,
    );
    expect(problems).toEqual([]);
  },
);

browserTest("reports that a run with services does not recover, and why", async ({ visit }) => {
  const { page, problems } = await openServices(visit);
  await scrubTo(page, 0.8);
  await page.locator(".run-result").getByText("No recovery within").waitFor();
  await page.getByRole("button", { name: /^orders, .*utilization \d+%, [\d,]+ queued/ }).waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await screenshot(page, "services");
  await page.emulateMedia({ colorScheme: "dark" });
  for (const part of [page.locator(".topology"), inspector(page)])
    expect(await axeFindings(part, "colors")).toEqual([]);
  await openInspector(page, "Selection");
  expect(await axeFindings(inspector(page))).toEqual([]);
  const why = inspector(page).getByRole("list", { name: "Why does it not recover?" });
  await why.getByRole("button", { name: "SLO alert: 14.4× burn rate over 1 h" }).waitFor();
  await why.getByRole("button", { name: /crash store.leader$/ }).click();
  await waitForClock(page, 4);
  expect(problems).toEqual([]);
});

browserTest("navigates the charts by keyboard and expands a store", async ({ visit }) => {
  const { page, problems } = await openServices(visit);
  await scrubTo(page, 0.9);
  const charts = page.getByRole("slider", { name: "Load and goodput at clients over time" });
  await charts.focus();
  const before = await timeline(page).getAttribute("aria-valuenow");
  for (let count = 0; count < 3; count++) await page.keyboard.press("ArrowLeft");
  expect(await timeline(page).getAttribute("aria-valuenow")).not.toBe(before);
  expect(await charts.getAttribute("aria-valuetext")).toMatch(
    /^[\d.]+ s: Offered load \d+ req\/s, .*Goodput \d+ req/,
  );
  await page.getByRole("button", { name: "More charts" }).click();
  await page
    .getByRole("button", { name: /^[\d.]+ s, Failed: \d+ operation/ })
    .first()
    .focus();
  await page.keyboard.press("Enter");
  await inspector(page).getByRole("list", { name: "Attempts" }).getByRole("button").first().waitFor();
  expect(await axeFindings(inspector(page))).toEqual([]);
  expect(await axeFindings(page.locator(".charts"))).toEqual([]);
  await page.getByRole("button", { name: "Show nodes of store" }).click();
  await page.getByRole("button", { name: "Hide nodes of store" }).waitFor();
  expect(await page.locator(".topology .node").count()).toBe(3);
  await page.getByRole("button", { name: "Hide nodes of store" }).click();
  await mark(page, "store").click();
  await nodeButton(page, "store 2").waitFor();
  expect(problems).toEqual([]);
});

browserTest("reducing the load adds a fault on a new branch, and the service recovers", async ({ visit }) => {
  const { page, problems } = await openServices(visit);
  await scrubTo(page, 0.4);
  const before = await waitForFingerprint(page);
  await openInspector(page, "Selection");
  const load = inspector(page).getByRole("slider", { name: "Load of people" });
  expect(await load.getAttribute("aria-valuetext")).toBe("42 requests per second");
  await load.focus();
  await page.keyboard.press("Home");
  for (let count = 0; count < 10; count++) await page.keyboard.press("ArrowRight");
  await page.getByRole("button", { name: /^Fault load people to 20\/s/ }).waitFor();
  expect(await load.getAttribute("aria-valuetext")).toBe("20 requests per second");
  await waitForFingerprint(page, before);
  await scrubTo(page, 0.95);
  await page
    .locator(".run-result")
    .getByText(/^Recovered/)
    .waitFor();
  expect(problems).toEqual([]);
});

browserTest("opens a scenario that sets policy options", async ({ visit }) => {
  const { page, problems } = await visit("#/run/overload/retry-storm-mitigations");
  await mark(page, "gateway").waitFor();
  expect(problems).toEqual([]);
});

browserTest("shows the queue of each service in a call chain in the topology view", async ({ visit }) => {
  const { page, problems } = await visit("#/run/overload/deadline-propagation?at=12s");
  await page.getByRole("button", { name: /^stock, .*utilization (9\d|100)%, \d+ queued/ }).waitFor();
  await mark(page, "orders").waitFor();
  expect(await axeFindings(page.locator(".call-drawing"))).toEqual([]);
  await page.getByRole("button", { name: "Show nodes of stock" }).click();
  await page.getByRole("button", { name: "Hide nodes of stock" }).waitFor();
  expect(problems).toEqual([]);
});

browserTest("shows the same topology view on a phone without horizontal overflow", async ({ visit }) => {
  const { page, problems } = await openServices(visit, { viewport: { width: 390, height: 844 } });
  await scrubTo(page, 0.8);
  await page.locator(".run-result").getByText("No recovery within").waitFor();
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
  await screenshot(page, "services-phone");
  expect(problems).toEqual([]);
});

browserTest(
  "chart buttons cover no label on a phone, wherever the charts are scrolled",
  async ({ visit }) => {
    const { page } = await openServices(visit, { viewport: { width: 390, height: 700 } });
    await page.getByRole("tab", { name: "Charts" }).click();
    await scrubTo(page, 0.9);
    await page.locator(".charts .plot text", { hasText: "Goodput" }).waitFor({ state: "attached" });
    const covered = await page.locator(".charts").evaluate((charts) => {
      const labels = Array.from(charts.querySelectorAll("text"));
      const buttons = Array.from(charts.querySelectorAll("button, select"));
      return labels.flatMap((label) => {
        label.scrollIntoView({ block: "nearest" });
        const a = label.getBoundingClientRect();
        const isCovered = buttons.some((button) => {
          const b = button.getBoundingClientRect();
          return a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
        });
        return isCovered ? [label.textContent] : [];
      });
    });
    expect(covered).toEqual([]);
  },
);

browserTest("charts every wave of requests, however short", async ({ visit }) => {
  // One request per second, each of which completes within one interval of the charts.
  const source = `lightcone: 2
title: Waves
services: { api: { serviceTime: 5ms } }
clients: { users: { calls: api, count: 1, rate: 1/s, arrivals: constant, from: 50ms, maxOperations: 8 } }
run: { until: 10s }
`;
  const { page, problems } = await visit(await scenarioUrl("waves.yaml", source, 9_500_000));
  const points = (series: string) => page.locator(`.charts [data-series="${series}"] circle`);
  await waitForFingerprint(page);
  await page.getByRole("button", { name: "More charts" }).click();
  await points("Attempts").nth(7).waitFor();
  expect(await points("Attempts").count()).toBe(8);
  for (const series of ["p50", "p99"])
    expect(
      await page.locator(".charts .plot").nth(1).locator(`[data-series="${series}"] circle`).count(),
    ).toBe(8);
  expect(problems).toEqual([]);
});

browserTest("abridges a scenario with many groups, and shows any group on request", async ({ visit }) => {
  const ids = Array.from({ length: 100 }, (_, id) => id);
  const source = JSON.stringify({
    lightcone: 2,
    title: "Many groups",
    services: Object.fromEntries(ids.slice(0, 50).map((id) => [`s${id}x`, { serviceTime: "10ms" }])),
    clients: Object.fromEntries(
      ids.map((id) => [`c${id}x`, { calls: `s${id < 50 ? id : 0}x`, rate: "1/s" }]),
    ),
    run: { until: "2s" },
  });
  const { page, problems } = await visit(await scenarioUrl("groups.json", source));
  await mark(page, "s49x").waitFor();
  await openInspector(page, "Settings");
  await page.getByText("This form omits 102 groups.").waitFor();
  await openInspector(page, "Selection");
  await page.getByText("and 39 more; select a client group").waitFor();
  expect(await page.locator(".call-drawing .group-name").count()).toBe(150);
  expect(await page.locator(".group-names button").count()).toBe(60);
  expect(await page.locator(".load-dial").count()).toBe(12);
  await page.getByRole("combobox", { name: "Group", exact: true }).selectOption("c49x");
  await mark(page, "c49x").waitFor();
  // The view zooms in until the name has its normal size of 14 px.
  const name = page.locator('[data-group="c49x"] .group-name');
  await expect.poll(async () => (await name.boundingBox())!.height).toBeGreaterThan(14);
  await mark(page, "s49x").waitFor();
  await page.getByRole("slider", { name: "Load of c49x" }).waitFor();
  expect(problems).toEqual([]);
});

browserTest(
  "shows a service's pool and endpoints, and the steps of a deadlocked request",
  async ({ visit }) => {
    const source = `lightcone: 2
title: Deadlock
services: { api: { concurrency: 2, pools: { db: 1 }, endpoints: { ping: { serviceTime: 5ms }, save: { pool: db, steps: { pool: db, serviceTime: 1ms } } } } }
clients: { users: { calls: api, count: 1, script: [{ at: 100ms, client: users1, call: ping }, { at: 200ms, client: users1, call: save }] } }
run: { until: 1s }
`;
    const { page, problems } = await visit(await scenarioUrl("deadlock.yaml", source, 500_000));
    await openInspector(page, "Selection");
    await inspector(page).getByRole("row", { name: "pool db 1 of 1 1" }).waitFor();
    await page
      .getByRole("table", { name: "Endpoints of api" })
      .getByRole("row", { name: "1 0 0 5 ms 5 ms" })
      .waitFor();
    expect(await axeFindings(inspector(page))).toEqual([]);
    await openInspector(page, "Results");
    await inspector(page).getByRole("button", { name: "users1 save" }).click();
    await scrubTo(page, 0.9);
    await page
      .getByRole("list", { name: "Steps" })
      .getByRole("button", { name: /^wait for pool db .* so far/ })
      .first()
      .waitFor();
    expect(await axeFindings(inspector(page))).toEqual([]);
    expect(problems).toEqual([]);
  },
);
