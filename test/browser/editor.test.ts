import type { Locator, Page } from "playwright-core";
import { describe, expect } from "vitest";
import { axeFindings, browserTest as test, screenshot } from "./browser.ts";
import {
  waitForFrame,
  escape,
  waitForFingerprint,
  placeCursorAfter,
  landing,
  waitForRun,
  until,
  fingerprintOf,
  openTab,
  openYaml,
  openInspector,
} from "./run-page-steps.ts";
import { scenarioUrl, shownBranchIncludes, waitForUrlState } from "./scenario-url.ts";

async function openEditor(page: Page): Promise<Locator> {
  await waitForRun(page);
  await openYaml(page);
  const editor = page.getByRole("textbox", { name: "Scenario as YAML" });
  await editor.waitFor();
  return editor;
}

/**
 * Accepts the first completion. The list briefly ignores keys after it opens, because they may have been meant for the
 * text.
 */
async function takeOffered(page: Page, word: string): Promise<void> {
  await page.locator(".cm-tooltip-autocomplete", { hasText: word }).waitFor();
  await page.waitForTimeout(150);
  await page.keyboard.press("Enter");
}

const standing = (page: Page): Locator => page.locator(".editor-standing");

describe("the scenario editor", () => {
  test("marks an unknown key, keeps the current run, and runs the text once it is fixed", async ({
    visit,
  }) => {
    const { page, problems } = await visit(landing);
    await openEditor(page);
    const before = await waitForFingerprint(page);
    await placeCursorAfter(page, "heartbeatInterval");
    await page.keyboard.type("s");
    await page.locator(".cm-lintRange-error").waitFor();
    expect(await page.locator(".cm-lintRange-error").textContent()).toBe("heartbeatIntervals");
    await until("it says so", async () => (await standing(page).textContent())!.includes("1 problem"));
    await page.waitForTimeout(600);
    expect(await fingerprintOf(page)).toBe(before);

    const first = page.getByRole("status", { name: "First problem" });
    expect(await first.textContent()).toContain('9:45 unknown key "heartbeatIntervals"');
    expect(await first.textContent()).toContain("expected: electionTimeout");
    await first.getByRole("button", { name: "Change to heartbeatInterval" }).click();
    await until("the first error is fixed", async () => (await first.count()) === 0);
    await placeCursorAfter(page, "heartbeatInterval");
    await page.keyboard.type("s");
    await standing(page).getByRole("button").click();
    const list = page.getByRole("list", { name: "Problems" });
    expect(await list.textContent()).toContain('9:45 unknown key "heartbeatIntervals"');
    await list.getByRole("button", { name: /Change to heartbeatInterval/ }).click();
    await until(
      "the error is fixed",
      async () => (await standing(page).textContent()) === "The run uses this text",
    );
    expect(await fingerprintOf(page)).toBe(before);

    await placeCursorAfter(page, "heartbeatInterval: ");
    await page.keyboard.press("Delete");
    await page.keyboard.type("7");
    await waitForFingerprint(page, before);
    expect(await standing(page).textContent()).toBe("The run uses this text");
    expect(problems).toEqual([]);
  });

  test("marks an error as soon as it is typed", async ({ visit }) => {
    const { page } = await visit(landing);
    await openEditor(page);
    await waitForFingerprint(page);
    await placeCursorAfter(page, "heartbeatInterval");
    await page.keyboard.type("q");
    await page.locator(".cm-lintRange-error").waitFor();
    // Undo the error, because unapplied text would stay in the editor for the next test.
    await page.keyboard.press("Backspace");
    await until(
      "it follows the run",
      async () => (await standing(page).textContent()) === "The run uses this text",
    );
  });

  test("accepts completions by keyboard, and releases focus on Esc followed by Tab", async ({ visit }) => {
    const { page } = await visit(landing);
    const editor = await openEditor(page);
    const before = await waitForFingerprint(page);
    await placeCursorAfter(page, "concept: consensus");
    await page.keyboard.press("Enter");
    await page.keyboard.type("nem");
    await page.locator(".cm-tooltip-autocomplete", { hasText: "nemesis" }).waitFor();
    await escape(page);
    for (let back = 0; back < 4; back++) await page.keyboard.press("Backspace");
    await placeCursorAfter(page, "initialLeader: n1");
    await page.keyboard.type(", pre");
    await takeOffered(page, "preVote");
    await takeOffered(page, "true");
    expect(await editor.textContent()).toContain("initialLeader: n1, preVote: true }");
    await waitForFingerprint(page, before);

    await escape(page);
    await page.keyboard.press("Tab");
    expect(await editor.evaluate((element) => element.contains(document.activeElement))).toBe(false);
  });

  test("follows changes to the run but preserves unapplied edits", async ({ visit }) => {
    const { page } = await visit(landing);
    const editor = await openEditor(page);
    await waitForFingerprint(page);
    const setLoss = async (value: string): Promise<void> => {
      const before = await waitForFingerprint(page);
      await page.getByRole("tab", { name: "Diagram" }).click();
      await page.getByLabel("message loss", { exact: true }).fill(value);
      await page.keyboard.press("Enter");
      await waitForFingerprint(page, before);
      await page.getByRole("tab", { name: "YAML" }).click();
    };
    await setLoss("0.2");
    await until("the text has it", async () => (await editor.textContent())!.includes("loss: 0.2"));

    await placeCursorAfter(page, "heartbeatInterval");
    await page.keyboard.type("s");
    await page.locator(".cm-lintRange-error").waitFor();
    await setLoss("0.1");
    await page.locator(".editor-conflict").waitFor();
    await waitForUrlState(page, "the new loss", (packed) => shownBranchIncludes(packed, "loss: 0.1"));
    await page.reload();
    await page.getByRole("tab", { name: "YAML" }).click();
    await page.locator(".editor-conflict").waitFor();
    expect(await editor.textContent()).toContain("heartbeatIntervals");
    await page.getByRole("button", { name: "Take the run’s" }).click();
    await until("it is the run's", async () => (await editor.textContent())!.includes("loss: 0.1"));
    expect(await editor.textContent()).not.toContain("heartbeatIntervals");
  });
});

