import { readdirSync, readFileSync } from "node:fs";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { isThorough } from "../thorough.ts";
import { axeFindings, browserTest, screenshot, thoroughTest } from "./browser.ts";
import {
  chooseFiles,
  escape,
  waitForFingerprint,
  openFaults,
  clock,
  nodeButton,
  openCompareChooser,
  waitForRun,
  selectFromMenu,
  predict,
  scrubTo,
  readShareDetails,
  until,
  landing,
  openInspector,
  openShare,
} from "./run-page-steps.ts";

/** Regression tests for usability problems found in the web app. */

const calm = { reducedMotion: "reduce" } as const;
const phone = { ...calm, viewport: { width: 360, height: 740 } };

async function openText(page: Page, name: string, text: string): Promise<void> {
  const file = { name, mimeType: "text/yaml", buffer: Buffer.from(text) };
  await chooseFiles(page, file);
}

browserTest("the timeline shows a focus outline for the keyboard but not for a click", async ({ visit }) => {
  const { page } = await visit(landing);
  await waitForRun(page);
  const timeline = page.getByRole("slider", { name: "Time in the run" });
  const outline = (): Promise<string> =>
    timeline.evaluate((element) => {
      const { outlineStyle, outlineWidth } = getComputedStyle(element);
      return `${outlineStyle} ${outlineWidth}`;
    });
  await page.keyboard.press("Tab");
  await scrubTo(page, 0.3);
  expect(await outline()).toMatch(/^none/);
  await page.keyboard.press("ArrowRight");
  // The outline is 2.5 px, which is rounded down to whole device pixels.
  expect(await outline()).toMatch(/^solid 2/);
});

browserTest("shows a value stored on disk as text rather than JSON", async ({ visit }) => {
  const { page } = await visit(landing);
  await waitForRun(page);
  await scrubTo(page, 0.3);
  await nodeButton(page, "n2").click();
  const panel = page.locator(".inspector");
  await until("the vote is shown", async () =>
    /currentTerm \d+, votedFor n\d/.test((await panel.textContent()) ?? ""),
  );
  expect(await panel.textContent()).not.toContain("{");
});

browserTest(
  "downloads an edited scenario under the name that the reproduction command uses",
  async ({ visit }) => {
    const { page, problems } = await visit("#/run/consensus/first-election?seed=9");
    await waitForRun(page);
    await scrubTo(page, 0.5);
    await openFaults(page.locator(".node").first());
    await page.getByRole("menuitem", { name: "Crash" }).click();
    await page.getByRole("button", { name: "Undo" }).waitFor();
    await page.getByRole("button", { name: "Share" }).click();
    const saving = page.waitForEvent("download");
    await page.getByRole("button", { name: "Download scenario" }).click();
    const saved = await saving;
    expect(saved.suggestedFilename()).toMatch(/^first-election\.crash-n1-at-[\d.]+-s\.yaml$/);
    const stem = saved.suggestedFilename().replace(/\.yaml$/, ".seed-9");
    for (const [button, ending] of [
      ["CSV", "events.csv"],
      ["Topology as SVG", "topology.svg"],
      ["Download run", "run.json"],
    ] as const) {
      const next = page.waitForEvent("download");
      await page.getByRole("button", { name: button, exact: true }).click();
      expect((await next).suggestedFilename()).toBe(`${stem}.${ending}`);
    }
    await escape(page);
    const text = readFileSync(await saved.path(), "utf8");
    expect(text).toContain("crash: n1");
    // The lesson is omitted, because the command would require its file next to the scenario.
    expect(text).not.toContain("lesson:");
    expect(text).toMatch(/^seed: 9\b/m);
    expect(await readShareDetails(page)).toContain(saved.suggestedFilename());
    expect(problems).toEqual([]);
  },
);

browserTest(
  "changing a parameter preserves the time and faults, shows the old value, and can be undone",
  async ({ visit }) => {
    const { page, problems } = await visit(landing);
    await waitForRun(page);
    await predict(page);
    const first = await waitForFingerprint(page);
    await scrubTo(page, 0.45);
    await openFaults(page.locator(".node").nth(1));
    await page.getByRole("menuitem", { name: "Pause" }).click();
    await page.getByRole("button", { name: /^Fault pause n2 .*, manual$/ }).waitFor();
    const at = await clock(page);
    await openInspector(page, "Settings");
    const heartbeat = page.locator(".parameter", { hasText: "heartbeat" });
    await heartbeat.locator("input[type=text]").fill("80ms");
    await heartbeat.locator("input[type=text]").press("Enter");
    await heartbeat.getByText("was 50ms").waitFor();
    expect(await waitForFingerprint(page)).not.toBe(first);
    expect(await clock(page)).toBe(at);
    await page.getByRole("button", { name: /^Fault pause n2 .*, manual$/ }).waitFor();
    await page.getByRole("button", { name: "Undo" }).click();
    await page.getByRole("button", { name: "Undo" }).click();
    await until("the first run again", async () => (await waitForFingerprint(page)) === first);
    expect(await page.locator(".parameter-change").count()).toBe(0);
    expect(problems).toEqual([]);
  },
);

