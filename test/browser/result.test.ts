import type { Page } from "playwright-core";
import { expect } from "vitest";
import { axeFindings, browserTest, screenshot } from "./browser.ts";
import { scenarioUrl } from "./scenario-url.ts";
import {
  waitForFingerprint,
  inspector,
  waitForRun,
  selectFromMenu,
  predict,
  scrubTo,
  until,
  openTab,
} from "./run-page-steps.ts";

const LEASE_READ = "#/run/consensus/lease-read";
const RESULT = "Result: Not linearizable (expected)";

browserTest(
  "the header states the result after the prediction, also in projector mode",
  async ({ visit }) => {
    const { page, problems } = await visit(LEASE_READ.replace("#/run/", "#/lesson/"));
    await waitForRun(page);
    await waitForFingerprint(page);
    const result = page.locator(".workspace-bar .run-result");
    expect(await result.count()).toBe(0);
    await predict(page);
    await openTab(page, "Run");
    await page.getByRole("button", { name: RESULT }).waitFor();
    await screenshot(page, "result");
    await selectFromMenu(page, "Projector mode");
    await page.locator(".workspace-bar span.run-result").waitFor();
    expect(await result.textContent()).toBe(RESULT);
    await selectFromMenu(page, "Projector mode");
    expect(problems).toEqual([]);
  },
);

browserTest("a phone shows the whole result", async ({ openPage }) => {
  const { page, problems } = await openPage(LEASE_READ, { viewport: { width: 390, height: 844 } });
  await waitForRun(page);
  const words = page.locator(".workspace-bar .run-result .verdict > span");
  await words.waitFor();
  expect(await words.evaluate((element) => element.scrollWidth <= element.clientWidth)).toBe(true);
  expect(await axeFindings(page.locator(".workspace-bar"))).toEqual([]);
  expect(problems).toEqual([]);
});

const OVERLOADED = `lightcone: 2
title: Three times the capacity
services: { api: { concurrency: 1, serviceTime: 10ms } }
clients: { users: { calls: api, rate: 300/s, policy: {} } }
run: { until: 10s }
`;

browserTest("a projector shows the whole result", async ({ openPage }) => {
  const address = await scenarioUrl("overloaded.yaml", OVERLOADED);
  const { page } = await openPage(address, { viewport: { width: 1280, height: 720 } });
  await waitForRun(page);
  await selectFromMenu(page, "Projector mode");
  const words = page.locator(".workspace-bar span.run-result .verdict > span");
  await words.getByText(/still in flight; .* completed requests succeeded$/).waitFor();
  expect(await words.evaluate((element) => element.scrollWidth <= element.clientWidth)).toBe(true);
  await screenshot(page, "result-projector");
});

const WIDTHS = [390, 600, 768, 999, 1000, 1024, 1100, 1280, 1366, 1440, 1920];

/** Returns the layout defects that keep the header from showing its main result in at most two lines. */
function headerDefects(page: Page): Promise<string[]> {
  return page.locator(".workspace-bar").evaluate((head) => {
    const words = head.querySelector(".run-result .verdict > span")!;
    const range = document.createRange();
    range.selectNodeContents(words);
    const text = range.getBoundingClientRect();
    const lines = new Set(Array.from(range.getClientRects(), ({ top }) => top)).size;
    const isCovered = Array.from(head.querySelectorAll("h1, nav > *"), (one) =>
      one.getBoundingClientRect(),
    ).some(
      (box) =>
        box.left < text.right &&
        box.right > text.left &&
        box.top < text.bottom - 4 &&
        box.bottom > text.top + 4,
    );
    return [
      text.width === 0 && "hidden",
      text.width > words.getBoundingClientRect().width + 0.1 && "truncated",
      lines > 2 && `${lines} lines`,
      text.bottom > head.getBoundingClientRect().bottom && "below the header",
      isCovered && "overlapped",
      head.scrollWidth > innerWidth && "header wider than the window",
    ].filter((defect) => defect !== false);
  });
}

for (const [kind, query] of [
  ["plain link", ""],
  ["class link", "?class=7b&hide=changes&workspace=run"],
] as const)
  browserTest(
    `the main result of a ${kind} is readable at every width, also in projector mode`,
    async ({ openPage }) => {
      const defects: string[] = [];
      for (const name of ["stall-tolerance", "retry-storm"]) {
        const { page } = await openPage(`#/run/overload/${name}${query}`, {
          reducedMotion: "reduce",
        });
        await waitForRun(page);
        await page.locator(".workspace-bar .run-result").waitFor();
        for (const mode of ["usual", "projector"]) {
          if (mode === "projector") await selectFromMenu(page, "Projector mode");
          for (const width of WIDTHS) {
            await page.setViewportSize({ width, height: 720 });
            await page.locator(`.workspace-bar ${mode === "usual" ? "button" : "span"}.run-result`).waitFor();
            defects.push(
              ...(await headerDefects(page)).map((defect) => `${name}, ${mode}, ${width} px: ${defect}`),
            );
          }
        }
        await page.close();
      }
      expect(defects).toEqual([]);
    },
  );

