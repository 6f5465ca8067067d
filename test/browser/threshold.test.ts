import { expect } from "vitest";
import { axeFindings, browserTest, screenshot } from "./browser.ts";
import { scenarioUrl } from "./scenario-url.ts";
import { waitForRun } from "./run-page-steps.ts";

/** A scenario small enough to run a hundred times in a few seconds. */
const text = `lightcone: 2
title: A small shop
services:
  shop: { concurrency: 2, serviceTime: 20ms, maxInFlight: 60 }
clients:
  people: { calls: shop, rate: 80/s, policy: { timeout: 300ms, retry: { maxAttempts: 3 } } }
faults:
  - { at: 3s, crash: shop1, for: 1s }
run: { until: 14s }
params:
  load: { path: clients.people.rate, range: [30/s, 90/s] }
claims:
  - { description: Clients do not retry., with: { clients.people.policy.retry.maxAttempts: 1 }, expect: metric(recovered) == 1 }
`;

browserTest(
  "finds the recovery threshold from a run that does not recover, and opens the trial runs",
  async ({ visit }) => {
    const { page, problems } = await visit(await scenarioUrl("small-shop.yaml", text, 13_000_000));
    await waitForRun(page);
    await page
      .getByRole("button", { name: /recovery threshold/i })
      .first()
      .click();
    await page.getByText(/^Safe load: up to [345]\d requests per second, for runs of /).waitFor();
    await page.getByRole("progressbar").waitFor({ state: "detached" });
    expect(await page.getByText(/^The point lies|with 95% confidence/).count()).toBe(1);
    expect(await page.getByText("over capacity even without faults").count()).toBeGreaterThan(0);
    expect(await axeFindings(page)).toEqual([]);
    await screenshot(page, "boundary");
    await page.getByText("All runs as a list").click();
    await page.getByRole("row", { name: /^90 / }).getByRole("button").first().click();
    await waitForRun(page);
    expect(await page.getByRole("heading", { level: 1 }).textContent()).toBe("A small shop");
    expect(problems).toEqual([]);
  },
);

browserTest("diagnoses a run, ranks its mitigations and applies one", async ({ visit }) => {
  const { page, problems } = await visit(await scenarioUrl("small-shop.yaml", text, 13_000_000));
  await waitForRun(page);
  await page.getByRole("tab", { name: "Results" }).click();
  await page.getByRole("heading", { name: "Retries keep shop saturated" }).waitFor();
  await page.getByRole("button", { name: "Compare mitigations" }).click();
  await page.getByLabel("Seeds").selectOption("3");
  await page.getByText(/^Means over the same 3 seeds/).waitFor();
  await page.getByRole("row", { name: /Fewer attempts.*3 of 3/ }).waitFor();
  expect(await axeFindings(page)).toEqual([]);
  await page.getByRole("button", { name: "Apply: Fewer attempts" }).click();
  // The crash empties the queue, so without retries nothing is left to recover from when it ends.
  await page
    .getByRole("heading", { name: /^Fewer attempts: Recovered immediately\. main: No recovery/ })
    .waitFor();
  await page.getByRole("button", { name: "Back to mitigations" }).click();
  await page.getByRole("table", { name: "Mitigations, best first" }).waitFor();
  expect(problems).toEqual([]);
});

browserTest("warns about runs in which a fault had no effect", async ({ visit }) => {
  const idle = text.replace("run: {", "  - { at: 1s, disk-stall: shop1, for: 1s }\nrun: {");
  const { page, problems } = await visit(await scenarioUrl("small-shop.yaml", idle, 13_000_000));
  await waitForRun(page);
  await page
    .getByRole("button", { name: /recovery threshold/i })
    .first()
    .click();
  await page.getByText(/^Warning: a fault had no effect in (\d+) of \1 runs, such as "/).waitFor();
  expect(problems).toEqual([]);
});

browserTest(
  "searches a large fleet at a smaller scale, and says why a scale is refused",
  async ({ visit }) => {
    const fleet = `lightcone: 2
title: A fleet
services: { shop: { replicas: 40, concurrency: 4, serviceTime: exponential(100ms) } }
clients: { people: { calls: shop, rate: 600/s, mix: { read: 1 }, policy: { timeout: 1s, retry: { maxAttempts: 3 } } } }
faults: [{ at: 1s, pause: shop, for: 1500ms }]
run: { until: 12s }
params: { load: { path: clients.people.rate, range: [400/s, 1100/s] } }
`;
    const { page, problems } = await visit(await scenarioUrl("fleet.yaml", fleet, 11_000_000));
    await waitForRun(page);
    await page
      .getByRole("button", { name: /recovery threshold/i })
      .first()
      .click();
    await page.getByLabel("Scale").selectOption("1/100");
    await page
      .getByText(/shop would have fewer than 3 replicas/)
      .first()
      .waitFor();
    await page.getByLabel("Scale").selectOption("auto");
    await page.getByText(/at 1\/8 \(shop: 5 of 40\).*Estimated error: ±/).waitFor();
    expect(await page.getByRole("link", { name: "Confirm at full size" }).count()).toBe(1);
    expect(await axeFindings(page)).toEqual([]);
    await screenshot(page, "scaled-threshold");
    expect(problems).toEqual([]);
  },
);
