import { expect } from "vitest";
import { formatAvailability } from "../../src/base/index.ts";
import { MATRIX_FAULTS, MATRIX_STORES, runCell } from "../../src/experiments/index.ts";
import { isThorough } from "../thorough.ts";
import { browserTest, screenshot } from "./browser.ts";
import { clickWhenPresent, waitForRun, until, fingerprintOf } from "./run-page-steps.ts";

browserTest("the matrix computes the same result as Node, and a cell opens its run", async ({ visit }) => {
  // The default seed's results are precomputed in Node, so only another seed tests the browser.
  const { page, problems } = await visit("#/matrix?seed=4");
  const all = MATRIX_STORES.length * MATRIX_FAULTS.length;
  if (isThorough) await page.getByText(`${all} runs in`).waitFor();
  const raft = MATRIX_STORES.find(({ id }) => id === "raft")!;
  const crash = MATRIX_FAULTS.find(({ id }) => id === "crash")!;
  const cell = runCell({ store: raft.id, fault: crash.id, seed: "4" });
  const share = `${formatAvailability(cell.availabilityDuringFault, 0)} available`;
  const button = page.getByRole("button", { name: /^Raft, Node crash: / });
  await until("the cell is computed", async () => ((await button.textContent()) ?? "").includes("%"));
  expect(await button.textContent()).toContain(share);
  expect(await button.textContent()).toContain("Linearizable");
  await screenshot(page, "matrix-light");
  await button.press("Enter");
  await waitForRun(page);
  await until("the run is the one that was checked", async () =>
    (await fingerprintOf(page)).includes(cell.fingerprint),
  );
  expect(problems).toEqual([]);
});

browserTest(
  "the matrix can be canceled and restarted with another seed, which is stored in the URL",
  async ({ visit }) => {
    const { page, problems } = await visit("#/matrix?seed=3");
    await clickWhenPresent(page, "Cancel");
    await page.getByText(/^Canceled after/).waitFor();
    await page.getByLabel("Seed").fill("2");
    await page.getByRole("button", { name: "Run all again" }).click();
    await clickWhenPresent(page, "Cancel");
    expect(page.url()).toContain("#/matrix?seed=2");
    expect(problems).toEqual([]);
  },
);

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
  const { page } = await openPage("#/matrix?seed=5");
  await page.getByRole("button", { name: /^Single node, No fault/ }).waitFor();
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
  expect(await page.getByRole("button", { name: /^Single node, No fault/ }).count()).toBe(1);
});
