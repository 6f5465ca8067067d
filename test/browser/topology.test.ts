import { expect } from "vitest";
import { browserTest } from "./browser.ts";
import { findLayoutProblems } from "./layout-rules.ts";
import { openInspector, until, waitForRun } from "./run-page-steps.ts";
import { scenarioUrl } from "./scenario-url.ts";

browserTest("zooms the call graph, fits it again, and expands a group in place", async ({ visit }) => {
  const { page, problems } = await visit("#/run/overload/metastable-failure");
  const name = page.locator(".group-name", { hasText: "orders" });
  const width = async (): Promise<number> => Math.round((await name.boundingBox())!.width);
  const fitted = await width();
  await expect
    .poll(async () => {
      await page.getByRole("button", { name: "Zoom the topology in" }).click();
      return width();
    })
    .toBeGreaterThan(fitted * 1.4);
  await page.getByRole("button", { name: "Fit the topology" }).click();
  await expect.poll(width).toBe(fitted);
  await page.getByRole("button", { name: "Show nodes of store" }).press("Enter");
  await expect.poll(() => page.locator(".topology .node").count()).toBe(5);
  expect(await name.count()).toBe(1);
  expect(problems).toEqual([]);
});

browserTest("draws the edge of a service that calls itself, with its rate", async ({ visit }) => {
  const source = `lightcone: 2
title: Loop
services: { api: { concurrency: 100, endpoints: { page: [api.item, api.item], item: { serviceTime: 5ms } } } }
clients: { users: { calls: api.page, rate: 40/s } }
run: { until: 8s }
`;
  const { page, problems } = await visit(await scenarioUrl("loop.yaml", source, 7_300_000));
  const rateOf = async (call: string): Promise<number> =>
    Number.parseFloat((await page.locator(`[data-call="${call}"] > text`).textContent())!);
  await expect.poll(async () => (await rateOf("api api")) / (await rateOf("users api"))).toBeCloseTo(2, 0);
  expect(problems).toEqual([]);
});

browserTest("previews where a new component goes", async ({ visit }) => {
  const { page, problems } = await visit("#/new/microservices");
  await page
    .locator(".pieces")
    .getByRole("button", { name: /^Cache/ })
    .hover();
  await page.locator('.call-group.new[data-group="cache"]').waitFor();
  await page.mouse.move(0, 0);
  await page.locator(".call-group.new").waitFor({ state: "detached" });
  expect(problems).toEqual([]);
});

browserTest("shows the same rates in the topology and in the charts", async ({ visit }) => {
  const source = `lightcone: 2
title: Rates
services: { api: { serviceTime: 5ms } }
clients: { users: { calls: api, rate: 40/s } }
run: { until: 20s }
`;
  const { page, problems } = await visit(await scenarioUrl("rates.yaml", source, 7_300_000));
  await waitForRun(page);
  const chart = page.getByRole("slider", { name: "Load and goodput at clients over time" });
  await expect.poll(() => chart.getAttribute("aria-valuetext")).toMatch(/^7 s/);
  const [, offered, goodput] = /Offered load (\d+).*Goodput (\d+)/.exec(
    (await chart.getAttribute("aria-valuetext"))!,
  )!;
  await page.locator(".call > text").getByText(`${offered} req/s`, { exact: true }).waitFor();
  await page.locator(".call-drawing").getByText(`Goodput ${goodput}/s`, { exact: true }).waitFor();
  expect(problems).toEqual([]);
});

browserTest(
  "says that a queue's clients only enqueue, and states the window of the rates",
  async ({ visit }) => {
    const source = `lightcone: 2
title: Queue
services: { jobs: { program: queue, consumer: worker }, worker: { serviceTime: 5ms } }
clients: { users: { calls: jobs, rate: 40/s, arrivals: constant, mix: { write: 100 } } }
run: { until: 20s }
`;
    const { page, problems } = await visit(await scenarioUrl("queue.yaml", source, 7_300_000));
    const drawing = page.locator(".call-drawing");
    await drawing.getByText("Enqueued 40/s", { exact: true }).waitFor();
    await drawing.getByText("Rates over 500 ms", { exact: true }).waitFor();
    expect(problems).toEqual([]);
  },
);

browserTest("twelve services are readable at 1280 × 720 without zooming", async ({ visit }) => {
  const source = `lightcone: 2
title: Twelve services
clients: { users: { calls: gateway, rate: 20/s } }
services:
  gateway: { program: load-balancer, calls: frontend }
  frontend: { replicas: 2, concurrency: 16, serviceTime: 1ms, calls: [auth, catalog, cart, checkout] }
  auth: { serviceTime: 1ms }
  catalog: { serviceTime: 1ms, calls: [search, postgres] }
  cart: { serviceTime: 1ms, calls: sessions }
  checkout: { serviceTime: 1ms, calls: [payments, inventory, notification] }
  search: { serviceTime: 1ms }
  sessions: { serviceTime: 1ms }
  payments: { serviceTime: 1ms }
  inventory: { serviceTime: 1ms, calls: postgres }
  notification: { serviceTime: 1ms }
  postgres: { serviceTime: 1ms }
run: { until: 3s }
`;
  const { page, problems } = await visit(await scenarioUrl("twelve.yaml", source, 2_500_000));
  await waitForRun(page);
  await page.locator(".charts .plot").first().waitFor();
  const sizes = (): Promise<number[]> =>
    page
      .locator(".group-name")
      .evaluateAll((names: SVGTextElement[]) =>
        names.map((name) => Number.parseFloat(getComputedStyle(name).fontSize) * name.getScreenCTM()!.a),
      );
  await until(
    "13 names have at least 12 px",
    async () => (await sizes()).filter((px) => px > 11.9).length === 13,
  );
  expect([...(await page.evaluate(findLayoutProblems)), ...problems]).toEqual([]);
});

browserTest("does not call hedged requests retries", async ({ visit }) => {
  const source = `lightcone: 2
title: Hedging
services: { api: { replicas: 2, concurrency: 8, serviceTime: 50ms } }
clients: { users: { calls: api, rate: 20/s, policy: { timeout: 1s, hedging: { delay: 10ms } } } }
run: { until: 3s }
`;
  const { page } = await visit(await scenarioUrl("hedging.yaml", source, 2_500_000));
  await openInspector(page, "Selection");
  await page.locator(".inspector dt", { hasText: /^hedges$/ }).waitFor();
  await page.getByRole("button", { name: "Retry loop" }).click();
  await page
    .locator(".retry-loop")
    .getByText(/^Hedges \d+/)
    .waitFor();
  await page.getByRole("button", { name: "Retry loop" }).click();
});
