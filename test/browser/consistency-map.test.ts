import { readFileSync } from "node:fs";
import type { Locator, Page } from "playwright-core";
import { expect } from "vitest";
import { valuesOf } from "../../src/base/index.ts";
import { checkLevels, models, OBJECT_LEVELS } from "../../src/checkers/index.ts";
import { toOperations } from "../../src/history/index.ts";
import { createRun, parseScenario } from "../../src/scenario/index.ts";
import { axeFindings, browserTest as test } from "./browser.ts";
import {
  escape,
  clickWhenPresent,
  clock,
  waitForRun,
  waitForClock,
  until,
  openInspector,
} from "./run-page-steps.ts";

const name = "known-bad/causal-no-dependencies";
const WORDS = { valid: "holds", invalid: "violated" };

test("the verdict panel links to the consistency map, which shows the same verdicts as Node", async ({
  visit,
}) => {
  const { page, problems } = await visit(`#/run/${name}`);
  await waitForRun(page);
  await openInspector(page, "Results");
  const line = page.locator(".strongest");
  await until("the history is checked", async () =>
    ((await line.textContent()) ?? "").includes("Strongest model"),
  );
  expect(await line.textContent()).toContain("Strongest model satisfied: PRAM");
  await line.getByRole("button", { name: "see the map" }).click();
  await heading(page).waitFor();
  await waitForVerdicts(page);
  for (const [title, word] of verdictsInNode()) await expectLit(page, title, word);
  await expectLit(page, "Strict serializable", "for transactions violated");
  await expectLit(page, "Serializable", "for transactions not checked");
  expect(problems).toEqual([]);
});

test("arrow keys move between models, and Enter shows the selected model in the panel", async ({ visit }) => {
  const { page, problems } = await visit(`#/run/${name}?models=linearizable`);
  await waitForVerdicts(page);
  await expectTitle(page, "Linearizable");
  await model(page, "Linearizable").focus();
  for (const key of ["ArrowDown", "ArrowDown", "ArrowRight", "ArrowDown"]) await page.keyboard.press(key);
  expect(await focused(page)).toBe("pram");
  await page.keyboard.press("Enter");
  await expectTitle(page, "PRAM");
  expect(await panel(page).textContent()).toContain("holds");
  await until("the address names the model", async () => page.url().includes("models=pram"));
  expect(problems).toEqual([]);
});

test("draws and copies the smallest witness, and navigates to it in the run and back", async ({ visit }) => {
  const { page, problems } = await visit(`#/run/${name}?models=writes-follow-reads`);
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await waitForVerdicts(page);
  const drawing = panel(page).getByRole("img", { name: /^Witness: / });
  expect(await drawing.getAttribute("aria-label")).toContain("reads from");
  expect(await drawing.locator(".witness-bar").count()).toBe(5);
  await panel(page).getByRole("button", { name: "Copy witness" }).click();
  const lines = await page.evaluate(() => navigator.clipboard.readText());
  expect(lines.trim().split("\n")).toHaveLength(10);
  for (const colorScheme of ["light", "dark"] as const) {
    await page.emulateMedia({ colorScheme });
    expect(await axeFindings(page, colorScheme === "dark" ? "colors" : "all"), colorScheme).toEqual([]);
  }

  const show = panel(page).getByRole("button", { name: /^Show in the run at/ });
  const at = Number(/[\d.]+/.exec((await show.textContent())!)![0]);
  await show.click();
  await waitForClock(page, at);
  await page.getByRole("tab", { name: "History" }).click();
  await until(
    "the history marks it",
    async () => (await page.getByText("witness", { exact: true }).count()) === 5,
  );
  await page.goBack();
  await expectTitle(page, "Writes follow reads");
  expect(problems).toEqual([]);
});

test("Escape and the browser's Back button restore the run page", async ({ visit }) => {
  const { page, problems } = await visit(`#/run/${name}?at=0.2s`);
  await waitForRun(page);
  await waitForClock(page, 0.2);
  for (const back of [() => escape(page), () => page.goBack()]) {
    await openMap(page);
    await until("the address has the map", async () => page.url().includes("models="));
    await back();
    await page.locator(".timeline").waitFor();
    expect(await clock(page)).toBeCloseTo(0.2, 3);
    await until("the address has none", async () => !page.url().includes("models="));
  }
  expect(problems).toEqual([]);
});

