import { readFileSync } from "node:fs";
import { deflateRawSync } from "node:zlib";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { axeFindings, browserTest, screenshot } from "./browser.ts";
import { waitForUrlState, scenarioUrl, fragment, shownBranchIncludes, unpack } from "./scenario-url.ts";
import {
  chooseFiles,
  escape,
  openFaults,
  clock,
  waitForFingerprint,
  isFocused,
  nodeButton,
  openCompareChooser,
  waitForRun,
  playSlowly,
  openShare,
  predict,
  scrubTo,
  readShareDetails,
  until,
  landing,
  toMyWork,
  playedEvent,
  openTab,
  openYaml,
  openInspector,
  clickPlaybackOption,
} from "./run-page-steps.ts";

const election = "#/run/consensus/first-election";

/** Waits until the URL matches. It is updated only after the app has been idle for a while. */
const addressIs = (page: Page, like: RegExp): Promise<void> =>
  until(`the address is like ${like}`, async () => Promise.resolve(like.test(fragment(page))));

async function crash(page: Page, node: number): Promise<void> {
  await openFaults(page.locator(".topology .node").nth(node));
  await page.getByRole("menuitem", { name: "Crash", exact: true }).click();
  await page.getByText("(manual)").first().waitFor();
}

const pack = (json: unknown): string => `#/x/${deflateRawSync(JSON.stringify(json)).toString("base64url")}`;

browserTest(
  "reloading an edited run restores its branches, comparison, event, selection and state",
  async ({ visit }) => {
    const { page, problems } = await visit(election);
    await waitForRun(page);
    await scrubTo(page, 0.4);
    await crash(page, 0);
    await openCompareChooser(page);
    await page.getByRole("dialog").getByRole("button", { name: "Compare" }).click();
    const bar = page.locator(".compare-parting");
    await bar.getByText(/They diverge at/).waitFor();
    await scrubTo(page, 0.8);
    await page.keyboard.press("ArrowLeft");
    await page.keyboard.press("ArrowLeft");
    await openInspector(page, "Selection");
    await nodeButton(page, "n3").click();
    await page.getByRole("tab", { name: "Events" }).click();
    await waitForUrlState(page, "the computed run and the position", async ({ run, position }) => {
      return (
        JSON.stringify(position.selection) === '{"kind":"node","node":2}' &&
        position.event === (await playedEvent(page)) &&
        position.view.tab !== "" &&
        position.compared === 0 &&
        run.fingerprint !== undefined &&
        position.stateHash !== undefined
      );
    });
    const address = fragment(page);
    const facts = await readShareDetails(page);
    expect(facts).toMatch(/state at 0\.\d{3} s[0-9a-f]{16}/);
    const event = await playedEvent(page);

    await page.reload();
    await waitForRun(page);
    await until("the same event", async () => (await playedEvent(page)) === event);
    expect(await readShareDetails(page)).toBe(facts);
    expect(await page.getByRole("tab", { name: "Events" }).getAttribute("aria-selected")).toBe("true");
    expect(await page.locator(".inspector").textContent()).toContain("n3");
    await bar.getByText(/They diverge at/).waitFor();
    expect(await page.locator(".topology-drawing").count()).toBe(2);
    await page.getByRole("button", { name: "Undo" }).waitFor();
    await page.waitForTimeout(1_200);
    expect(unpack(fragment(page))).toEqual(unpack(address));
    expect(unpack(address).run.branches.length).toBe(1);
    expect(await page.getByRole("button", { name: "Close the notice" }).count()).toBe(0);
    expect(problems).toEqual([]);
  },
);

