import { expect } from "vitest";
import { axeFindings, browserTest, screenshot } from "./browser.ts";
import { scenarioUrl } from "./scenario-url.ts";
import { clock, waitForRun, openInspector, selectFromMenu } from "./run-page-steps.ts";

/** A scenario whose runs take a few milliseconds. */
const text = `lightcone: 2
title: A small cluster
cluster: { nodes: 3, program: raft }
faults: [{ at: 1s, crash: leader }]
run: { until: 2s }
params:
  latency: { path: network.latency, range: [1ms, 9ms] }
  nodes: { path: cluster.nodes, range: [3, 5] }
metrics: [time-to-leader, elections]
`;

browserTest(
  "opens a sweep from a parameter, and the individual runs from a result cell",
  async ({ visit }) => {
    const { page, problems } = await visit(await scenarioUrl("small-cluster.yaml", text));
    await waitForRun(page);
    await openInspector(page, "Settings");
    await page.getByRole("button", { name: "Vary latency" }).click();
    await page.getByText("Vary another setting").click();
    await page.getByRole("spinbutton", { name: "Seeds per combination" }).fill("3");
    await page.getByText(/^5 × 3 × 3 = 45 runs, (about|less)/).waitFor();
    await page.locator(".sweep-form").getByRole("button", { name: "Run", exact: true }).click();
    await page.getByText(/^45 runs in/).waitFor();

    await page.getByRole("button", { name: /^latency 9ms, nodes 5: \d/ }).click();
    await page.keyboard.press("ArrowLeft");
    await page.getByText("Runs with latency 7ms, nodes 5").waitFor();
    expect(await axeFindings(page)).toEqual([]);
    await screenshot(page, "sweep");
    const open = page.getByRole("button", { name: /^Open.*, the run with seed 3$/ });
    await page
      .getByText(/^Open at 1\.\d/)
      .nth(2)
      .waitFor();
    const at = Number(/[\d.]+/.exec((await open.textContent())!)![0]);
    await open.click();
    await waitForRun(page);
    expect(await clock(page)).toBeCloseTo(at, 2);
    await page.goBack();
    // The result is cached, so it is not computed again.
    await page.getByText("45 runs", { exact: true }).waitFor();
    await page.getByText("Runs with latency 7ms, nodes 5").waitFor();
    expect(problems).toEqual([]);
  },
);

browserTest("a sweep summary formats counts with a thousands separator", async ({ visit }) => {
  const { page } = await visit(await scenarioUrl("small-cluster.yaml", text));
  await waitForRun(page);
  await openInspector(page, "Settings");
  await page.getByRole("button", { name: "Vary nodes" }).click();
  await page.getByRole("spinbutton", { name: "Seeds per combination" }).fill("1001");
  await page.locator(".sweep-form").getByRole("button", { name: "Run", exact: true }).click();
  await page.getByText("1 to 1,001", { exact: true }).waitFor();
});

browserTest("a sensitivity analysis names its method and reports undetected effects", async ({ visit }) => {
  const service = `lightcone: 2
title: One service
services: { s: { concurrency: 9, serviceTime: 10ms } }
clients: { p: { calls: s, rate: 10/s, arrivals: constant, mix: { read: 1 }, policy: {} } }
run: { until: 450ms }
params:
  serviceTime: { path: services.s.serviceTime, range: [1ms, 9ms] }
  concurrency: { path: services.s.concurrency, range: [5, 9] }
metrics: [latency mean]
`;
  const { page, problems } = await visit(await scenarioUrl("one-service.yaml", service));
  await waitForRun(page);
  await openInspector(page, "Settings");
  await page.getByRole("button", { name: "Vary serviceTime" }).click();
  await page.getByText("Vary another setting").click();
  await page.getByRole("link", { name: "Sensitivity analysis" }).click();
  await page.getByText(/^Ranks the settings/).waitFor();
  await page.locator(".sweep-form").getByRole("button", { name: "Run", exact: true }).click();
  await page.getByRole("button", { name: "Repeat with 4 × the runs" }).waitFor();
  expect(await page.getByRole("row", { name: /^serviceTime/ }).textContent()).toContain("8 ms");
  expect(await page.getByRole("row", { name: /^concurrency/ }).textContent()).toMatch(
    /Not detected in \d+ runs/,
  );
  expect(await page.getByText(/^Method:/).textContent()).toContain("Morris screening and Sobol indices");
  expect(await axeFindings(page)).toEqual([]);
  await screenshot(page, "sensitivity");
  expect(problems).toEqual([]);
});

