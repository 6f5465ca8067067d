import type { Locator, Page } from "playwright-core";
import { expect } from "vitest";
import { isThorough } from "../thorough.ts";
import { axeFindings, browserTest } from "./browser.ts";
import {
  escape,
  inspector,
  nodeButton,
  waitForRun,
  openFaults,
  selectFromMenu,
  predict,
  scrubTo,
  timeline,
  toMyWork,
  until,
  openTab,
  openYaml,
  openInspector,
} from "./run-page-steps.ts";

/**
 * Visits every part of the web app and runs axe at each stop: tabs, panels, menus, dialogs, the gallery with saved
 * runs, an embedded frame and error pages. All findings are reported together, labeled by stop.
 *
 * Walks alternate between the light and dark themes, and the phone layout starts with the opposite theme from the wide
 * layout. The full test suite runs each walk in both themes.
 */

const scenario = "#/run/consensus/leader-partition?seed=7";

class Walk {
  readonly findings: string[] = [];
  readonly page: Page;

  constructor(page: Page) {
    this.page = page;
  }

  /** Runs axe on the whole page, or only on `part`. */
  async stop(name: string, part?: Locator): Promise<void> {
    const findings = await axeFindings(part ?? this.page);
    this.findings.push(...findings.map((finding) => `${name}: ${finding}`));
  }

  /** Opens a dialog, runs axe on it and closes it with Escape. */
  async dialog(name: string, open: () => Promise<Locator>): Promise<void> {
    const dialog = await open();
    await dialog.waitFor();
    await this.stop(name, dialog);
    await escape(this.page);
    await dialog.waitFor({ state: "hidden" });
  }

  tab(name: string): Promise<void> {
    return this.page.getByRole("tab", { name, exact: true }).click();
  }
}

async function command(page: Page, words: string): Promise<void> {
  await page.keyboard.press("Control+k");
  await page.locator(".search-dialog input").fill(words);
  await page.locator(".search-dialog input").press("Enter");
}

/** Opens the share dialog through the search, which is also available on a phone. */
async function share(page: Page): Promise<Locator> {
  await command(page, "share");
  const dialog = page.getByRole("dialog", { name: "Share and save this run" });
  await dialog.getByText("Reproduce this run").waitFor();
  return dialog;
}

/** The selected view or editor. */
const view = (page: Page): Locator => page.locator(".view-body:not([hidden])");

const fault = (page: Page, name: string): Locator => page.getByRole("menuitem", { name, exact: true });

/** Visits the dialogs and menus of the run page. */
async function walkDialogs(walk: Walk): Promise<void> {
  const { page } = walk;
  await walk.dialog("share", () => share(page));
  await walk.dialog("search", async () => {
    await page.keyboard.press("Control+k");
    await page.locator(".search-dialog input").fill("n4");
    return page.locator(".search-dialog");
  });
  await walk.dialog("help", async () => {
    await selectFromMenu(page, "Keyboard shortcuts");
    return page.getByRole("dialog");
  });
  await walk.dialog("compare chooser", async () => {
    await command(page, "compare with another");
    return page.getByRole("dialog");
  });
  await walk.dialog("menu of a node", async () => {
    await openFaults(page.locator(".node").first());
    return page.getByRole("menu");
  });
  await openFaults(page.locator(".node").first());
  await walk.dialog("form of a fault", async () => {
    await fault(page, "Slow its CPU…").click();
    return page.locator(".fault-form");
  });
}

/** Visits the inspector's panels. */
async function walkPanels(walk: Walk, panel: (page: Page) => Locator): Promise<void> {
  const { page } = walk;
  // The scenario selects n4 initially.
  await walk.stop("node", panel(page));
  await panel(page).getByRole("group", { name: "Links of n4" }).getByRole("button", { name: "n1" }).click();
  await walk.stop("link", panel(page));
  await nodeButton(page, "n4").click();
  await panel(page)
    .getByRole("button", { name: /^Entry\s+3\b/ })
    .click();
  await panel(page).getByText("State before and after").waitFor();
  await walk.stop("event", panel(page));
  await panel(page)
    .getByRole("button", { name: /^AppendEntries to n5/ })
    .click();
  await walk.stop("message on its way", panel(page));
}

