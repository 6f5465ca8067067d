import { readFileSync } from "node:fs";
import { expect } from "vitest";
import { createRun, parseScenario } from "../../src/scenario/index.ts";
import { browserTest, screenshot } from "./browser.ts";
import {
  chooseFiles,
  escape,
  openFaults,
  clock,
  waitForFingerprint,
  waitForRun,
  predict,
  scrubTo,
  until,
  landing,
  selectFromMenu,
  playedEvent,
  openInspector,
} from "./run-page-steps.ts";
import { scenarioUrl } from "./scenario-url.ts";

browserTest("the web app computes the same fingerprint as Node", async ({ visit }) => {
  const { page } = await visit("#/run/consensus/leader-partition?seed=7");
  await waitForRun(page);
  const shown = await waitForFingerprint(page);
  const file = "scenarios/consensus/leader-partition.yaml";
  const scenario = parseScenario(readFileSync(file, "utf8"), file);
  if (!scenario.ok) throw new Error("the scenario does not parse");
  const run = createRun(scenario.value, { seed: "7" });
  run.advance();
  expect(shown).toBe(run.result().fingerprint);
});

browserTest("steps forward and back by one event, and announces the event", async ({ visit }) => {
  const { page, problems } = await visit(landing);
  await waitForRun(page);
  await scrubTo(page, 0.05);
  const count = (): Promise<number> => playedEvent(page);
  const before = await count();
  await page.getByRole("button", { name: "Step one event" }).click();
  expect(await count()).toBe(before + 1);
  await until("it is announced", async () =>
    /seconds: /.test((await page.locator("output.visually-hidden").textContent()) ?? ""),
  );
  await page.getByRole("button", { name: "Step back one event" }).click();
  expect(await count()).toBe(before);
  expect(problems).toEqual([]);
});

browserTest("does not autoplay with reduced motion", async ({ visit }) => {
  const { page } = await visit("");
  await page.getByRole("button", { name: /^It is discarded/, disabled: false }).waitFor();
  const at = await clock(page);
  await page.waitForTimeout(400);
  expect(await clock(page)).toBe(at);
  expect(await page.getByRole("button", { name: "Play", exact: true }).count()).toBe(1);
});

browserTest("crashes a node at the playhead from its menu, and undoes the crash", async ({ visit }) => {
  const { page, problems } = await visit(landing);
  await waitForRun(page);
  await scrubTo(page, 0.1);
  await until("a leader is elected", async () => (await page.locator(".node-disc").count()) > 0);
  const leader = page.locator(".node:has(.node-disc)").first();
  const name = await leader.locator(".node-name").textContent();
  const fingerprint = await waitForFingerprint(page);
  await openFaults(leader);
  await page.getByRole("menuitem", { name: "Crash" }).click();
  const crashed = page.getByRole("button", { name: `${name}, crashed: faults` });
  await crashed.waitFor();
  await waitForFingerprint(page, fingerprint);
  await screenshot(page, "page-crashed");
  await page.getByRole("button", { name: "Undo" }).click();
  await crashed.waitFor({ state: "detached" });
  await until("the first run again", async () => (await waitForFingerprint(page)) === fingerprint);
  expect(problems).toEqual([]);
});

browserTest("shows the history and verdicts, and navigates to an operation on click", async ({ visit }) => {
  const { page, problems } = await visit(landing);
  await waitForRun(page);
  await predict(page);
  await scrubTo(page, 0.3);
  await page.getByRole("tab", { name: "History" }).click();
  const row = page.getByRole("table", { name: "History" }).getByRole("button").first();
  const at = await clock(page);
  await row.click();
  expect(await clock(page)).toBeLessThanOrEqual(at);
  await openInspector(page, "Results");
  await page.locator(".inspector .verdicts").first().waitFor();
  expect(await page.locator(".inspector .verdicts .verdict").first().textContent()).toMatch(
    /^(valid|invalid|unknown)$/,
  );
  await page.getByRole("tab", { name: "Events" }).click();
  await page.getByRole("searchbox", { name: "Find events" }).fill("dropped");
  await until(
    "the filter works",
    async () => (await page.getByRole("table", { name: "Events" }).locator("tbody .fault-label").count()) > 0,
  );
  expect(problems).toEqual([]);
});