browserTest("the header wraps a long result instead of cutting it off", async ({ openPage }) => {
  for (const address of [
    "#/lesson/pairs/cap?step=explain",
    await scenarioUrl("overloaded.yaml", OVERLOADED),
  ]) {
    const { page } = await openPage(address, { reducedMotion: "reduce" });
    const result = page.locator(".workspace-bar .run-result", { hasText: /consistent|succeeded/ });
    for (const width of [320, ...WIDTHS]) {
      await page.setViewportSize({ width, height: 720 });
      const cutOff = await result.evaluate((root) => {
        const bar = root.closest(".workspace-bar")!.getBoundingClientRect();
        return Array.from(root.querySelectorAll("b, span:not(.visually-hidden)"))
          .filter((part) => {
            const { right, bottom } = part.getBoundingClientRect();
            return part.scrollWidth > part.clientWidth || right > innerWidth || bottom > bar.bottom;
          })
          .map((part) => part.textContent);
      });
      expect(cutOff, `${width} px`).toEqual([]);
      if (width === 390 || width === 1280) await screenshot(page, `long-result-${address.length}-${width}`);
    }
  }
});

browserTest("a handout states the result only when answers are included", async ({ visit }) => {
  const { page, problems } = await visit("#/handout/consensus/lease-read");
  const answers = page.getByRole("checkbox", { name: "With answers" });
  await answers.check();
  const result = page.locator(".sheet p", { hasText: /^Result:/ });
  expect(await result.textContent()).toBe(RESULT);
  await answers.uncheck();
  await result.waitFor({ state: "detached" });
  expect(problems).toEqual([]);
});

const PAUSED_STORE = `lightcone: 2
title: A short pause
cluster: { nodes: 1, program: single-node, cpuPerEvent: 2ms }
workload: { clients: 20, rate: 100/s, mix: { read: 90, write: 10 }, policy: { preset: failover, timeout: 200ms, retry: { maxAttempts: 1 } } }
faults: [{ at: 2s, pause: n1, for: 500ms }]
run: { until: 10s }
checks: [linearizable]
claims: [{ description: "Two are three.", expect: "1 == 1 and 2 == 3" }]
`;

browserTest("shows recovery next to a passed check, and explains a false claim", async ({ visit }) => {
  const { page, problems } = await visit(await scenarioUrl("pause.yaml", PAUSED_STORE));
  await waitForRun(page);
  await waitForFingerprint(page);
  await page.locator(".workspace-bar .run-result").getByText("Linearizable").waitFor();
  expect(await page.locator(".workspace-bar .run-result").getAttribute("title")).toMatch(/\nRecovered/);
  await page
    .locator(".run-summary")
    .getByText(/^Recovered/)
    .waitFor();
  await page.locator(".claims").getByText("Failed: 2 == 3.").waitFor();
  await screenshot(page, "result-recovery");
  expect(problems).toEqual([]);
});

const DUPLICATES = `lightcone: 2
title: A lease that is too short
services:
  q: { program: queue, consumer: w, visibilityTimeout: 1s, lateAck: rejected, maxDeliveries: 2 }
  w: { serviceTime: 1500ms, calls: db }
  db: { program: single-node, nodes: 1 }
clients: { p: { calls: q, script: [{ at: 1s, client: p1, write: [x, 1] }] } }
run: { until: 10s }
`;

browserTest("the header and the inspector include the secondary findings", async ({ visit }) => {
  const { page, problems } = await visit(await scenarioUrl("duplicates.yaml", DUPLICATES));
  await waitForRun(page);
  await waitForFingerprint(page);
  const result = page.locator(".workspace-bar .run-result");
  await result.getByText("+1 more").waitFor();
  expect(await result.getAttribute("title")).toContain("\n1 update applied more than once");
  await page.locator(".run-summary").getByText("1 update applied more than once").waitFor();
  await screenshot(page, "result-secondary");
  expect(problems).toEqual([]);
});

const DRAIN = `lightcone: 2
title: A backlog drains
network: { latency: 1ms }
services: { db: { concurrency: 4, serviceTime: 20ms } }
clients: { students: { calls: db, rate: 100/s, policy: { timeout: 60s } } }
faults: [{ at: 10s, pause: db, for: 5s }]
run: { until: 40s }
`;

browserTest(
  "seeking leaves no stale timers, and the topology view shows the time of its sample",
  async ({ visit }) => {
    const { page, problems } = await visit(await scenarioUrl("drain.yaml", DRAIN));
    await waitForRun(page);
    await waitForFingerprint(page);
    await page.locator(".call-drawing").getByRole("button", { name: "db, " }).click();
    await inspector(page).getByRole("button", { name: /^db1/ }).first().click();
    const timers = inspector(page).locator("h3:has-text('Timers and clock') + ul > li");
    for (const share of [0.411, 0.4375, 0.424]) {
      await scrubTo(page, share);
      // Expect one timer per request in service.
      await until("four timers are listed", async () => (await timers.count()) === 4);
    }
    await page
      .locator(".call-drawing")
      .locator("title", { hasText: /^db, .*sampled at 1[67]\.\d00 s/ })
      .waitFor({ state: "attached" });
    await screenshot(page, "sample-time");
    await scrubTo(page, 0.8825);
    const stale = timers.filter({ hasText: /at 1\d\./ });
    await until("no timer from before the seek is listed", async () => (await stale.count()) === 0);
    expect(problems).toEqual([]);
  },
);