const SMALL = "lightcone: 2\ntitle: Small\ncluster: { nodes: 1, program: single-node }\nrun: { until: 1s }\n";
const linesOf = async (page: Page): Promise<string> =>
  (await page.locator(".cm-line").allTextContents()).join("\n");

describe("typed text", () => {
  test("is not altered by CRLF line endings, and can be restored after reverting all edits", async ({
    visit,
  }) => {
    const { page, problems } = await visit(await scenarioUrl("crlf.yaml", SMALL.replaceAll("\n", "\r\n")));
    const editor = await openEditor(page);
    expect(await linesOf(page)).toBe(SMALL);
    await editor.press("Control+End");
    await page.keyboard.insertText("unfinished: thought");
    await page.getByRole("button", { name: "Revert all edits" }).click();
    expect(await linesOf(page)).toBe(SMALL);
    await page.keyboard.press("ControlOrMeta+z");
    expect(await linesOf(page)).toBe(`${SMALL}unfinished: thought`);
    expect(problems).toEqual([]);
  });

  test("is not replaced by a late response to an earlier edit", async ({ openPage }) => {
    const { page } = await openPage(await scenarioUrl("small.yaml", SMALL), { reducedMotion: "reduce" });
    const editor = await openEditor(page);
    await page.clock.install();
    // Hold back edits, as a busy engine would.
    await page.evaluate(() => {
      const { postMessage } = Worker.prototype;
      const held: (() => void)[] = [];
      Object.assign(window, { held });
      Worker.prototype.postMessage = function (this: Worker, message: { path?: string[] }) {
        const send = (): void => postMessage.call(this, message);
        if (message.path?.[0] === "edit") held.push(send);
        else send();
      };
    });
    await editor.press("Control+End");
    for (const text of ["seed: 1", "2"]) {
      await page.keyboard.insertText(text);
      await page.clock.runFor(500);
      await page.waitForFunction("held.length > 0");
    }
    await page.keyboard.insertText("3");
    await until("the last text is applied", async () => {
      await page.evaluate("held.shift()?.()");
      return (await standing(page).textContent()) === "The run uses this text";
    });
    expect(await linesOf(page)).toBe(`${SMALL}seed: 123`);
    expect(await page.locator(".editor-conflict").count()).toBe(0);
  });

  test("survives a reload if the scenario never opened", async ({ openPage }) => {
    const { page } = await openPage(await scenarioUrl("broken.yaml", SMALL.replace("nodes", "nodez")));
    await page.locator(".cm-content").press("Control+End");
    await page.keyboard.insertText("# unfinished");
    await page.reload();
    await page.locator(".cm-content").getByText("# unfinished").waitFor();
  });
});