browserTest(
  "an unedited run has a readable URL, also in the Share dialog, and adds no history entries",
  async ({ visit }) => {
    const { page, problems } = await visit(election);
    await waitForRun(page);
    const length = await page.evaluate(() => history.length);
    await page.waitForTimeout(1_200);
    expect(fragment(page)).toBe(election);
    await scrubTo(page, 0.5);
    await addressIs(page, /^#\/run\/consensus\/first-election\?at=0\.\d+s&v=[\d.]+$/);
    const at = await clock(page);

    await page.getByRole("button", { name: "Share" }).focus();
    await page.keyboard.press("Enter");
    const dialog = page.getByRole("dialog");
    const link = dialog.getByRole("textbox", { name: "Link to this run" });
    await link.waitFor();
    expect(await link.inputValue()).toContain(`${election}?at=0.5s`);
    expect(await dialog.getByRole("button", { name: "Copy embed code" }).getAttribute("title")).toContain(
      `src="${page.url().replace(/#.*/, "")}?embed=1${election}?at=0.5s&amp;v=`,
    );
    await dialog.getByRole("checkbox", { name: "Open at this time" }).uncheck();
    expect(await link.inputValue()).toMatch(/first-election$/);
    await screenshot(page, "share");
    await escape(page);
    await until("the focus is back", () => isFocused(page.getByRole("button", { name: "Share" })));

    await predict(page);
    // This also pauses playback.
    await clickPlaybackOption(page, "To the start");
    await scrubTo(page, 0.5);
    await openInspector(page, "Selection");
    await nodeButton(page, "n4").click();
    await addressIs(page, /&select=n4/);
    expect(await page.evaluate(() => history.length)).toBe(length);
    await page.reload();
    await waitForRun(page);
    await until("the same time", async () => (await clock(page)) === at);
    expect(await page.locator(".inspector").textContent()).toContain("n4");
    expect(problems).toEqual([]);
  },
);

browserTest("a link's fingerprint is compared only with the run that was shared", async ({ openPage }) => {
  const text = `lightcone: 2
title: API
services: { api: { concurrency: 1, serviceTime: 10ms } }
clients: { users: { calls: api, rate: 20/s } }
params: { concurrency: { path: services.api.concurrency, choices: [1, 2] } }
run: { until: 2s }`;
  const json = unpack(await scenarioUrl("api.yaml", text));
  const link = pack({ ...json, run: { ...json.run, fingerprint: "0123456789abcdef" } });
  const { page } = await openPage(link, { reducedMotion: "reduce" });
  const mismatch = page.getByText(/run differs from the one that was shared/);
  await mismatch.waitFor();
  const shared = await waitForFingerprint(page);

  // Open the link again, and delay the comparison until the run has been changed.
  let release = (): void => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  await page.route("**/position-*.js", async (route) => {
    const response = await route.fetch();
    if ((await response.text()).includes("that was shared")) await released;
    await route.fulfill({ response });
  });
  const url = page.url().replace(/#.*/, link);
  await page.goto("about:blank");
  await page.goto(url);
  await openInspector(page, "Settings");
  await page.getByRole("group", { name: "concurrency" }).getByText("2", { exact: true }).click();
  await waitForFingerprint(page, shared);
  release();
  await waitForUrlState(page, "the change", ({ run }) => run.branches.length === 1);
  expect(await mismatch.count()).toBe(0);
});

const VERSION_1 = `lightcone: 1
title: Old format
services: { api: { slots: 2, work: 10ms } }
clients: { users: { calls: api, nodes: 3, rate: 20/s } }
run: { until: 2s }
`;

const VERSION_2 = `lightcone: 2
title: Old format
services: { api: { concurrency: 2, serviceTime: 10ms } }
clients: { users: { calls: api, count: 3, rate: 20/s } }
run: { until: 2s }
`;

browserTest("version 1 links and pasted text run like their version 2 equivalents", async ({ visit }) => {
  const fingerprintAt = async (address: string): Promise<string> => {
    const { page, problems } = await visit(address);
    const fingerprint = await waitForFingerprint(page);
    expect(problems).toEqual([]);
    return fingerprint;
  };
  const expected = await fingerprintAt(await scenarioUrl("old.yaml", VERSION_2));
  expect(await fingerprintAt(await scenarioUrl("old.yaml", VERSION_1))).toBe(expected);

  const current = "#/run/messages/duplicate-delivery";
  const changed = await fingerprintAt(`${current}?set=services.payments.visibilityTimeout=5s`);
  expect(changed).not.toBe(await fingerprintAt(current));
  expect(await fingerprintAt("#/run/messages/paid-twice?set=services.payments.lease=5s")).toBe(changed);

  const { page, problems } = await visit(current);
  const before = await waitForFingerprint(page);
  await openYaml(page);
  await page.getByRole("textbox", { name: "Scenario as YAML" }).click();
  await page.keyboard.press("ControlOrMeta+a");
  await page.keyboard.insertText(VERSION_1);
  expect(await waitForFingerprint(page, before)).toBe(expected);
  const editorText = async (): Promise<string> =>
    (await page.locator(".cm-line").allTextContents()).join("\n");
  await until("the editor shows version 2", async () => (await editorText()).startsWith("lightcone: 2"));
  expect(await editorText()).toBe(VERSION_2);
  expect(await page.locator(".editor-standing").textContent()).toBe("The run uses this text");
  expect(problems).toEqual([]);
});

browserTest(
  "explains why a link cannot be opened, and opens a link from another engine version with a notice",
  async ({ visit }) => {
    const { page, problems } = await visit(election);
    await waitForRun(page);
    await scrubTo(page, 0.5);
    await crash(page, 1);
    await waitForUrlState(
      page,
      "the crash and its state",
      ({ position }) => position.stateHash !== undefined,
    );
    const good = fragment(page);
    const json = unpack(good);
    const bomb = deflateRawSync(Buffer.alloc(20_000_000, "a")).toString("base64url");
    const bad: [hash: string, says: RegExp][] = [
      [good.slice(0, -20), /cannot be read: it is truncated or corrupted/],
      [
        good.slice(0, good.length - ((good.length - "#/x/".length) % 4) - 3),
        /cannot be read: it is truncated/,
      ],
      ["#/x/%%%", /contains invalid characters/],
      [`#/x/${bomb}`, /more than 4 MB/],
      [pack({ ...json, link: 9 }), /newer Lightcone \(format 9/],
      [pack({ ...json, run: 7 }), /cannot be opened: run/],
      ["#/saved/nothing", /no longer on this device/],
    ];
    for (const [hash, says] of bad) {
      await page.goto(page.url().replace(/#.*/, hash));
      await page.getByRole("heading", { level: 1, name: says }).waitFor();
      expect(await page.locator(".topology").count()).toBe(0);
      await page.getByRole("link", { name: "See all lessons" }).waitFor();
    }

    const other = {
      ...json,
      run: { ...json.run, engine: "lightcone/9.9.9" },
      position: { ...json.position, stateHash: "0123456789abcdef" },
    };
    await page.goto(page.url().replace(/#.*/, pack(other)));
    await page.getByText(/saved by engine lightcone\/9\.9\.9/).waitFor();
    await page
      .getByText(/state differs from the one that was shared: found [0-9a-f]{16}, expected 0123456789abcdef/)
      .waitFor();
    await screenshot(page, "link-notices");
    expect(await axeFindings(page.locator(".notices"))).toEqual([]);
    await page.goto(page.url().replace(/#.*/, `${election}?at=0.5s&v=9.9.9`));
    await page.getByText(/created with engine 9\.9\.9/).waitFor();
    expect(problems).toEqual([]);
  },
);

browserTest(
  "offers a run that is too long for a link as a file that can be opened again",
  async ({ visit }) => {
    const { page, problems } = await visit(landing);
    await waitForRun(page);
    const noise = Array.from({ length: 900 }, (_, index) => `# ${Math.sin(index).toString(36)}`).join("\n");
    const text = readFileSync("scenarios/consensus/first-election.yaml", "utf8").replace(/^lesson:.*$/m, "");
    const file = { name: "long.yaml", mimeType: "text/yaml", buffer: Buffer.from(`${text}\n${noise}\n`) };
    await chooseFiles(page, file);
    await page.getByRole("heading", { level: 1, name: "First election" }).waitFor();
    await waitForRun(page);
    await scrubTo(page, 0.6);
    await crash(page, 2);
    const facts = await readShareDetails(page);
    const dialog = await openShare(page);
    await dialog.getByText(/many programs truncate links over 8,000/).waitFor();
    expect(await dialog.getByRole("button", { name: "Copy link" }).count()).toBe(0);
    const saving = page.waitForEvent("download");
    await dialog.getByRole("button", { name: "Download run" }).first().click();
    const saved = await saving;
    expect(saved.suggestedFilename()).toBe("long.crash-n3-at-0.6-s.seed-3.run.json");
    const path = await saved.path();
    await escape(page);
    // The URL refers to a copy in browser storage, so a reload restores the run.
    await until("the run is saved", async () => Promise.resolve(fragment(page).startsWith("#/saved/")));
    await page.reload();
    await waitForRun(page);
    await until("the same state", async () => (await readShareDetails(page)) === facts);

    await toMyWork(page);
    const buffer = readFileSync(path);
    await chooseFiles(page, { name: "long.run.json", mimeType: "application/json", buffer });
    await waitForRun(page);
    await until("the same state", async () => (await readShareDetails(page)) === facts);
    expect(problems).toEqual([]);
  },
);

browserTest(
  "stores an opened file in the URL during playback, so that it survives a reload",
  async ({ visit }) => {
    const { page, problems } = await visit(landing);
    await waitForRun(page);
    await page.emulateMedia({ reducedMotion: "no-preference" });
    const text = `lightcone: 2
title: Only a question
services: { db: { serviceTime: 10ms } }
clients: { people: { calls: db, rate: 1/s } }
run: { until: 1000s }
predict: { question: "Does it keep up?", at: 990s, choices: ["yes", "no"], answer: 1 }
`;
    const file = { name: "question.yaml", mimeType: "text/yaml", buffer: Buffer.from(text) };
    await chooseFiles(page, file);
    await waitForUrlState(page, "the file", ({ run }) => run.text === text);
    await page.getByRole("button", { name: "Pause", exact: true }).waitFor();
    await page.reload();
    await page.getByRole("heading", { level: 1, name: "Only a question" }).waitFor();
    await openTab(page, "Lesson");
    await page.getByText("The run stops at 990 s for a question.").waitFor();
    await page.getByRole("button", { name: "Next: Predict" }).waitFor();
    expect(problems).toEqual([]);
  },
);

browserTest("stores an edit in the URL immediately, even during playback", async ({ visit }) => {
  const { page, problems } = await visit(landing);
  await waitForRun(page);
  await playSlowly(page);
  await page.getByRole("button", { name: "Play", exact: true }).click();
  await openInspector(page, "Settings");
  const loss = page.getByLabel("message loss", { exact: true });
  await loss.fill("0.2");
  await loss.press("Enter");
  await waitForUrlState(page, "the value", (packed) => shownBranchIncludes(packed, '"path":"loss"'));
  expect(await page.getByRole("button", { name: "Pause", exact: true }).count()).toBe(1);
  await page.reload();
  await until(
    "it is open with it",
    async () => (await loss.count()) === 1 && (await loss.inputValue()) === "0.2",
  );
  expect(problems).toEqual([]);
});