browserTest("all three experiment pages warn that utilization ignores cores", async ({ visit }) => {
  // Concurrency exceeds the number of cores only for a varied value.
  const service = `lightcone: 2
title: Two cores
services: { s: { concurrency: 2, cores: 2, serviceTime: 10ms } }
clients: { p: { calls: s, rate: 10/s, arrivals: constant, mix: { read: 1 }, policy: {} } }
run: { until: 450ms }
metrics: [utilization]
`;
  const address = (await scenarioUrl("two-cores.yaml", service)).replace("#/", "#/sweep/");
  for (const query of [
    "vary=services.s.concurrency=2,4&seeds=1",
    "vary=services.s.concurrency=2,4&constraint=metric(availability)>0.5&cost=utilization&seeds=1",
    "vary=services.s.concurrency=2..4&vary=services.s.serviceTime=1ms..9ms&sensitivity=true",
  ]) {
    const { page, problems } = await visit(`${address}?${query}`);
    await page.getByText('The metric "utilization" counts slots').waitFor();
    expect(problems).toEqual([]);
  }
});

browserTest(
  "no chart label is clipped or overlaps another, with or without projector mode",
  async ({ openPage }) => {
    // Latencies reach six digits in milliseconds.
    const service = `lightcone: 2
title: Slow service
services: { s: { concurrency: 9, serviceTime: 10s } }
clients: { p: { calls: s, rate: 0.01/s, arrivals: constant, mix: { read: 1 }, policy: {} } }
run: { until: 900s }
metrics: [latency mean, service-time]
`;
    const address = (await scenarioUrl("slow-service.yaml", service)).replace("#/", "#/sweep/");
    const vary = "vary=services.s.serviceTime=10s,60s,150001ms&seeds=1";
    for (const [chart, query] of Object.entries({
      curve: vary,
      "trade-off": `${vary}&against=service-time`,
      scatter:
        "vary=services.s.serviceTime=100s..150s&vary=services.s.concurrency=5..9&sample=sobol:4&seeds=1",
    })) {
      const { page, problems } = await openPage(`${address}?${query}`);
      await page.getByText(/^\d+ runs in/).waitFor();
      await page.locator(".plot-body text", { hasText: "100,000" }).first().waitFor();
      for (const mode of ["normal", "projector"]) {
        if (mode === "projector") await selectFromMenu(page, "Projector mode");
        await page.evaluate(async () => {
          await document.fonts.ready;
          // The charts follow a resize one frame after the layout changes.
          await new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve)));
        });
        await screenshot(page, `sweep-${chart}-${mode}`);
        expect.soft(await page.evaluate(unreadableLabels), `${chart}, ${mode}`).toEqual([]);
      }
      expect(problems).toEqual([]);
    }
  },
);

/** Runs in the page. Returns the chart labels that extend beyond their chart or overlap another label. */
function unreadableLabels(): string[] {
  return [...document.querySelectorAll(".plot-body > svg")].flatMap((svg) => {
    const frame = svg.getBoundingClientRect();
    const labels = [...svg.querySelectorAll("text")];
    return labels.flatMap((label) => {
      const { left, right, top, bottom } = label.getBoundingClientRect();
      const isClipped = left < frame.left || right > frame.right || top < frame.top || bottom > frame.bottom;
      const overlaps = labels.some((other) => {
        const box = other.getBoundingClientRect();
        return (
          other !== label && left < box.right && right > box.left && top < box.bottom && bottom > box.top
        );
      });
      return isClipped || overlaps ? [label.textContent] : [];
    });
  });
}

browserTest("a sweep labels a log axis and explains why a run has no recovery time", async ({ visit }) => {
  const { page, problems } = await visit(
    "#/sweep/overload/outlier-ejection?vary=services.shop.serviceTime=5ms,2s&seeds=1&show=recovery-time&cell=1",
  );
  await page.getByText("serviceTime (log scale)").waitFor();
  await page.getByRole("cell", { name: /^no value: \w+/ }).waitFor();
  expect(problems).toEqual([]);
});