/** Visits the tables and charts. */
async function walkViews(walk: Walk, panel: (page: Page) => Locator): Promise<void> {
  const { page } = walk;
  await walk.tab("Events");
  await page.getByRole("table", { name: "Events" }).waitFor();
  await walk.stop("events", view(page));
  await walk.tab("History");
  await page.getByRole("table", { name: "History" }).getByRole("button").first().click();
  await panel(page).getByRole("button", { name: "Go to invocation" }).waitFor();
  await walk.stop("operation", panel(page));
  await walk.tab("History");
  await walk.stop("history", view(page));
  await walk.tab("Charts");
  await page.locator(".charts .plot").first().waitFor();
  await walk.stop("charts", view(page));
  await page.getByRole("button", { name: "More charts" }).click();
  await page.getByRole("button", { name: "As a table" }).click();
  await walk.stop("charts as a table", view(page));
}

async function walkEditor(walk: Walk, openEditor: () => Promise<void>): Promise<void> {
  const { page } = walk;
  await openEditor();
  const editor = page.getByRole("textbox", { name: "Scenario as YAML" });
  await editor.focus();
  await page.keyboard.press("Control+End");
  await page.keyboard.type("\nnodez: 5");
  await page.locator(".cm-lintRange-error").waitFor();
  await walk.stop("editor with an error", view(page));
  await page.locator(".editor-standing").getByRole("button").click();
  await page.getByRole("list", { name: "Problems" }).waitFor();
  await walk.stop("editor with the list of problems", view(page));
}

/** Edits the run, then visits the new branch, the branch list and the comparison with its parent. */
async function walkBranches(walk: Walk): Promise<void> {
  const { page } = walk;
  await scrubTo(page, 0.15);
  await openFaults(page.locator(".node").nth(2));
  await fault(page, "Crash").click();
  await page.getByRole("button", { name: /^Fault crash/ }).waitFor();
  await walk.dialog("list of branches", async () => {
    await page.getByRole("button", { name: /list of branches/ }).click();
    return page.getByRole("dialog", { name: "Branches of this run" });
  });
  await page.getByRole("button", { name: /^Fault crash/ }).click();
  await fault(page, "Edit…").click();
  await page.getByRole("textbox", { name: "entry" }).waitFor();
  await walk.stop("fault as text", page.locator(".fault-form"));
  await escape(page);
  await command(page, "compare with another");
  await page.getByRole("dialog").getByRole("button", { name: "Compare" }).click();
  await page.getByText("They diverge at").first().waitFor();
  await walk.tab("Space-time");
  await walk.stop("comparison");
}

/** Visits My work with a saved run, the multi-run pages and invalid URLs. */
async function walkPages(walk: Walk): Promise<void> {
  const { page } = walk;
  const dialog = await share(page);
  await dialog.getByRole("textbox", { name: "Name of the saved run" }).fill("Mine");
  // In the full test suite, the walk in the other theme has already saved a run with this name.
  await dialog.getByRole("button", { name: /^(Save|Replace)$/ }).click();
  await dialog.getByText("Saved as “Mine”").waitFor();
  await escape(page);
  await page.evaluate(() => (location.hash = "#/work"));
  const kept = page.getByRole("region", { name: "Saved runs" });
  await kept.getByRole("link", { name: "Mine" }).waitFor();
  await walk.stop("My work with a saved run");
  await kept.getByRole("button", { name: "Rename Mine" }).click();
  await walk.stop("My work while renaming", kept);
  await page.evaluate(() => (location.hash = "#/study/studies/checkout"));
  await page.getByText("132 runs").waitFor();
  await page.getByRole("button", { name: /^monolith, normal/ }).click();
  // The click scrolls the workspace bar under the site header, and axe measures only the uncovered part of a link.
  await page.evaluate(() => scrollTo(0, 0));
  await walk.stop("study");
  await page.evaluate(() => (location.hash = "#/find?holds=pram&broken=writes-follow-reads"));
  await page.getByRole("img", { name: /^Witness: / }).waitFor();
  await walk.stop("find");
  for (const hash of ["#/x/damaged", "#/run/consensus/first-elektion", "#/saved/nothing"]) {
    await page.evaluate((to) => (location.hash = to), hash);
    await page.getByRole("link", { name: "See all lessons" }).waitFor();
    await walk.stop(hash);
  }
}

type Walks = Readonly<Record<string, (walk: Walk) => Promise<void>>>;