test("on a phone, the editor opens from the workspace menu and fits the screen", async ({ visit }) => {
  const { page } = await visit(landing, { viewport: { width: 390, height: 844 } });
  await waitForRun(page);
  await openYaml(page);
  await page.getByRole("textbox", { name: "Scenario as YAML" }).waitFor();
  expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
  await screenshot(page, "editor-phone");
});

describe("parameter controls", () => {
  test("a slider previews its value while dragged and applies it on release", async ({ visit }) => {
    const { page } = await visit(landing);
    await waitForRun(page);
    const before = await waitForFingerprint(page);
    await openInspector(page, "Settings");
    const slider = page.getByLabel("loss: slide");
    await slider.scrollIntoViewIfNeeded();
    const box = (await slider.boundingBox())!;
    await page.mouse.move(box.x + 8, box.y + box.height / 2);
    await page.mouse.down();
    await page.mouse.move(box.x + box.width / 2, box.y + box.height / 2, { steps: 5 });
    await waitForFrame(page);
    expect(Number(await page.getByLabel("message loss", { exact: true }).inputValue())).toBeGreaterThan(0.05);
    expect(await fingerprintOf(page)).toBe(before);
    await page.mouse.up();
    await waitForFingerprint(page, before);
  });

  test("every setting has a field, and an invalid value is explained and not applied", async ({ visit }) => {
    const { page } = await visit(landing);
    await waitForRun(page);
    const before = await waitForFingerprint(page);
    await openInspector(page, "Settings");
    await page.getByText("All settings").click();
    const nodes = page.getByLabel("nodes", { exact: true });
    await nodes.fill("many");
    await nodes.press("Enter");
    await page.getByText(/expected a whole number .*, found "many"/).waitFor();
    expect(await fingerprintOf(page)).toBe(before);
    await nodes.fill("7");
    await nodes.press("Enter");
    await waitForFingerprint(page, before);
    await page.getByRole("button", { name: "Back to 5: nodes" }).click();
    await until("it is the first run again", async () => (await fingerprintOf(page)) === before);
  });

  test("a pasted scenario is not compared with the one that it replaced", async ({ visit }) => {
    const { page } = await visit("#/run/overload/stall-tolerance");
    await (await openEditor(page)).click();
    await page.keyboard.press("ControlOrMeta+a");
    await page.keyboard.insertText(`lightcone: 2
title: Portal
services: { db: { serviceTime: 10ms } }
clients: { students: { calls: db, rate: 20/s } }
run: { until: 2s }
params: { load: { path: clients.students.rate } }
`);
    await page.getByRole("heading", { level: 1, name: "Portal" }).waitFor();
    await openTab(page, "Run");
    await openInspector(page, "Settings");
    await page.getByText("All settings").click();
    await page.locator(".all-settings .parameter").first().waitFor();
    expect(await page.locator(".parameter-change").allTextContents()).toEqual([]);
  });

  test("changing the seed changes the run, and restoring the seed restores the run", async ({ visit }) => {
    const { page } = await visit(landing);
    await waitForRun(page);
    const before = await waitForFingerprint(page);
    await openInspector(page, "Results");
    await page.getByRole("button", { name: "Seed 42: change" }).click();
    const field = page.getByRole("textbox", { name: /^Seed/ });
    await field.fill("43");
    await field.press("Enter");
    await waitForFingerprint(page, before);
    await field.fill("42");
    await page.getByRole("button", { name: "Run with it" }).press("Enter");
    await until("it is the first run again", async () => (await fingerprintOf(page)) === before);
  });
});