browserTest("nodes, faults, the timeline and help are reachable by keyboard", async ({ visit }) => {
  const { page, problems } = await visit(landing);
  await waitForRun(page);
  await page.getByRole("slider", { name: "Time in the run" }).focus();
  // The first key event may be at time 0.
  await page.keyboard.press("PageDown");
  await page.keyboard.press("PageDown");
  const earlierTime = await clock(page);
  expect(earlierTime).toBeGreaterThan(0);
  await page.keyboard.press("ArrowRight");
  expect(await clock(page)).toBeGreaterThanOrEqual(earlierTime);
  await page.keyboard.press("?");
  await page.getByRole("dialog").waitFor();
  await escape(page);
  await page.locator(".node").first().focus();
  await page.keyboard.press("Enter");
  await page.keyboard.press("Enter");
  await page.getByRole("menuitem", { name: "Pause" }).waitFor();
  await escape(page);
  expect(problems).toEqual([]);
});

browserTest("the view tabs are a single tab stop, and arrow keys cycle through them", async ({ visit }) => {
  const { page, problems } = await visit(landing);
  await waitForRun(page);
  const chosen = page.getByRole("tablist", { name: "Views of this run" }).locator("[aria-selected=true]");
  await chosen.focus();
  for (const [key, view] of [
    ["ArrowRight", "Events"],
    ["Home", "Space-time"],
    ["ArrowLeft", "Charts"],
    ["ArrowRight", "Space-time"],
  ] as const) {
    await page.keyboard.press(key);
    await chosen.getByText(view, { exact: true }).waitFor();
    expect(await page.locator(":focus").textContent()).toBe(view);
    const panel = page.getByRole("tabpanel", { name: view });
    expect(await panel.isVisible()).toBe(true);
  }
  expect(await page.locator(".view-bar [role=tab][tabindex='0']").count()).toBe(1);
  // PageDown remains a playback shortcut, because presentation remotes send it.
  const before = await clock(page);
  await page.keyboard.press("PageDown");
  await page.keyboard.press("PageDown");
  await until("the playhead advances", async () => (await clock(page)) > before);
  expect(await chosen.textContent()).toBe("Space-time");
  expect(problems).toEqual([]);
});

browserTest("reports an invalid scenario and keeps the current run", async ({ visit }) => {
  const { page, problems } = await visit(landing);
  await waitForRun(page);
  const file = {
    name: "broken.yaml",
    mimeType: "text/yaml",
    buffer: Buffer.from("lightcone: 2\ntitel: typo\n"),
  };
  const chooser = page.waitForEvent("filechooser");
  await selectFromMenu(page, "Open file");
  await (await chooser).setFiles(file);
  const alert = page.getByRole("alert");
  await alert.waitFor();
  expect(await page.getByRole("heading", { level: 1 }).textContent()).toContain("Leader partition");
  expect(await page.locator(".topology .node").count()).toBe(5);
  expect(await alert.textContent()).toMatch(/broken\.yaml:\d+:\d+.*titel.*title/s);
  expect(problems).toEqual([]);
});

browserTest("restores an invalid file and its unfinished repair after a reload", async ({ visit }) => {
  const { page, problems } = await visit("#/teach");
  await chooseFiles(page, {
    name: "cut.yaml",
    mimeType: "text/yaml",
    buffer: Buffer.from("lightcone: 2\ntitel: typo"),
  });
  const editor = page.locator(".cm-content");
  await editor.press("ControlOrMeta+End");
  await editor.pressSequentially(" 123");
  await page.reload();
  await editor.getByText("titel: typo 123").waitFor();
  expect(await page.getByRole("alert").textContent()).toContain("cut.yaml");
  expect(problems).toEqual([]);
});