const walksOfWide: Walks = {
  "dialogs, menus and settings": async (walk) => {
    const { page } = walk;
    await walk.stop("as opened");
    await walkDialogs(walk);
    await timeline(page).focus();
    await page.keyboard.press("m");
    await walk.stop("a mark", page.locator(".playback"));
    await walk.dialog("partition", async () => {
      await page.getByRole("button", { name: "Inject fault" }).click();
      await fault(page, "Partition by names…").click();
      return page.getByRole("dialog", { name: /^Partition at/ });
    });
    await walk.dialog("key events", async () => {
      await page.getByRole("button", { name: /and playback options$/ }).click();
      return page.getByRole("dialog", { name: "Playback options" });
    });
    await openInspector(page, "Results");
    await walk.stop("results", inspector(page));
    await walk.dialog("seed", async () => {
      await page.getByRole("button", { name: /^Seed .*: change$/ }).click();
      return page.getByRole("dialog", { name: "Seed" });
    });
    await openInspector(page, "Settings");
    await page.getByText("All settings").click();
    await walk.stop("all settings", inspector(page));
  },
  "inspector, tables and charts": async (walk) => {
    await walkPanels(walk, inspector);
    await walkViews(walk, inspector);
  },
  editors: async (walk) => {
    const { page } = walk;
    await walkEditor(walk, () => openYaml(page));
    await walk.tab("Diagram");
    await walk.stop("edit cluster", page.locator(".topology"));
  },
  branches: walkBranches,
  pages: walkPages,
};

const walksOfPhone: Walks = {
  "tabs and My work": async (walk) => {
    await walk.stop("as opened");
    await walk.tab("Space-time");
    await walk.stop("Space-time");
    for (const name of ["Selection", "Results", "Settings"]) {
      await walk.tab(name);
      // The inspector scrolls under the playback bar, and axe measures only the uncovered part of a control.
      await walk.page.locator(".run-tab").evaluate((tab) => tab.scrollTo(0, tab.scrollHeight));
      await walk.stop(name, inspector(walk.page));
    }
    await openTab(walk.page, "Lesson");
    await walk.stop("lesson");
    await toMyWork(walk.page);
    await walk.stop("My work");
    expect(await walk.page.evaluate(() => document.documentElement.scrollWidth)).toBe(phone.width);
  },
};

/** Phone walks that repeat the wide layout's content in different positions. Only the full test suite runs them. */
const walksOfPhoneAtLarge: Walks = {
  "dialogs and menus": walkDialogs,
  editors: (walk) => walkEditor(walk, () => openYaml(walk.page)),
  "the inspector": (walk) => walkPanels(walk, inspector),
  "tables and charts": (walk) => walkViews(walk, inspector),
  branches: walkBranches,
  pages: walkPages,
};

const wide = { width: 1280, height: 720 };
const phone = { width: 390, height: 844 };
const themes = ["light", "dark"] as const;

function testWalks(on: string, viewport: typeof wide, walks: Walks, first: 0 | 1): void {
  for (const [index, [name, steps]] of Object.entries(walks).entries())
    for (const colorScheme of isThorough ? themes : [themes[(first + index) % 2]!])
      browserTest(`axe finds no violations on a ${colorScheme} ${on}: ${name}`, async ({ visit }) => {
        const { page } = await visit(scenario, { viewport, colorScheme });
        await waitForRun(page);
        await predict(page);
        await scrubTo(page, 0.45);
        const walk = new Walk(page);
        await steps(walk);
        expect(walk.findings, walk.findings.join("\n")).toEqual([]);
      });
}

testWalks("wide page", wide, walksOfWide, 0);
testWalks("phone", phone, { ...walksOfPhone, ...(isThorough ? walksOfPhoneAtLarge : {}) }, 1);

browserTest("axe finds no violations in an embedded frame", async ({ openPage }) => {
  const { page } = await openPage(`?embed=1${scenario}`, {
    viewport: { width: 960, height: 600 },
    reducedMotion: "reduce",
  });
  await until("the run is there", async () => (await page.locator(".topology .node").count()) === 5);
  expect(await axeFindings(page)).toEqual([]);
  await page.emulateMedia({ colorScheme: "dark" });
  expect(await axeFindings(page, "colors")).toEqual([]);
});
