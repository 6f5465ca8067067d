import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import type { Page } from "playwright-core";
import { afterAll, beforeAll, expect } from "vitest";
import { listYamlFiles, nameOf, readYaml } from "../../scripts/vite/gallery.ts";
import { TEMPLATES } from "../../src/ui/views/build/templates.ts";
import { isThorough } from "../thorough.ts";
import { browserTest } from "./browser.ts";
import { findLayoutProblems } from "./layout-rules.ts";
import { goToStep } from "./lesson-steps.ts";
import { openTab, selectFromMenu, timeline, until, waitForFrame, waitForRun } from "./run-page-steps.ts";

/**
 * Checks the layout rules at three sizes and in projector mode. `npm run layout` checks every scenario, pair and template,
 * and writes a contact sheet. `npm test` checks one scenario of each kind.
 */

const SHEET = "dist/layout";
const SIZES = [
  { width: 1280, height: 720 },
  { width: 1920, height: 1080 },
  { width: 390, height: 844 },
] as const;
const SAMPLE = new Set([
  "pairs/cap",
  "overload/retry-storm",
  "replication/what-is-a-replica",
  "messages/projection-lag",
]);

const scenarios = listYamlFiles("scenarios")
  .filter((file) => "lightcone" in readYaml(file))
  .map((file) => ({ name: nameOf(file), hasLesson: "lesson" in readYaml(file) }));
const sheetRows: string[] = [];

beforeAll(() => {
  if (!isThorough) return;
  rmSync(SHEET, { recursive: true, force: true });
  mkdirSync(SHEET, { recursive: true });
});

afterAll(() => {
  if (!isThorough) return;
  const style =
    "<style>body{font:14px sans-serif}h2{font-size:14px}img{height:180px;margin:2px;border:1px solid}</style>";
  const head = `<!doctype html><meta charset="utf-8"><title>Contact sheet</title>${style}`;
  writeFileSync(`${SHEET}/index.html`, [head, ...sheetRows].join("\n"));
});

for (const { name, hasLesson } of scenarios.filter((one) => isThorough || SAMPLE.has(one.name)))
  browserTest(`the layout rules hold for ${name}`, async ({ visit }) => {
    const { page, problems } = await visit(`#/${hasLesson ? "lesson" : "run"}/${name}`);
    await waitForRun(page);
    const found: string[] = [];
    if (hasLesson) {
      await goToStep(page, "Explain");
      await page.locator(".plot").first().waitFor();
      await selectFromMenu(page, "Projector mode");
      try {
        found.push(...(await check(page, name, "projector")));
        const toTry = page.getByRole("button", { name: "Next: Try" });
        if ((await toTry.count()) > 0) {
          await toTry.click();
          found.push(...(await check(page, name, "projector-try")));
          await page.getByRole("button", { name: "Back", exact: true }).click();
        }
      } finally {
        await selectFromMenu(page, "Projector mode");
      }
      found.push(...(await checkSizes(page, name, "lesson")));
      await openTab(page, "Run");
    }
    await timeline(page).press("End");
    found.push(...(await checkSizes(page, name, "run")), ...problems);
    expect(found, found.join("\n")).toEqual([]);
  });

for (const { name } of isThorough ? TEMPLATES : TEMPLATES.slice(0, 1))
  browserTest(`the layout rules hold for the template ${name}`, async ({ visit }) => {
    const { page, problems } = await visit(`#/new/${name}`);
    await waitForRun(page);
    const found = [...(await checkSizes(page, `new/${name}`, "edit")), ...problems];
    expect(found, found.join("\n")).toEqual([]);
  });

browserTest("the layout rules detect planted violations", async ({ openPage }) => {
  const { page } = await openPage("scenario.schema.json");
  await page.setContent(`
    <svg width="200" height="90">
      <text y="20">frontend</text><text x="30" y="24">checkout</text>
      <text y="50">pay…nts</text><text x="170" y="80">postgres</text>
    </svg>
    <div style="width: 2000px">wide</div>
    <div class="key-figure"><figure class="plot"><span class="plot-title">Latency</span></figure></div>`);
  expect(await page.evaluate(findLayoutProblems)).toEqual([
    '"pay…nts" is truncated',
    '"postgres" is clipped',
    '"frontend" overlaps "checkout"',
    "the page scrolls sideways",
    ...["is empty", "has no x axis", "has no y axis", "has no unit"].map(
      (end) => `the chart "Latency" ${end}`,
    ),
  ]);
});

/** Checks every size, and ends at the first. */
async function checkSizes(page: Page, name: string, tab: string): Promise<string[]> {
  const found: string[] = [];
  for (const size of SIZES.toReversed()) {
    await page.setViewportSize(size);
    found.push(...(await check(page, name, `${tab}-${size.width}`)));
  }
  return found;
}

async function check(page: Page, name: string, layout: string): Promise<string[]> {
  const found = await settle(page);
  if (isThorough) {
    const file = `${name.replace("/", "--")}--${layout}.jpg`;
    await page.screenshot({ path: `${SHEET}/${file}`, quality: 70 });
    const heading = `<h2>${name}</h2>`;
    if (!sheetRows.includes(heading)) sheetRows.push(heading);
    sheetRows.push(`<a href="${file}"><img src="${file}" alt="${layout}" loading="lazy"></a>`);
  }
  return found.map((problem) => `${layout}: ${problem}`);
}

/** Returns the problems that remain once drawings have adapted to a new size, which takes them several frames. */
async function settle(page: Page): Promise<string[]> {
  await until("the picture is complete", () =>
    page.evaluate(() => !/(Loading|Computing|Checking|Updating)…|Simulating:/.test(document.body.innerText)),
  );
  for (let before: string | undefined; ;) {
    await waitForFrame(page);
    const found = await page.evaluate(findLayoutProblems);
    if (found.length === 0 || found.join() === before) return found;
    before = found.join();
  }
}