test("hides verdicts until the user has made a prediction", async ({ visit }) => {
  const { page } = await visit("#/lesson/consensus/leader-partition?models=");
  await page.getByRole("button", { name: "Show them now" }).waitFor();
  expect(await page.locator(".map-model.holds, .map-model.violated").count()).toBe(0);
  await page.getByRole("button", { name: "Show them now" }).click();
  await until("it is lit", async () => (await page.locator(".map-model.holds").count()) > 0);
});

test("shows progress while checking a long history, and stops when canceled", async ({ visit }) => {
  const set = "set=workload.rate=4000/s&set=cluster.options.reads=local";
  const { page, problems } = await visit(`#/run/consensus/minority-partition?${set}&models=`);
  const progress = page.locator(".map-progress");
  await clickWhenPresent(page, "Cancel");
  await progress.getByText(/^Canceled: \d of 10 models checked/).waitFor();
  expect(await page.locator(".map-model.waiting").count()).toBe(0);
  await page.waitForTimeout(2_500);
  expect(await progress.textContent()).toContain("Canceled");
  await progress.getByRole("button", { name: "Check again" }).click();
  await clickWhenPresent(page, "Cancel");
  expect(problems).toEqual([]);
});

test("on a phone, the models form a list and the selected one expands in place", async ({ visit }) => {
  const { page, problems } = await visit(`#/run/${name}?models=causal`, {
    viewport: { width: 390, height: 844 },
  });
  await page.locator(".map-row.violated").first().waitFor();
  const chosen = page.locator(".map-list li.chosen");
  expect(await chosen.getByRole("button").first().textContent()).toContain("Causal");
  await chosen.getByRole("img", { name: /^Witness: / }).waitFor();
  await page.locator('[data-model="pram"]').click();
  await until("PRAM is described", async () => ((await chosen.textContent()) ?? "").startsWith("PRAM"));
  const isWide = await page.evaluate(() => document.documentElement.scrollWidth > innerWidth);
  expect(isWide).toBe(false);
  expect(await axeFindings(page)).toEqual([]);
  expect(problems).toEqual([]);
});

async function openMap(page: Page): Promise<void> {
  await waitForRun(page);
  await openInspector(page, "Results");
  await page.getByRole("button", { name: "Consistency models", exact: true }).click();
  await heading(page).waitFor();
}

const heading = (page: Page): Locator =>
  page.getByRole("heading", { name: "Consistency models that this run satisfies" });

/** Waits until all consistency models that apply to the run are checked. */
function waitForVerdicts(page: Page): Promise<void> {
  return until("the models are checked", async () => {
    const text =
      (await panel(page)
        .textContent()
        .catch(() => "")) ?? "";
    return text.includes("Checked") && (await page.locator(".map-model.waiting").count()) === 0;
  });
}

const panel = (page: Page): Locator => page.getByRole("complementary", { name: "The chosen model" });
const model = (page: Page, title: string): Locator =>
  page.getByRole("button", { name: new RegExp(`^${title} (?!for)`) });

async function expectTitle(page: Page, title: string): Promise<void> {
  await until(`${title} is shown`, async () =>
    ((await panel(page).getByRole("heading", { level: 2 }).textContent()) ?? "").startsWith(title),
  );
}

async function expectLit(page: Page, title: string, words: string): Promise<void> {
  const found = page.getByRole("button", { name: `${title} ${words}`, exact: true });
  expect(await found.count(), `${title} ${words}`).toBe(1);
}

const focused = (page: Page): Promise<string | undefined> =>
  page.evaluate(() => (document.activeElement as HTMLElement).dataset["model"]);

/** Returns the title and verdict of each consistency model, as computed in Node. */
function verdictsInNode(): [string, string][] {
  const file = `scenarios/${name}.yaml`;
  const parsed = parseScenario(readFileSync(file, "utf8"), file);
  if (!parsed.ok) throw new Error("the scenario cannot be read");
  const run = createRun(parsed.value);
  run.advance();
  const operations = toOperations(valuesOf(run.cluster.history));
  const { results } = checkLevels(operations, models["key-value"]!, "all");
  return OBJECT_LEVELS.flatMap(({ name: level, title }): [string, string][] => {
    const { verdict } = results[level]!;
    return verdict === "unknown" ? [] : [[title, WORDS[verdict]]];
  });
}
