import { expect } from "vitest";
import { renderSVG } from "uqr";
import { study } from "../../src/index.ts";
import { generatedRunHash } from "../../src/ui/run/worker-pool/run-source.ts";
import { courseHash } from "../../src/ui/views/courses/course-file.ts";
import { ENGINE } from "../../src/scenario/index.ts";
import { axeFindings, browserTest, screenshot } from "./browser.ts";
import { clickWhenPresent, waitForRun, until, fingerprintOf } from "./run-page-steps.ts";

browserTest("a study computes the same result as Node, and a cell opens its runs", async ({ visit }) => {
  // The gallery's results are precomputed in Node, so only another load tests the browser.
  const { page, problems } = await visit("#/study/studies/checkout?seeds=3&set=rate=20/s");
  const expected = await study("studies/checkout", {
    seeds: 3,
    set: { rate: "20/s" },
    candidates: ["services"],
  });
  const { fingerprints, criteria } = expected.candidates[0]!.scenarios[0]!;
  await page.getByText("42 runs in").waitFor();
  const cell = page.getByRole("button", { name: /^services, normal: / });
  const shown = /latency mean ([\d.]+) ms/.exec((await cell.textContent())!)![1];
  expect(Number(shown)).toBeCloseTo(criteria[1]!.estimate!.value, 0);
  await screenshot(page, "study-light");
  await cell.press("Enter");
  await page.getByRole("button", { name: "Open seed 2" }).click();
  await waitForRun(page);
  await until("the run is the one that was measured", async () =>
    (await fingerprintOf(page)).includes(fingerprints[1]!),
  );
  await page.goBack();
  await page.getByRole("button", { name: "Open seed 2" }).click();
  await waitForRun(page);
  await page.evaluate(() => void (location.hash += "&workspace=report"));
  const format = page.getByRole("combobox", { name: "Format" });
  expect(await format.inputValue()).toBe("postmortem");
  await format.selectOption("adr");
  await page.getByText(/this is one run of a study \(services in normal\)/).waitFor();
  await page.getByRole("button", { name: "Back to the study" }).click();
  await cell.and(page.locator(":focus")).waitFor();
  expect(page.url()).toContain("seeds=3");
  expect(problems).toEqual([]);
});

browserTest("a study in a course links to the next step", async ({ openPage }) => {
  const steps = [
    { lesson: "#/study/studies/checkout", title: "Checkout" },
    { lesson: "consistency/cp-partition" },
  ];
  const { page, problems } = await openPage(await courseHash({ title: "Design", steps }));
  await page.getByRole("link", { name: "Checkout" }).first().click();
  await page.getByRole("link", { name: /^Next: / }).click();
  await waitForRun(page);
  expect([page.url().includes("cp-partition"), problems]).toEqual([true, []]);
});

browserTest("a scenario without a study offers a starter section that runs", async ({ openPage }) => {
  const text = `lightcone: 2
title: No study
services: { api: { concurrency: 1, serviceTime: exponential(20ms) } }
clients: { users: { calls: api, rate: 10/s } }
run: { until: 2s }
`;
  const hashOf = (yaml: string): Promise<string> =>
    generatedRunHash({ engine: ENGINE, file: "mine.yaml", text: yaml, seed: "1" }, 0);
  const { page, problems } = await openPage((await hashOf(text)).replace("#/", "#/sweep/"));
  await page.getByRole("link", { name: "Trade-off study" }).click();
  const starter = await page.locator(".study-starter pre").textContent();
  expect([...(await axeFindings(page)), ...problems]).toEqual([]);
  const studied = await openPage((await hashOf(text + starter!)).replace("#/", "#/study/"));
  await studied.page.getByRole("button", { name: /^three-replicas, / }).waitFor();
});

browserTest("a teacher's own study opens with the same result in a fresh profile", async ({ openPage }) => {
  const text = `lightcone: 2
title: My own study
services: { api: { concurrency: 1, serviceTime: exponential(20ms) } }
clients: { users: { calls: api, rate: 10/s } }
run: { until: 5s }
study:
  seeds: 3
  candidates: { small: {}, large: { services.api.concurrency: 4 } }
  minimize: latency mean`;
  const hash = await generatedRunHash({ engine: ENGINE, file: "mine.yaml", text, seed: "1" }, 0);
  const { page, problems } = await openPage(`${hash.replace("#/", "#/study/")}?set=clients.users.rate=20/s`);
  await page.getByRole("button", { name: "Use 6 seeds" }).click();
  await page.getByText(/^16 runs/).waitFor();
  const figure = await page.locator(".study-figure img").getAttribute("src");
  const matrix = await page.locator(".study-matrix").textContent();
  await page.getByRole("button", { name: "Share" }).click();
  const link = await page.getByRole("textbox", { name: "Link to this experiment" }).inputValue();
  expect(await page.getByRole("img", { name: "QR code of the link" }).getAttribute("src")).toContain(
    encodeURIComponent(renderSVG(link, { border: 2 })),
  );
  expect(await axeFindings(page.getByRole("dialog"))).toEqual([]);

  const student = await openPage(new URL(link).hash);
  await student.page.getByText(/^16 runs/).waitFor();
  expect(await student.page.locator(".study-matrix").textContent()).toBe(matrix);
  expect(await student.page.locator(".study-figure img").getAttribute("src")).toBe(figure);

  await page.getByRole("button", { name: "Projector mode" }).click();
  await until("the figure's text of 12 px is enlarged to 20 px", () =>
    page
      .locator(".study-figure img")
      .evaluate((image: HTMLImageElement) => Math.round((12 * image.width) / image.naturalWidth) === 20),
  );
  expect([...problems, ...student.problems]).toEqual([]);
});

