import { expect } from "vitest";
import { browserTest } from "./browser.ts";

const explain = (name: string): string => `#/lesson/services/${name}?step=explain`;

browserTest("draws a value for each variant of a key figure", async ({ visit }) => {
  const { page, problems } = await visit(explain("deployment-strategies"));
  await page.locator(".plot-label", { hasText: "Recreate" }).waitFor();
  await page.getByText("Values at 35 s").waitFor();
  await expect.poll(() => page.locator(".plot-label.halo").count()).toBe(5);
  expect(await page.locator(".plot-note").count()).toBe(0);
  expect(problems).toEqual([]);
});

browserTest("lists the variants that are pending, and gives them no label on the axis", async ({ visit }) => {
  // No results are stored for this seed.
  const { page, problems } = await visit(`${explain("deployment-strategies")}&seed=99`);
  const found = await page.waitForFunction(() => {
    const note = document.querySelector(".plot-note")?.textContent ?? "";
    const labels = Array.from(document.querySelectorAll(".plot-label"), (one) => one.textContent);
    return note.includes("Recreate") && labels.some((text) => /^\d/.test(text)) && labels;
  });
  expect(await found.jsonValue()).not.toContain("Recreate");
  expect(problems).toEqual([]);
});

browserTest("writes the value at the playhead at its own height", async ({ visit }) => {
  const { page, problems } = await visit(explain("dns-failover"));
  await page.getByText("Values at 50 s").waitFor();
  const topOf = async (text: string): Promise<number> =>
    (await page.locator(".plot-label").getByText(text, { exact: true }).boundingBox())!.y;
  // Both lines end at 100%.
  expect(await topOf("0")).toBeGreaterThan((await topOf("100")) + 100);
  expect(problems).toEqual([]);
});

browserTest("shows which zone fails", async ({ visit }) => {
  const { page, problems } = await visit(explain("staged-configuration"));
  const marks = (): Promise<unknown> =>
    page.locator('[data-group="shop"] .replica-pip').evaluateAll((all) => all.map((one) => one.classList[2]));
  await expect.poll(marks).toEqual(["failing", "failing", "up", "up", "up", "up", "up", "up"]);
  await page.locator('[data-group="shop"]').getByText("d", { exact: true }).waitFor();
  expect(problems).toEqual([]);
});

browserTest("names each stage of a migration, and shades none as a temporary fault", async ({ visit }) => {
  const { page, problems } = await visit(explain("strangler-migration"));
  const faults = page.locator(".plot-faults");
  await faults.getByText("order → monolith 90%, checkout 10%").waitFor();
  await faults.getByText("order → checkout").waitFor();
  // An instant is 2 pixels wide.
  const widths = async (): Promise<unknown> =>
    (await faults.locator(".plot-fault").getAttribute("d"))!.match(/h[\d.]+/g);
  await expect.poll(widths).toEqual(["h2", "h2"]);
  expect(problems).toEqual([]);
});

browserTest("explains the colors of versions", async ({ visit }) => {
  const { page } = await visit(explain("deployment-strategies"));
  const swatch = page.locator(".graph-legend g", { hasText: "Version v2" }).locator("rect");
  const replica = page.locator(".call-group .replica-pip").last();
  const colorOf = (mark: typeof swatch): Promise<string> =>
    mark.evaluate((one) => getComputedStyle(one).color);
  await page.locator(".call-group", { hasText: "10 v1, 10 v2" }).waitFor();
  expect(await colorOf(swatch)).toBe(await colorOf(replica));
});

browserTest("prints a chart only once it has data, and separates names from values", async ({ visit }) => {
  const { page } = await visit("#/handout/services/resharding");
  // A narrow chart has its labels above it.
  await page.setViewportSize({ width: 400, height: 800 });
  await page.getByText("How many of the 60 keys move?").waitFor();
  expect(await page.locator(".sheet-figure").count()).toBe(0);
  await page.getByRole("checkbox", { name: "With answers" }).check();
  await page.locator(".plot-label", { hasText: "All keys: 60" }).waitFor();
});
