import { expect } from "vitest";
import { CONSISTENCY_TOOLS, EXPERIMENT_TOOLS, STUDY_TOOLS } from "../../src/ui/shared/catalog/tools.ts";
import { browserTest } from "./browser.ts";

/** Text that each example shows only when it has finished. */
const FINISHED = {
  Sweep: /^240 runs$/,
  "Sensitivity analysis": /^Repeat with 4 × the runs$/,
  Optimization: /^\d+ runs$/,
  "Recovery threshold": /The capacity without faults is/,
  Mitigations: /^Means over the same 10 seeds/,
  "Rare events": /^Open a run with the event$/,
  Fuzz: /^Try another seed$/,
  "Compare stores": /^231 runs$/,
  "Synchronous or asynchronous replication": /^188 runs$/,
  "Monolith or services": /^132 runs$/,
  "Cache, read replicas or shards": /^88 runs$/,
};

browserTest("every tool opens its example without simulating it", async ({ openPage }) => {
  const { page, problems } = await openPage("#/analyze");
  let batches = 0;
  await page.exposeFunction("onBatch", () => batches++);
  await page.evaluate(() => {
    const post = Worker.prototype.postMessage;
    Worker.prototype.postMessage = function (this: Worker, ...args: [{ path?: string[] }]) {
      if (args[0].path?.[0] === "runBatch") (globalThis as unknown as { onBatch(): void }).onBatch();
      Reflect.apply(post, this, args);
    };
  });
  for (const [title, text] of Object.entries(FINISHED)) {
    const { example } = [...EXPERIMENT_TOOLS, ...STUDY_TOOLS, ...CONSISTENCY_TOOLS].find(
      (tool) => tool.title === title,
    )!;
    await page.evaluate((hash) => void (location.hash = hash), example);
    await page.getByText(text).waitFor();
    expect(batches, title).toBe(0);
  }
  await page.evaluate(() => void (location.hash = "#/study/studies/checkout?seeds=1&set=rate=20/s"));
  await page.getByRole("button", { name: /^monolith, normal/ }).waitFor();
  expect(batches, "other inputs").toBeGreaterThan(0);
  expect(problems).toEqual([]);
});