describe("the cluster editor", () => {
  const handle = (page: Page, name: string): Locator =>
    page.getByRole("button", { name: new RegExp(`^${name}: arrow`) });

  test("moves a node by mouse and keyboard without changing the run", async ({ visit }) => {
    const { page, problems } = await visit(landing);
    await waitForRun(page);
    const before = await waitForFingerprint(page);
    await openTab(page, "Edit");
    const from = (await handle(page, "n2").boundingBox())!;
    await page.mouse.move(from.x + from.width / 2, from.y + from.height / 2);
    await page.mouse.down();
    await page.mouse.move(from.x + from.width / 2 + 90, from.y + from.height / 2 - 20, { steps: 4 });
    await page.mouse.up();
    await page.getByRole("button", { name: "Reset positions" }).waitFor();
    const moved = (await handle(page, "n2").boundingBox())!;
    expect(Math.abs(moved.x - from.x - 90)).toBeLessThan(5);
    expect(Math.abs(moved.y - from.y + 20)).toBeLessThan(5);

    await handle(page, "n2").focus();
    for (let press = 0; press < 3; press++) await page.keyboard.press("ArrowDown");
    await until("it moved", async () => {
      const { y } = (await handle(page, "n2").boundingBox())!;
      return Math.abs(y - moved.y - 24) < 1;
    });
    await screenshot(page, "edit-cluster");
    await escape(page);
    await openYaml(page);
    await page.locator(".cm-content").waitFor();
    await page.locator(".cm-content").focus();
    await page.keyboard.press("Control+End");
    await until("the document has it", async () =>
      /selected: n4.*positions: \{ n2: \[/.test((await page.locator(".cm-content").textContent())!),
    );
    expect(await fingerprintOf(page)).toBe(before);
    expect(problems).toEqual([]);
  });

  test("adds and removes a node, and shows the fault that prevents removing a referenced node", async ({
    visit,
  }) => {
    const { page } = await visit(landing);
    await waitForRun(page);
    const before = await waitForFingerprint(page);
    await openTab(page, "Edit");
    await page.getByRole("button", { name: "Add a node" }).click();
    await handle(page, "n6").waitFor();
    await waitForFingerprint(page, before);
    await handle(page, "n6").focus();
    await page.keyboard.press("Delete");
    await until("it is the first run again", async () => (await fingerprintOf(page)) === before);
    expect(await handle(page, "n6").count()).toBe(0);

    await handle(page, "n3").press("Enter");
    await page.getByRole("button", { name: "Remove n3" }).click();
    await page
      .getByRole("alert")
      .getByText("n3 cannot be removed: it is referenced by the partition")
      .waitFor();
    await page.getByText("The line", { exact: true }).click();
    await page.locator(".edit-error pre").getByText("- { at: 2s, partition").waitFor();
    expect(await axeFindings(page.locator(".edit-error"))).toEqual([]);
    await escape(page);
    expect(await page.locator(".edit-error").count()).toBe(0);
    expect(await page.getByRole("button", { name: "Done" }).count()).toBe(1);
    expect(await fingerprintOf(page)).toBe(before);
    expect(await handle(page, "n3").count()).toBe(1);
  });
});

test("estimates capacity while typing, and adds the simulated values when the run ends", async ({
  visit,
}) => {
  const text = `lightcone: 2
title: A shop
services:
  shop: { concurrency: 2, serviceTime: constant(20ms) }
clients:
  people: { calls: shop, rate: 50/s, arrivals: constant }
run: { until: 10s, record: metrics }
`;
  const { page, problems } = await visit(await scenarioUrl("shop.yaml", text));
  await openEditor(page);
  const panel = page.getByRole("complementary", { name: "Capacity estimate" });
  const shows = (...cells: string[]): Promise<unknown> =>
    until(
      `it shows ${cells.join()}`,
      async () => (await panel.getByRole("cell").allTextContents()).join() === cells.join(),
    );
  await shows("20", "50%", "100%", "50%");
  expect(await axeFindings(page)).toEqual([]);
  // This run is far too long to finish.
  await placeCursorAfter(page, "until: 10");
  await page.keyboard.type("00000");
  await placeCursorAfter(page, "concurrency: 2");
  await page.keyboard.type("0");
  await shows("20", "5%", "> 1000%", "–");
  expect(await panel.getByRole("heading").textContent()).toBe(
    "Estimated bottleneck: shop (concurrency), at 5% utilization",
  );
  expect(problems).toEqual([]);
});

test("the capacity estimate lists a destination with a share of 0%", async ({ visit }) => {
  const text = `lightcone: 2
title: A standby
services:
  gateway: { program: load-balancer, routes: [{ to: { shop: 100%, standby: 0% } }] }
  shop: { serviceTime: 10ms }
  standby: { serviceTime: 10ms }
clients:
  people: { calls: gateway, rate: 5/s }
run: { until: 2s }
`;
  const { page, problems } = await visit(await scenarioUrl("standby.yaml", text));
  await openEditor(page);
  await page.getByRole("rowheader", { name: "standby no estimated load" }).waitFor();
  expect(problems).toEqual([]);
});