browserTest("gallery titles are not truncated at 1280 px", async ({ visit }) => {
  const { page } = await visit("#/learn");
  const titleOf = (file: string): string =>
    /^title: (.*)/m.exec(readFileSync(`scenarios/consensus/${file}`, "utf8"))![1]!;
  const files = readdirSync("scenarios/consensus")
    .filter((name) => name.endsWith(".yaml"))
    .sort((a, b) => titleOf(b).length - titleOf(a).length);
  for (const file of isThorough ? files : files.slice(0, 1)) {
    await page.goto(page.url().replace(/#.*$/, "") + `#/run/consensus/${file.replace(".yaml", "")}`);
    await waitForRun(page);
    await waitForFingerprint(page);
    const title = page.getByRole("heading", { level: 1 });
    expect([file, await title.evaluate((element) => element.scrollWidth <= element.clientWidth)]).toEqual([
      file,
      true,
    ]);
  }
});

browserTest("draws only active links in a large cluster", async ({ visit }) => {
  const { page, problems } = await visit(landing);
  await waitForRun(page);
  const text = readFileSync("scenarios/consensus/first-election.yaml", "utf8");
  await openText(
    page,
    "large-cluster.yaml",
    text.replace("nodes: 5", "nodes: 25").replace(/^lesson:.*$/m, ""),
  );
  await until("25 nodes", async () => (await page.locator(".topology .node").count()) === 25);
  await waitForFingerprint(page);
  await scrubTo(page, 0.2);
  await until("links are drawn", async () => (await page.locator(".topology .link").count()) > 0);
  expect(await page.locator(".topology .link").count()).toBeLessThan(300);
  await screenshot(page, "page-large-cluster");
  expect(problems).toEqual([]);
});

browserTest(
  "a phone shows all tabs, client operations, and Share in the workspace menu",
  async ({ visit }) => {
    const { page } = await visit(landing, phone);
    await waitForRun(page);
    await predict(page);
    await scrubTo(page, 0.6);
    const bar = page.locator(".view-bar");
    expect(await bar.evaluate((element) => element.scrollWidth - element.clientWidth)).toBe(0);
    await until("clients' words", async () =>
      /(write|read)s? x/i.test((await page.locator(".topology-drawing").textContent()) ?? ""),
    );
    await openShare(page);
  },
);

browserTest("sets the playback speed on a phone by touch and by keyboard", async ({ visit }) => {
  const { page } = await visit(landing, phone);
  await waitForRun(page);
  const now = page.getByRole("button", { name: /and playback options$/ });
  await now.click();
  const slider = page.getByRole("slider", { name: "Speed" });
  const box = (await slider.boundingBox())!;
  expect(box.width).toBeGreaterThan(150);
  await until(
    "all of it is seen",
    async () => (await page.getByRole("dialog", { name: "Playback options" }).boundingBox())!.x >= 0,
  );
  await page.mouse.click(box.x + box.width - 2, box.y + box.height / 2);
  await until("the fastest", async () => (await now.textContent()) === "1000×");
  await slider.press("Home");
  await until("the slowest", async () => (await now.textContent()) === "1/1000×");
  await escape(page);
  await slider.waitFor({ state: "hidden" });
});

thoroughTest(
  "a comparison on a phone shows all tabs, a zoomable diagram and fields that fit",
  async ({ visit }) => {
    const { page } = await visit(landing, phone);
    await waitForRun(page);
    await openCompareChooser(page);
    const dialog = page.getByRole("dialog");
    const { x, width } = (await dialog.boundingBox())!;
    const field = (await dialog.getByRole("textbox", { name: "Value" }).boundingBox())!;
    expect(field.x + field.width).toBeLessThan(x + width);
    await dialog.getByRole("button", { name: "Compare" }).click();
    await page.locator(".comparing").waitFor();
    const bar = page.locator(".view-bar");
    expect(await bar.evaluate((element) => element.scrollWidth - element.clientWidth)).toBe(0);
    await page.getByRole("tab", { name: "Space-time" }).click();
    const tools = page.locator(".space-time .view-tools");
    for (const name of ["Zoom in", "Fit", "Follow"]) await tools.getByRole("button", { name }).waitFor();
    for (const plot of await page.locator(".compare-diagram canvas").all()) {
      expect((await plot.boundingBox())!.height).toBeGreaterThan(180);
    }
  },
);

browserTest("hides and restores the topology view", async ({ visit }) => {
  const { page } = await visit(landing);
  await waitForRun(page);
  const drawing = page.locator(".topology-drawing");
  await page.getByRole("button", { name: "Hide the topology" }).click();
  await drawing.waitFor({ state: "hidden" });
  await page.getByRole("button", { name: "Hide the topology", pressed: true }).click();
  await drawing.waitFor();
});

browserTest("reports a failure to load the help and keeps the run open", async ({ openPage }) => {
  const { page } = await openPage(landing, calm);
  await waitForRun(page);
  await page.route("**/help*.js", (route) => route.abort());
  await selectFromMenu(page, "Keyboard shortcuts");
  await page.getByRole("alert").getByText("could not be loaded").waitFor();
  expect(await page.locator(".topology .node").count()).toBe(5);
});

browserTest("the page header fits the window at every width", async ({ openPage }) => {
  for (const hash of ["#/learn", "#/analyze", "#/docs/faults", "#/answers"]) {
    const { page } = await openPage(hash);
    await page.getByRole("heading", { level: 1 }).waitFor({ state: "attached" });
    for (const width of [390, 720, 860, 1040, 1100, 1440]) {
      await page.setViewportSize({ width, height: 720 });
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(width);
    }
  }
});

// These tests must come last, because they change the appearance of the shared page.
browserTest("the header shows the most common actions and puts the rest in a menu", async ({ visit }) => {
  const { page, problems } = await visit(landing);
  await waitForRun(page);
  const nav = page.getByRole("banner");
  expect(await nav.innerText()).toMatch(
    /^Lightcone\s+Learn\s+Outages\s+Build\s+Analyze\s+Teach\s+Search\s+Menu$/,
  );
  await nav.getByRole("button", { name: "Menu" }).press("Enter");
  const menu = page.getByRole("dialog", { name: "Menu" });
  for (const name of ["Open file", "Projector mode", "Dark theme", "Keyboard shortcuts"]) {
    await menu.getByRole("button", { name, exact: true }).waitFor();
  }
  expect(await axeFindings(nav)).toEqual([]);
  expect(await axeFindings(menu)).toEqual([]);
  await screenshot(page, "page-more");
  await menu.getByRole("button", { name: "Dark theme" }).click();
  await menu.waitFor({ state: "hidden" });
  expect(problems).toEqual([]);
});

browserTest(
  "projector mode shows untruncated shortcuts, the speed control, and the diagram on request",
  async ({ visit }) => {
    const { page } = await visit(landing);
    await waitForRun(page);
    expect(await page.locator(".projected-keys").count()).toBe(0);
    await selectFromMenu(page, "Projector mode");
    const list = page.locator(".projected-keys");
    await list.waitFor();
    expect(await list.textContent()).toContain("Spaceplay");
    const cut = await list.evaluate((element) => {
      const outer = element.getBoundingClientRect();
      return [...element.children].filter((child) => {
        const { top, right } = child.getBoundingClientRect();
        return top < outer.bottom - 1 && right > Math.min(outer.right, innerWidth) + 0.5;
      }).length;
    });
    expect(cut).toBe(0);
    await page.getByRole("button", { name: /^Speed / }).waitFor();
    expect(await page.locator(".space-time").count()).toBe(0);
    await page.getByRole("tab", { name: "Space-time" }).click();
    await page.locator(".space-time").waitFor();
    await screenshot(page, "page-projector-diagram");
  },
);

browserTest("projector mode shows the waterfall of an operation in the history", async ({ openPage }) => {
  const { page } = await openPage("#/run/network/cold-connections?at=5s");
  await waitForRun(page);
  await selectFromMenu(page, "Projector mode");
  await page.getByRole("tab", { name: "History" }).click();
  const inspector = page.getByRole("complementary", { name: "Inspector" });
  expect(await inspector.count()).toBe(0);
  await page.getByTitle("Go to completion").first().click();
  await inspector.getByText("Steps", { exact: true }).click();
  await inspector.getByRole("list", { name: "Steps" }).getByText("TLS handshake").waitFor();
  await page.keyboard.press("Escape");
  await inspector.waitFor({ state: "detached" });
});
