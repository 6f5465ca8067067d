import type { Page } from "playwright-core";
import { expect } from "vitest";
import { browserTest } from "./browser.ts";
import { answerQuestion, chooseLessonOption, goToStep, waitForStep } from "./lesson-steps.ts";
import { openShare, openTab, selectFromMenu, until, waitForRun } from "./run-page-steps.ts";

const CAP = "#/lesson/pairs/cap";
const STILL = { reducedMotion: "reduce" } as const;

const navigate = (page: Page, hash: string) => page.evaluate((to) => (location.hash = to), hash);

async function copiedHash(page: Page, name: string): Promise<string> {
  const link = async () => (await page.getByRole("button", { name }).getAttribute("title")) ?? "";
  await until("there is a link", async () => (await link()).includes("#/"));
  return new URL(await link()).hash;
}

browserTest(
  "an edited lesson is offered in Teach and in a course, whose link has no editor",
  async ({ openPage }) => {
    const { page } = await openPage(CAP, STILL);
    await waitForRun(page);
    await goToStep(page, "Predict");
    await page.waitForURL(/step=predict/);
    await chooseLessonOption(page, "Edit lesson");
    await page.getByLabel("Text, in Markdown").fill("## Setup\n\nMy own words.");
    await page.waitForURL(/#\/x\//);
    const choose = async (hash: string, name: string): Promise<void> => {
      await navigate(page, hash);
      const list = page.getByRole("combobox", { name });
      await list.selectOption(await list.locator("[label='Your lessons'] option").getAttribute("value"));
    };
    await choose("#/teach", "Handout");
    await page.getByText("My own words.").waitFor();
    await choose("#/teach", "Write");
    expect(await page.getByLabel("Text, in Markdown").inputValue()).toContain("My own words.");
    await choose("#/course", "Add a lesson");
    const student = (await openPage(await copiedHash(page, "Copy link"), STILL)).page;
    const start = student.getByRole("link", { name: /^Start with lesson 1/ });
    await start.waitFor();
    expect(await student.getByRole("textbox").count()).toBe(0);
    await start.click();
    await student.getByText("My own words.").waitFor();
  },
);

browserTest("a class link from the Edit tab starts with the lesson", async ({ openPage }) => {
  const { page } = await openPage("#/run/pairs/cap?workspace=edit", STILL);
  await waitForRun(page);
  await openShare(page);
  await waitForStep((await openPage(await copiedHash(page, "Copy link for a class"), STILL)).page, "Setup");
});

browserTest("the handout for a link to a changed run prints the lesson's run", async ({ openPage }) => {
  const { page } = await openPage(`${CAP}?set=partitionDuration=200ms`, STILL);
  await waitForRun(page);
  await openTab(page, "Edit");
  await page.getByLabel("title", { exact: true }).fill("Monday");
  await page.keyboard.press("Enter");
  await page.getByRole("heading", { name: "Monday" }).waitFor();
  const link = await (await openShare(page)).getByRole("textbox", { name: "Link to this run" }).inputValue();
  await navigate(page, new URL(link).hash.replace("#/", "#/handout/"));
  await page.getByLabel("With answers").check();
  await page.locator(".plot text", { hasText: "stale" }).first().waitFor();
});

browserTest("an embedded pair shows both runs", async ({ openPage }) => {
  const { page } = await openPage(`?embed=1${CAP}`, STILL);
  for (const name of [/^CP/, /^AP/])
    await page.getByRole("region", { name }).locator(".node").first().waitFor();
});

browserTest("a reload keeps the exam sheet", async ({ openPage }) => {
  const { page } = await openPage("#/exam?questions=1");
  await page.getByRole("button", { name: "Another sheet" }).click();
  await page.waitForURL(/sheet=2/);
  const question = await page.locator(".exam .read").innerText();
  await page.reload();
  expect(await page.locator(".exam .read").innerText()).toBe(question);
});

browserTest("a remote shows the rest of a long step before the next step", async ({ openPage }) => {
  const { page } = await openPage(`${CAP}?step=explain`, {
    ...STILL,
    viewport: { width: 1280, height: 560 },
  });
  await waitForRun(page);
  await selectFromMenu(page, "Projector mode");
  const text = page.locator(".lesson-text[data-step=explain]");
  await text.press("PageDown");
  await until("the text has scrolled", () => text.evaluate(({ scrollTop }) => scrollTop > 0));
  await text.press("PageDown");
  await waitForStep(page, "Try");
});

browserTest("a link keeps the question after a change was reset", async ({ openPage }) => {
  const { page } = await openPage("#/lesson/consistency/cp-partition?step=try", STILL);
  await waitForRun(page);
  await page.locator(".value-to-try[aria-pressed=false]").first().click();
  const reset = page.getByRole("button", { name: "Reset" });
  await reset.click();
  await reset.waitFor({ state: "hidden" });
  const link = await (await openShare(page)).getByRole("textbox", { name: "Link to this run" }).inputValue();
  await (await openPage(new URL(link).hash, STILL)).page.getByText("Step 5 of 5").waitFor();
});

for (const lesson of ["#/lesson/consistency/cp-partition", CAP])
  browserTest(`a link to a changed run of ${lesson} has its author's steps`, async ({ openPage }) => {
    const { page } = await openPage(`${lesson}?step=try`, STILL);
    await page.locator(".value-to-try[aria-pressed=false]").first().click();
    await page.getByRole("button", { name: "Reset" }).waitFor();
    await page.getByText("Step 5 of 5").waitFor();
    const link = await (
      await openShare(page)
    )
      .getByRole("textbox", { name: "Link to this run" })
      .inputValue();
    const reader = (await openPage(new URL(link).hash, STILL)).page;
    await reader.getByRole("button", { name: "Reset" }).waitFor();
    await reader.getByText("Step 5 of 5").waitFor();
  });

browserTest("each Try button starts from the lesson's run", async ({ visit }) => {
  const { page } = await visit("#/lesson/overload/retry-storm?step=try");
  await page.getByTitle("Max attempts: 1").click();
  await page.getByText("Without retries, the backlog drains").waitFor();
  await page.getByTitle(/^Pause duration: 200/).click();
  await page.getByText("The backlog is too small").waitFor();
  expect(await page.getByTitle("Max attempts: 1").getAttribute("aria-pressed")).toBe("false");
});

browserTest("a lesson shows no picture for a time that is not computed yet", async ({ openPage }) => {
  const { page } = await openPage(
    "#/lesson/overload/retry-storm?step=explain&at=3000s&set=run.until%3D3000s",
    STILL,
  );
  await page.getByText(/^Computing the run up to/).waitFor();
  await expect
    .poll(() => page.locator(".lesson-figures").evaluate((one) => getComputedStyle(one).opacity))
    .toBe("0");
});

browserTest("a class link has the answer that was typed just before a reload", async ({ openPage }) => {
  const { page } = await openPage(`${CAP}?set=partitionDuration%3D200ms&step=try`, STILL);
  await page.getByRole("button", { name: "Reset" }).waitFor();
  await chooseLessonOption(page, "Edit lesson");
  await page.getByRole("button", { name: "Use the changed run" }).click();
  await page.waitForURL(/#\/x\//);
  await page.getByLabel("Correct answer number").fill("3");
  await page.getByLabel("Text, in Markdown").fill("## Setup\n\nA.\n\n## Explain\n\nB.");
  await page.reload();
  await page.getByLabel("Correct answer number").waitFor();
  await page.getByRole("button", { name: "Done" }).click();
  await page.getByRole("button", { name: "Lesson options" }).waitFor();
  await openShare(page);
  const student = (await openPage(await copiedHash(page, "Copy link for a class"), STILL)).page;
  await answerQuestion(student, "Both return 2");
  await goToStep(student, "Explain");
  await student
    .getByText(/^Correct/)
    .first()
    .waitFor();
});

/** Makes every later attempt to encode a link hang, so that the URL stays behind the user's edits. */
const stallLinks = (page: Page) =>
  page.evaluate(
    () =>
      void Object.assign(globalThis, {
        CompressionStream: class extends TransformStream {
          constructor() {
            super({ transform: () => new Promise(() => {}) });
          }
        },
      }),
  );

browserTest("a reload keeps a finished lesson that has not reached the URL", async ({ openPage }) => {
  const { page, problems } = await openPage(`${CAP}?step=explain`, STILL);
  await page.waitForURL(/at=/);
  await stallLinks(page);
  await chooseLessonOption(page, "Edit lesson");
  await page.getByLabel("Explanation").fill("Reworded.");
  await page.getByLabel("Text, in Markdown").fill("## Setup\n\nA.\n\n## Explain\n\nMy own words.");
  await page.getByRole("button", { name: "Done" }).click();
  await waitForStep(page, "Explain");
  expect(page.url()).not.toContain("#/x/");
  await page.reload();
  await page.getByText("My own words.").waitFor();
  await page.waitForURL(/#\/x\//);
  const other = (await openPage(new URL(page.url()).hash, STILL)).page;
  await chooseLessonOption(other, "Edit lesson");
  expect(await other.getByLabel("Explanation").inputValue()).toBe("Reworded.");
  expect(problems).toEqual([]);
});

browserTest("a reload keeps an applied YAML edit that has not reached the URL", async ({ openPage }) => {
  const { page } = await openPage("#/run/consensus/lease-read?workspace=edit&editor=yaml", STILL);
  await page.waitForFunction(() => history.state !== null);
  await stallLinks(page);
  await page.locator(".cm-line", { hasText: /^title:/ }).click();
  await page.keyboard.press("End");
  await page.keyboard.type(" on Monday");
  const title = page.getByRole("heading", { level: 1, name: /on Monday$/ });
  await title.waitFor();
  expect(page.url()).not.toContain("#/x/");
  await page.reload();
  await title.waitFor();
});

const QUORUM = "#/lesson/replication/quorum-too-small";

async function editLesson(page: Page): Promise<void> {
  await page.waitForFunction(() => history.state !== null);
  await chooseLessonOption(page, "Edit lesson");
}

/** Changes a field and navigates in the same task, so that no debounce delay can expire in between. */
const fillAndLeave = (page: Page, label: string, value: string, hash: string) =>
  page.getByLabel(label).evaluate(
    (field: HTMLInputElement, [text, to]) => {
      field.select();
      field.focus();
      document.execCommand("insertText", false, text);
      location.hash = to;
    },
    [value, hash] as const,
  );

const ownLessons = (page: Page, list: string) =>
  page.getByRole("combobox", { name: list }).locator("[label='Your lessons'] option");

async function chooseOwnLesson(page: Page, name: string): Promise<void> {
  await page.getByRole("combobox", { name }).selectOption(await ownLessons(page, name).getAttribute("value"));
}

for (const [label, value] of [
  ["Explanation", "Last words."],
  ["Text, in Markdown", "## Setup\n\nLast words."],
] as const)
  browserTest(`leaving the lesson editor saves the last edit of "${label}"`, async ({ openPage }) => {
    const { page, problems } = await openPage(QUORUM, STILL);
    await editLesson(page);
    await fillAndLeave(page, label, value, "#/teach");
    await chooseOwnLesson(page, "Handout");
    await page.getByLabel("With answers").check();
    await page.getByText("Last words.").waitFor();
    // Back returns to the same work, and further edits do not create a second copy.
    await page.evaluate(() => history.go(-2));
    expect(await page.getByLabel(label).inputValue()).toBe(value);
    await fillAndLeave(page, label, `${value} More.`, "#/teach");
    await chooseOwnLesson(page, "Handout");
    await page.getByLabel("With answers").check();
    await page.getByText("Last words. More.").waitFor();
    expect(problems).toEqual([]);
  });

browserTest("the author's course follows a corrected lesson", async ({ openPage }) => {
  const { page } = await openPage(QUORUM, STILL);
  await editLesson(page);
  await fillAndLeave(page, "Correct answer number", "1", "#/course");
  await chooseOwnLesson(page, "Add a lesson");
  await page.getByRole("link", { name: "Handout" }).click();
  await page.getByLabel("With answers").check();
  const key = page.locator(".sheet-choices .right");
  expect(await key.innerText()).toBe("About one in nine");
  const handout = new URL(page.url()).hash;
  await navigate(page, "#/teach");
  await chooseOwnLesson(page, "Write");
  await page.waitForFunction(() => history.state !== null);
  await fillAndLeave(page, "Correct answer number", "4", handout);
  await page.getByLabel("With answers").check();
  expect(await key.innerText()).toBe("Almost all");
  await navigate(page, "#/course");
  const student = (await openPage(await copiedHash(page, "Copy link"), STILL)).page;
  await student.getByRole("link", { name: /^Start with lesson 1/ }).click();
  await answerQuestion(student, "Almost all");
  await goToStep(student, "Explain");
  await student
    .getByText(/^Correct/)
    .first()
    .waitFor();
});

browserTest("changing a lesson's heading renames the lesson", async ({ openPage }) => {
  const { page } = await openPage(QUORUM, STILL);
  await editLesson(page);
  await page.getByLabel("Text, in Markdown").fill("# Monday\n\n## Setup\n\nA.");
  await page.getByRole("heading", { level: 1, name: "Monday" }).waitFor();
  await fillAndLeave(page, "Text, in Markdown", "# Week 3: quorums\n\n## Setup\n\nA.", "#/teach");
  expect(await ownLessons(page, "Handout").textContent()).toMatch(/^Week 3: quorums \(/);
});

for (const [lesson, label, result] of [
  ["hedged-requests", "Hedge after 50 ms", /^Result: p99 latency \d/],
  ["utilization-and-latency", "5 runs per point", /^Result: Mean latency \d/],
] as const)
  browserTest(`the handout of ${lesson} has the lesson's key figure and result`, async ({ openPage }) => {
    const { page, problems } = await openPage(`#/handout/overload/${lesson}`, STILL);
    const figure = page.locator(".sheet .plot");
    await figure.waitFor();
    expect(await figure.textContent()).not.toContain(label);
    await page.getByLabel("With answers").check();
    await figure.filter({ hasText: label, hasNotText: "Simulating" }).waitFor();
    await page.locator(".sheet p", { hasText: result }).waitFor();
    expect(problems).toEqual([]);
  });

browserTest("a handout without answers shows no fault after its question", async ({ openPage }) => {
  const { page } = await openPage("#/handout/replication/quorum-overlap", STILL);
  const figure = page.locator(".sheet .plot", { hasText: "n3 isolated" });
  expect(await figure.textContent()).not.toContain("n1 crashed");
  await page.getByLabel("With answers").check();
  await figure.filter({ hasText: "n1 crashed" }).waitFor();
});

browserTest("a lesson's new run does not get the name of another variant", async ({ openPage }) => {
  const set = encodeURIComponent("hedging={ delay: 50ms }");
  const { page } = await openPage(`#/lesson/overload/hedged-requests?set=${set}&step=try`, STILL);
  const figure = page.locator(".key-figure");
  await figure.filter({ hasText: "No hedging" }).waitFor();
  await chooseLessonOption(page, "Edit lesson");
  await page.getByRole("button", { name: "Use the changed run" }).click();
  await page.getByText("Correct answer: Less than 5% more").waitFor();
  await figure.filter({ hasText: "p99", hasNotText: "No hedging" }).waitFor();
});

browserTest("a handout has no empty chart before a question at time 0", async ({ openPage }) => {
  const { page } = await openPage("#/handout/replication/quorum-too-small", STILL);
  await page.locator(".sheet-choices").waitFor();
  expect(await page.locator(".sheet .plot").count()).toBe(0);
  await page.getByLabel("With answers").check();
  await page.locator(".sheet .plot").waitFor();
});

browserTest(
  "a phone shows the outcomes of both runs of a pair above the playback bar",
  async ({ openPage }) => {
    const { page } = await openPage(`${CAP}?step=explain`, {
      ...STILL,
      viewport: { width: 390, height: 800 },
    });
    const last = page.locator(".pair-side > .pair-outcome").last();
    await last.locator(".verdict").waitFor();
    const [row, bar] = [(await last.boundingBox())!, (await page.locator(".playback").boundingBox())!];
    expect(row.y + row.height).toBeLessThanOrEqual(bar.y);
  },
);

browserTest("a Try button clears the narration of the previous run", async ({ openPage }) => {
  const { page } = await openPage(`${CAP}?step=try&at=1.5s`, STILL);
  await page.waitForFunction(() => history.state !== null);
  await page.getByRole("button", { name: "Play", exact: true }).click();
  const line = await page.getByRole("log", { name: "Story of the run" }).locator("p").first().elementHandle();
  await page.locator(".value-to-try[aria-pressed=false]").first().click();
  await page.getByRole("button", { name: "Reset" }).waitFor();
  expect(await line.evaluate((one) => one.isConnected)).toBe(false);
});