browserTest("Teach opens a worked study, which defines its terms", async ({ openPage }) => {
  const { page, problems } = await openPage("#/teach");
  await page.getByRole("combobox", { name: /^Trade-off study/ }).selectOption("studies/checkout");
  await page.getByRole("button", { name: "dominated", exact: true }).click();
  await page.getByText(/^A design is dominated if/).waitFor();
  expect(await axeFindings(page)).toEqual([]);
  expect(problems).toEqual([]);
});

browserTest("a study can use more seeds, be canceled, and become a decision record", async ({ visit }) => {
  const { page, problems } = await visit("#/study/studies/read-scaling");
  await page.getByRole("button", { name: "Use 20 seeds" }).click();
  await clickWhenPresent(page, "Cancel");
  await page.getByText(/^Canceled after/).waitFor();
  expect(page.url()).toContain("?seeds=20");
  await page.evaluate(() => void (location.hash = "#/study/studies/checkout"));
  await page.getByRole("button", { name: "Write a decision record" }).click();
  await page.getByRole("heading", { name: "Pros and Cons of the Options" }).waitFor();
  await page.evaluate(() => void (location.hash = "#/matrix"));
  await page.getByRole("button", { name: /^Raft, majority partition: consistency linearizable/ }).waitFor();
  expect(problems).toEqual([]);
});

browserTest(
  "finds, draws and explains a history, and hides the answer in an exam question",
  async ({ visit }) => {
    const { page, problems } = await visit("#/find");
    const drawing = page.getByRole("img", { name: /^Witness: / });
    await drawing.waitFor();
    expect(await drawing.getAttribute("aria-label")).toContain("p2 read x");
    await page.getByText("violates", { exact: true }).waitFor();
    await page.getByRole("link", { name: "As an exam question" }).click();
    await page.getByText(/Is this history linearizable\? Is it sequentially consistent\?/).waitFor();
    expect(await page.getByText("violates", { exact: true }).count()).toBe(0);
    expect(page.url()).not.toContain("linearizable");
    expect(await page.getByRole("combobox").count()).toBe(0);
    await page.getByRole("link", { name: "Show the answer" }).click();
    await page.getByRole("combobox", { name: "and violates" }).selectOption("causal");
    await page.getByText(/every history that satisfies sequential satisfies causal as well/).waitFor();
    expect(page.url()).toContain("holds=sequential&broken=causal");
    await page.getByRole("button", { name: "Swap" }).click();
    await drawing.waitFor();
    expect(problems).toEqual([]);
  },
);

browserTest("experiments on a pair run its first side, and only where they apply", async ({ visit }) => {
  const { page, problems } = await visit(
    "#/sweep/pairs/cap?vary=partitionDuration=200ms,4500ms&constraint=metric(availability)>0.9&cost=availability&lightcone=2",
  );
  await page.getByText("Experiments run the first side of this pair: CP: Raft").waitFor();
  await page.getByText(/partitionDuration 200ms, at a cost of 1 /).waitFor();
  await page.locator(".workspace-bar .verdict").waitFor();
  expect(await page.getByRole("link", { name: "Recovery threshold" }).count()).toBe(0);
  await page.evaluate(() => void (location.hash = "#/threshold/pairs/cap"));
  await page.getByRole("heading", { name: "Recovery threshold: not applicable to this scenario." }).waitFor();
  expect(problems).toEqual([]);
});

browserTest("a crashed worker is reported, and the computation can be resumed", async ({ openPage }) => {
  const { page } = await openPage("#/study/studies/checkout?seeds=1000&set=rate=20/s");
  await page.getByRole("button", { name: /^monolith, normal/ }).waitFor();
  await page.workers()[0]!.evaluate(() => {
    setTimeout(() => {
      throw new Error("planted");
    });
  });
  await page
    .getByRole("alert")
    .getByText(/^Failed: .*planted/)
    .waitFor();
  await page.getByRole("button", { name: "Resume" }).click();
  await page.getByRole("alert").waitFor({ state: "detached" });
  expect(await page.getByRole("button", { name: /^monolith, normal/ }).count()).toBe(1);
});
