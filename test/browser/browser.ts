import { mkdirSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { AxeResults } from "axe-core";
import { chromium, type Browser, type BrowserContextOptions, type Locator, type Page } from "playwright-core";
import { inject, test as vitestTest } from "vitest";
import { programs } from "../setup/programs.ts";
import { needs } from "../setup/skips.ts";
import { isThorough } from "../thorough.ts";
import { escape, LONGEST_WAIT_MS } from "./lab-steps.ts";

/** A page under test and everything it complained about. */
export interface OpenedPage {
  readonly page: Page;
  /** Console errors and warnings, uncaught exceptions, failed requests and answers of 400 and above, as they came. */
  readonly problems: string[];
}

/** Opens the built page at a path under its base (`?embed=1`, `#…`), or another by its whole address. Closed when the test ends. */
export type OpenPage = (path?: string, options?: BrowserContextOptions) => Promise<OpenedPage>;

/**
 * Comes to an address (`#…`) in a page that tests share, as a reader does who follows a link: a third of the work of
 * opening one. Run, view and filter begin anew. What holds for the whole page stays as the test before left it (speed,
 * projector, what the browser keeps) until the next file, so that a test of these opens a page of its own. Without
 * motion.
 */
export type Visit = (path: string, look?: Look) => Promise<OpenedPage>;

export interface Look {
  readonly viewport?: { readonly width: number; readonly height: number };
  readonly colorScheme?: "light" | "dark";
}

/** `SLOW=4` makes pages four times slower than their driver, as a busy machine may: tests must not depend on it. */
const SLOWNESS = Number(process.env["SLOW"] ?? 1);

const launch = inject("chromium");
const pageUrl = inject("pageUrl");

interface Shared {
  opened: OpenedPage | undefined;
  /** The test file that uses it. */
  file: string;
}

interface Fixtures {
  skipWithoutChromium: void;
  browser: Browser;
  openPage: OpenPage;
  shared: Shared;
  visit: Visit;
}

/** A vitest `test` with `browser`, `openPage` and `visit`. Skipped without Chromium. */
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
    // vitest reads the fixtures a fixture needs from this pattern, so it must be there although it is empty.
    // oxlint-disable-next-line no-empty-pattern
    async ({}, provide) => {
      const browser = await chromium.launch({ ...launch, timeout: LONGEST_WAIT_MS });
      await provide(browser);
      await browser.close();
    },
    // Files of one worker share it: starting a browser takes seconds on a busy machine.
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
      // The browser closes it, and may do so first.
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
      // The previous page has controls too, such as a file input, which a test must not find.
      await page
        .getByRole("heading", { name: ELSEWHERE, includeHidden: true })
        .waitFor({ state: "detached" });
      return shared.opened;
    });
    // A failed test may leave the page in any state, which must not fail the next test.
    if (task.result?.state === "fail") {
      await shared.opened?.page.context().close();
      shared.opened = undefined;
    }
  },
});

const ELSEWHERE = 'There is no page "elsewhere"';

/** To an address without a run, so that nothing of the one before is taken for the next. */
async function leave(page: Page): Promise<void> {
  // An open dialog hides the page behind it from those who look for roles.
  await escape(page);
  await page.mouse.move(0, 0);
  await page.evaluate(() => void (location.hash = "#/elsewhere"));
  await page.getByRole("heading", { name: ELSEWHERE }).waitFor();
}

/** As if the browser had never been here: nothing that one file's tests left is met by the next one's. */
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

/** A test at large: what it shows of the page is shown of a smaller part by another. */
export const thoroughTest = isThorough ? browserTest : browserTest.skip;

/** Without a service worker, which would fetch the whole page for later in every test; `offline.test.ts` allows it. */
const usual = {
  viewport: { width: 1280, height: 720 },
  serviceWorkers: "block",
} as const satisfies BrowserContextOptions;

/** The driver's own remark on that. */
const BLOCKED = "Service Worker registration blocked by Playwright";

/** An empty page in a context of its own, which is to be closed. It waits as long as a busy machine needs. */
export async function newPage(browser: Browser, options: BrowserContextOptions = {}): Promise<Page> {
  const context = await browser.newContext(options);
  context.setDefaultTimeout(LONGEST_WAIT_MS);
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
    // Whoever leaves a page leaves what it was loading.
    if (why !== "net::ERR_ABORTED") problems.push(`failed: ${request.url()} ${why}`);
  });
  page.on("response", (response) => {
    if (response.status() >= 400) problems.push(`${response.status()}: ${response.url()}`);
  });
  return problems;
}

const axeSource = readFileSync(createRequire(import.meta.url).resolve("axe-core/axe.min.js"), "utf8");

/**
 * Findings of axe on the page as it stands (WCAG 2.2 AA and below, and experimental rules), one line each: rule, impact,
 * elements. Of a part, only what is in it is looked at: a page full of marks takes axe a second. `colours`: only the
 * rules on them, for elements that were looked at in the other theme.
 */
export async function axeFindings(of: Page | Locator, look: "all" | "colours" = "all"): Promise<string[]> {
  const part = "page" in of ? of : of.locator("html");
  const isThere = await part.evaluate(() => "axe" in window);
  if (!isThere) await part.page().evaluate(axeSource);
  const results = await part.evaluate(async (element, isOfColours) => {
    const { axe } = window as unknown as {
      axe: { run: (of: Element, options: object) => Promise<AxeResults> };
    };
    const resultTypes = ["violations"];
    const onColours = { type: "rule", values: ["color-contrast", "link-in-text-block"] };
    if (isOfColours) return axe.run(element, { runOnly: onColours, resultTypes });
    const tags = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa", "best-practice", "experimental"];
    // Experimental, and against another rule: what scrolls must be reached by keyboard, and is no widget.
    const rules = { "focus-order-semantics": { enabled: false } };
    return axe.run(element, { runOnly: { type: "tag", values: tags }, rules, resultTypes });
  }, look === "colours");
  return results.violations.map(
    (violation) =>
      `${violation.id} (${violation.impact}): ${violation.help}: ${violation.nodes.map((node) => node.target.join(" ")).join(", ")}`,
  );
}

/** Saves a picture to dist/screenshots/NAME.png, for people to look at; with THOROUGH=1 only. */
export async function screenshot(page: Page, name: string): Promise<void> {
  if (!isThorough) return;
  mkdirSync("dist/screenshots", { recursive: true });
  await page.screenshot({ path: `dist/screenshots/${name}.png` });
}
