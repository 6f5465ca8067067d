import { mkdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { AxeResults } from "axe-core";
import { chromium, type Browser, type BrowserContextOptions, type Locator, type Page } from "playwright-core";
import { inject, test as vitestTest } from "vitest";
import { programs } from "../setup/programs.ts";
import { needs } from "../setup/skips.ts";
import { isThorough } from "../thorough.ts";
import { escape, MAX_WAIT_MS } from "./run-page-steps.ts";

/** A page under test and the problems that it has reported. */
export interface OpenedPage {
  readonly page: Page;
  /**
   * Console errors and warnings, uncaught exceptions, failed requests and responses with status 400 or above, in order
   * of occurrence.
   */
  readonly problems: string[];
}

/**
 * Opens the built web app at a path relative to its base (`?embed=1`, `#…`), or any absolute URL. The page is closed
 * when the test ends.
 */
export type OpenPage = (path?: string, options?: BrowserContextOptions) => Promise<OpenedPage>;

/**
 * Navigates a page that tests share to a URL fragment (`#…`), which costs about a third as much as opening a new page.
 * Uses reduced motion.
 *
 * The run, view and filter are reset. App-wide state (playback speed, projector mode, browser storage) persists until
 * the next test file, so tests of that state must open their own page.
 */
export type Visit = (path: string, look?: DisplayOptions) => Promise<OpenedPage>;

export interface DisplayOptions {
  readonly viewport?: { readonly width: number; readonly height: number };
  readonly colorScheme?: "light" | "dark";
}

/**
 * CPU throttling factor. `SLOW=4` makes pages four times slower than their driver, to verify that tests pass on a busy
 * machine.
 */
const SLOWNESS = Number(process.env["SLOW"] ?? 1);

const launch = inject("chromium");
const pageUrl = inject("pageUrl");

interface Shared {
  opened: OpenedPage | undefined;
  /** The test file that is currently using the page. */
  file: string;
}

interface Fixtures {
  skipWithoutChromium: void;
  browser: Browser;
  openPage: OpenPage;
  shared: Shared;
  visit: Visit;
}

/** A Vitest `test` with the `browser`, `openPage` and `visit` fixtures. Skipped if Chromium is unavailable. */
export const browserTest = vitestTest.extend<Fixtures>({
  // Listed first so that it runs before the browser is launched.
  skipWithoutChromium: [
    async ({ task, skip }, provide) => {
      const { meta } = needs(programs.chromium, launch);
      Object.assign(task.meta, meta);
      skip(meta !== undefined);
      await provide();
    },
    { auto: true },
  ],
  browser: [
    // Vitest infers fixture dependencies from this destructuring pattern, so it is required even though it is empty.
    // oxlint-disable-next-line no-empty-pattern
    async ({}, provide) => {
      const browser = await chromium.launch({ ...launch, timeout: MAX_WAIT_MS });
      await provide(browser);
      await browser.close();
    },
    // Share the browser among a worker's test files, because launching one takes seconds on a busy machine.
    { scope: "worker" },
  ],
  openPage: async ({ browser }, provide) => {
    const opened: OpenedPage[] = [];
    await provide(async (path = "", options = {}) => {
      const result = await open(browser, path, options);
      opened.push(result);
      return result;
    });
    for (const { page } of opened) await page.context().close();
  },
  shared: [
    // oxlint-disable-next-line no-empty-pattern
    async ({}, provide) => {
      // No teardown is needed: closing the browser closes the page, and may happen first.
      await provide({ opened: undefined, file: "" });
    },
    { scope: "worker" },
  ],
  visit: async ({ browser, shared, task }, provide) => {
    await provide(async (path, look = {}) => {
      if (shared.opened === undefined) {
        shared.file = task.file.filepath;
        shared.opened = await open(browser, path, { reducedMotion: "reduce", ...look });
        return shared.opened;
      }
      const { page, problems } = shared.opened;
      await leave(page);
      if (shared.file !== task.file.filepath) await forget(page);
      shared.file = task.file.filepath;
      await page.setViewportSize(look.viewport ?? usual.viewport);
      await page.emulateMedia({ reducedMotion: "reduce", colorScheme: look.colorScheme ?? "light" });
      problems.length = 0;
      await page.evaluate((hash) => void (location.hash = hash), path);
      // Wait for the previous page to disappear, so that a test cannot match its controls, such as a file input.
      await page
        .getByRole("heading", { name: ELSEWHERE, includeHidden: true })
        .waitFor({ state: "detached" });
      return shared.opened;
    });
    // A failed test may leave the page in any state, which must not fail the next test.
    if (task.result?.state === "fail" && shared.opened !== undefined) {
      const [error] = task.result.errors ?? [];
      if (error !== undefined) error.stack = `${await describePage(shared.opened)}\n${error.stack}`;
      await shared.opened.page.context().close();
      shared.opened = undefined;
    }
  },
});

/** Returns a line about what a page shows, since a timeout alone does not say why a test failed. */
async function describePage({ page, problems }: OpenedPage): Promise<string> {
  const text = await page
    .locator("body")
    .innerText({ timeout: 10_000 })
    .catch(() => "no response");
  return JSON.stringify({ url: page.url(), problems, text: text.slice(0, 500) });
}

const ELSEWHERE = 'There is no page "elsewhere"';

/** Navigates to a URL without a run, so that the next test cannot match leftovers of the previous run. */
async function leave(page: Page): Promise<void> {
  // An open dialog hides the page behind it from role queries.
  await escape(page);
  await page.mouse.move(0, 0);
  await page.evaluate(() => void (location.hash = "#/elsewhere"));
  await page.getByRole("heading", { name: ELSEWHERE }).waitFor();
}

/** Clears permissions and storage, so that no state leaks between test files. */
async function forget(page: Page): Promise<void> {
  await page.context().clearPermissions();
  await page.evaluate(async () => {
    localStorage.clear();
    sessionStorage.clear();
    for (const { name } of await indexedDB.databases()) indexedDB.deleteDatabase(name!);
  });
  await page.reload();
  await page.getByRole("heading", { name: ELSEWHERE }).waitFor();
}

/** A test that runs only in the full test suite, because another test covers the same behavior on a smaller scale. */
export const thoroughTest = isThorough ? browserTest : browserTest.skip;

/**
 * Default context options. The service worker is blocked because it would precache the whole app in every test;
 * `offline.test.ts` allows it.
 */
const usual = {
  viewport: { width: 1280, height: 720 },
  serviceWorkers: "block",
} as const satisfies BrowserContextOptions;

/** The warning that Playwright logs when it blocks a service worker. */
const BLOCKED = "Service Worker registration blocked by Playwright";

/** Opens a blank page in a new context, which the caller must close. Its timeouts allow for a busy machine. */
export async function newPage(browser: Browser, options: BrowserContextOptions = {}): Promise<Page> {
  const context = await browser.newContext(options);
  context.setDefaultTimeout(MAX_WAIT_MS);
  const page = await context.newPage();
  if (SLOWNESS > 1) {
    const devTools = await context.newCDPSession(page);
    await devTools.send("Emulation.setCPUThrottlingRate", { rate: SLOWNESS });
  }
  return page;
}

async function open(browser: Browser, path: string, options: BrowserContextOptions): Promise<OpenedPage> {
  const page = await newPage(browser, { ...usual, ...options });
  const problems = collectProblems(page);
  await page.goto(new URL(path, pageUrl).href);
  return { page, problems };
}

function collectProblems(page: Page): string[] {
  const problems: string[] = [];
  page.on("console", (message) => {
    const text = message.text();
    if (!["error", "warning"].includes(message.type()) || text.startsWith(BLOCKED)) return;
    problems.push(`console: ${text}`);
  });
  page.on("pageerror", (error) => problems.push(`exception: ${error.message}`));
  page.on("requestfailed", (request) => {
    const why = request.failure()?.errorText ?? "";
    // Navigating away aborts pending requests, which is not a problem.
    if (why !== "net::ERR_ABORTED") problems.push(`failed: ${request.url()} ${why}`);
  });
  page.on("response", (response) => {
    if (response.status() >= 400) problems.push(`${response.status()}: ${response.url()}`);
  });
  return problems;
}

const axeSource = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/**
 * Runs axe (WCAG 2.2 AA and below, plus experimental rules) and returns one line per violation with its rule, impact
 * and elements.
 *
 * Pass a locator to check only part of the page, because a page with many markers takes axe about a second. The
 * `colors` mode runs only the color rules, for elements that were already checked in the other theme.
 */
export async function axeFindings(of: Page | Locator, look: "all" | "colors" = "all"): Promise<string[]> {
  const part = "page" in of ? of : of.locator("html");
  const isThere = await part.evaluate(() => "axe" in window);
  if (!isThere) await part.page().evaluate(axeSource);
  const results = await part.evaluate(async (element, isColorOnly) => {
    const { axe } = window as unknown as {
      axe: { run: (of: Element, options: object) => Promise<AxeResults> };
    };
    const resultTypes = ["violations"];
    const colorRules = { type: "rule", values: ["color-contrast", "link-in-text-block"] };
    if (isColorOnly) return axe.run(element, { runOnly: colorRules, resultTypes });
    const tags = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice", "experimental"];
    // This experimental rule conflicts with another: a scrollable region must be focusable, even though it is not a
    // widget.
    const rules = { "focus-order-semantics": { enabled: false } };
    return axe.run(element, { runOnly: { type: "tag", values: tags }, rules, resultTypes });
  }, look === "colors");
  return results.violations.map(
    (violation) =>
      `${violation.id} (${violation.impact}): ${violation.help}: ${violation.nodes.map((node) => node.target.join(" ")).join(", ")}`,
  );
}

/** Saves a screenshot to dist/screenshots/NAME.png for manual review. Does nothing unless THOROUGH=1. */
export async function screenshot(page: Page, name: string): Promise<void> {
  if (!isThorough) return;
  mkdirSync("dist/screenshots", { recursive: true });
  await page.screenshot({ path: `dist/screenshots/${name}.png` });
}