browserTest("reports an engine crash and offers a restart", async ({ openPage }) => {
  const { page } = await openPage("#/build", { reducedMotion: "reduce" });
  await page.getByRole("link", { name: "Raft cluster" }).waitFor();
  await page.route("**/session.worker*", (route) => route.abort());
  await page.getByRole("link", { name: "Raft cluster" }).click();
  const alert = page.getByRole("alert", { name: "The engine stopped" });
  await alert.waitFor();
  expect(await alert.textContent()).toContain("a bug in Lightcone");
  await page.unroute("**/session.worker*");
  await page.getByRole("button", { name: "Restart the engine" }).click();
  await waitForRun(page);
});

browserTest("an unknown URL links to the lessons", async ({ visit }) => {
  const { page, problems } = await visit("#/run/consensus/nothing-like-it");
  await page.getByRole("link", { name: "See all lessons" }).click();
  await page.getByRole("main").getByRole("heading", { level: 1 }).waitFor();
  expect(problems).toEqual([]);
});

browserTest("leaving a run closes it before the next page has loaded", async ({ openPage }) => {
  const { page, problems } = await openPage("#/run/consensus/lease-read");
  await waitForRun(page);
  let release = (): void => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  await page.route("**/answers-page-*.js", (route) => released.then(() => route.continue()));
  await page.evaluate(() => void (location.hash = "#/answers"));
  await page.locator(".run-page").waitFor({ state: "detached" });
  release();
  await page.getByRole("heading", { name: "Your answers" }).waitFor();
  expect(problems).toEqual([]);
});

browserTest("copies the fingerprint and the command that reproduces the run", async ({ visit }) => {
  const { page } = await visit("#/run/consensus/first-election?seed=7");
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  const fingerprint = await waitForFingerprint(page);
  await openInspector(page, "Results");
  const copied = (): Promise<string> => page.evaluate(() => navigator.clipboard.readText());
  await page.getByRole("button", { name: /^Copy.* fingerprint/ }).click();
  await until("the fingerprint is copied", async () => (await copied()) === fingerprint);
  await page.getByRole("button", { name: "Copy command" }).click();
  await until("the command is copied", async () =>
    /^npx lightcone\S* run \S*first-election\S* --seed 7$/.test(await copied()),
  );
});

browserTest("a long run shows its time left, and can be stopped", async ({ openPage }) => {
  const text = `lightcone: 2
title: Long
services: { api: { serviceTime: 1ms } }
clients: { users: { calls: api, rate: 100/s } }
run: { until: 100h }`;
  const { page, problems } = await openPage(await scenarioUrl("long.yaml", text), {
    reducedMotion: "reduce",
  });
  const bar = page.locator(".workspace-bar");
  await bar.getByText(/^Simulating: \d+%, about \d+ \w+ left/).waitFor();
  await bar.getByRole("button", { name: "Stop" }).click();
  await bar.getByText(/^Stopped at \d+%/).waitFor();
  const computed = (): Promise<string | null> => page.locator("line.computed").getAttribute("x2");
  const timeline = page.locator(".timeline");
  await timeline.click({ position: { x: (await timeline.boundingBox())!.width * 0.9, y: 30 } });
  const endOf = async (line: string): Promise<number> => Number(await page.locator(line).getAttribute("x2"));
  await expect
    .poll(async () => (await endOf("line.played")) - (await endOf("line.computed")))
    .toBeCloseTo(0, 0);
  expect(await page.getByText("Computing the run").count()).toBe(0);
  const before = await computed();
  await bar.getByRole("button", { name: "Proceed" }).click();
  await until("it continues", async () => (await computed()) !== before);
  expect(problems).toEqual([]);
});
