import type { Page } from "playwright-core";
import { expect } from "vitest";
import { axeFindings, browserTest, screenshot } from "./browser.ts";
import { answerQuestion, chooseLessonOption, goToStep, lessonColumn, waitForStep } from "./lesson-steps.ts";
import { scenarioUrl } from "./scenario-url.ts";
import { countControlsAtRest, openShare, openTab, scrubTo, until, waitForRun } from "./run-page-steps.ts";

const STILL = { reducedMotion: "reduce" } as const;
const FIRST = "#/lesson/replication/what-is-a-replica";
const CAP = "#/lesson/pairs/cap";

const hashOf = (page: Page): string => new URL(page.url()).hash;
const playedTime = (page: Page): Promise<string> => page.locator(".playback-time b").innerText();

browserTest(
  "the home page asks its question, keeps its URL, and offers to continue",
  async ({ openPage }) => {
    const { page, problems } = await openPage("#/", STILL);
    await until("two lead", async () => (await page.locator(".node-disc").count()) === 2);
    await page.locator(".wall").first().waitFor();
    expect(await page.getByRole("navigation", { name: "Entrances" }).getByRole("link").count()).toBe(4);
    expect(await page.getByText("never commits").count()).toBe(0);
    expect(await axeFindings(page)).toEqual([]);
    await screenshot(page, "home");
    await page.getByRole("button", { name: "It is discarded, unacknowledged" }).click();
    await page.getByText(/^Correct/).waitFor();
    await page.getByText("never commits").waitFor();
    await scrubTo(page, 0.8);
    await page.locator(".node", { hasText: "n5" }).click();
    await page.getByRole("menuitem", { name: "Crash", exact: true }).click();
    await page.locator(".replica.down").waitFor();
    expect(hashOf(page)).toBe("#/");
    await page.getByRole("link", { name: "Start with the basics" }).click();
    await lessonColumn(page).getByText("Lesson 1 of 11").waitFor();
    await page.getByRole("link", { name: "Lightcone" }).click();
    await page.getByRole("link", { name: "Continue: What is a replica?" }).waitFor();
    expect(problems).toEqual([]);
  },
);

browserTest(
  "a lesson hides its result until the prediction, and a reload restores the step",
  async ({ openPage }) => {
    const { page, problems } = await openPage(FIRST, STILL);
    await page.getByRole("button", { name: "Share" }).waitFor();
    expect(await countControlsAtRest(page)).toBeLessThanOrEqual(20);
    await page.getByRole("slider", { name: "Time in the run" }).press("End");
    await until("the run stops at the question", async () => (await playedTime(page)) === "1.300 s");
    await goToStep(page, "Predict");
    await page.getByRole("radio", { name: "2, the latest value" }).check();
    await page.getByRole("button", { name: "Next: Watch" }).click();
    // The reason is required.
    await waitForStep(page, "Predict");
    expect(await page.locator(".run-result").count()).toBe(0);
    expect(await axeFindings(page)).toEqual([]);
    await answerQuestion(page, "2, the latest value");
    await page.keyboard.press("PageDown");
    await until("the URL has the step", async () => hashOf(page).includes("step=explain"));
    await page.reload();
    await waitForStep(page, "Explain");
    await page.getByText("Correct: 2, the latest value").waitFor();
    // The prediction is not part of the link, but the question is not asked again.
    for (const step of ["Watch", "Predict"]) {
      await page.getByRole("button", { name: "Back", exact: true }).click();
      await waitForStep(page, step);
    }
    await page.getByRole("radio", { name: "2, the latest value", checked: true, disabled: true }).waitFor();
    expect(await page.getByRole("button", { name: "Skip the question" }).count()).toBe(0);
    await goToStep(page, "Try");
    await lessonColumn(page)
      .getByRole("button", { name: /^2\ss$/ })
      .click();
    await page.getByText("c2 reads the stale value 1").waitFor();
    await page.locator(".run-result", { hasText: "Not linearizable" }).waitFor();
    expect(await axeFindings(page)).toEqual([]);
    await page.getByRole("link", { name: "Next lesson" }).click();
    await page.getByRole("heading", { name: "Only one copy" }).waitFor();
    expect(problems).toEqual([]);
  },
);

browserTest("a step that the user chooses while a link is being restored stays", async ({ openPage }) => {
  const { page } = await openPage("#/docs", STILL);
  let release = (): void => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  await page.route("**/position-*.js", async (route) => {
    const response = await route.fetch();
    if ((await response.text()).includes("that was shared")) await released;
    await route.fulfill({ response });
  });
  const url = page.url().replace(/#.*/, `${FIRST}?at=2.5s&step=explain`);
  await page.goto("about:blank");
  await page.goto(url);
  await page.locator(".node-name", { hasText: "n1" }).waitFor();
  await page.getByRole("button", { name: "Back", exact: true }).click();
  await waitForStep(page, "Watch");
  release();
  await until("the URL has the step", async () => hashOf(page).includes("step=watch"));
  // Closing the page disposes of the response that the route handler may still be reading.
  await page.unrouteAll({ behavior: "wait" });
});

browserTest(
  "a class link to the CAP pair is short and keeps both stores and the question",
  async ({ openPage }) => {
    const { page: teacher } = await openPage(`${CAP}?step=explain`, STILL);
    await teacher.getByText("Not linearizable: 2 stale reads").waitFor();
    const copy = (await openShare(teacher)).getByRole("button", { name: "Copy link for a class" });
    await until(
      "there is a link",
      async () => (await copy.getAttribute("title"))?.endsWith(`${CAP}?hide=changes`) === true,
    );

    const { page, problems } = await openPage(`${CAP}?hide=changes`, STILL);
    const cp = page.getByRole("region", { name: "CP: Raft" });
    const ap = page.getByRole("region", { name: "AP: quorum, R = W = 1" });
    await ap.locator(".node-name", { hasText: "n3" }).waitFor();
    expect(await page.getByText("operations succeeded").count()).toBe(0);
    await answerQuestion(page, "Both return 2");
    await page.getByText("Incorrect: Both return 2").waitFor();
    await cp.getByText("4 of 6 operations succeeded").waitFor();
    await ap.getByText("6 of 6 operations succeeded").waitFor();
    expect(await axeFindings(page)).toEqual([]);
    expect(problems).toEqual([]);
  },
);

const SHORT_PARTITION = `${CAP}?set=partitionDuration%3D200ms`;

browserTest("a changed lesson names the change, and offers its original run", async ({ openPage }) => {
  const { page, problems } = await openPage(`${SHORT_PARTITION}&hide=changes`, STILL);
  const notice = lessonColumn(page).getByRole("note");
  await notice.getByText("“partition duration” to 200ms").waitFor();
  await goToStep(page, "Explain");
  expect(await axeFindings(page)).toEqual([]);
  await screenshot(page, "changed-lesson");
  await notice.getByRole("button", { name: "Show the original run" }).click();
  await notice.waitFor({ state: "detached" });
  await lessonColumn(page).getByText("Step 4 of 4: Explain").waitFor();
  expect(hashOf(page)).toContain("hide=changes");
  expect(problems).toEqual([]);
});

for (const [lesson, value, result] of [
  [CAP, /^200\sms$/, "CP: not available"],
  [FIRST, /^2\ss$/, "Linearizable"],
] as const)
  browserTest(`after Try, ${lesson} and its class link return to the original run`, async ({ openPage }) => {
    const { page, problems } = await openPage(`${lesson}?step=try`, STILL);
    const original = page.locator(".run-result", { hasText: new RegExp(result) });
    await original.waitFor();
    await lessonColumn(page).getByRole("button", { name: value }).click();
    await page.getByRole("button", { name: "Reset" }).waitFor();
    const dialog = await openShare(page);
    const copy = dialog.getByRole("button", { name: "Copy link for a class" });
    const isOriginal = async () =>
      (await copy.getAttribute("title"))?.endsWith(`${lesson}?hide=changes`) === true;
    await until("the link has no change", isOriginal);
    await dialog.getByRole("checkbox", { name: "Use my changed run" }).check();
    await dialog.getByText("will not be graded").waitFor();
    await until("the link has the change", async () => !(await isOriginal()));
    await page.keyboard.press("Escape");
    await page.getByRole("button", { name: "Back", exact: true }).click();
    await page.getByRole("button", { name: "Show the original run" }).click();
    await original.waitFor();
    await waitForStep(page, "Explain");
    expect(await lessonColumn(page).getByRole("note").count()).toBe(0);
    expect(problems).toEqual([]);
  });

for (const [choice, tried, result] of [
  ["Show the original run", /^200\sms$/, /CP: not available · AP: not consistent/],
  ["Use the changed run", undefined, /Both: available and consistent in this run/],
] as const)
  browserTest(`after Try and "${choice}", the class link and handout have that run`, async ({ openPage }) => {
    const { page, problems } = await openPage(`${SHORT_PARTITION}&step=try`, STILL);
    await page.getByRole("button", { name: "Reset" }).waitFor();
    await chooseLessonOption(page, "Edit lesson");
    await page.getByRole("button", { name: choice }).click();
    await page.getByLabel("Explanation").fill("Reworded.");
    await page.getByRole("button", { name: "Done" }).click();
    await waitForStep(page, "Try");
    await page.locator(".run-result", { hasText: result }).waitFor();
    if (tried !== undefined) {
      await lessonColumn(page).getByRole("button", { name: tried }).click();
      await page.locator(".run-result", { hasText: /Both: available/ }).waitFor();
    }
    const copy = (await openShare(page)).getByRole("button", { name: "Copy link for a class" });
    await until("there is a link", async () => (await copy.getAttribute("title"))?.includes("#/x/") === true);
    const link = new URL((await copy.getAttribute("title"))!).hash;
    await page.keyboard.press("Escape");
    await chooseLessonOption(page, "Handout");
    await page.getByRole("checkbox", { name: "With answers" }).check();
    await page.getByText("Reworded.").waitFor();
    await until(
      "the handout has the run's stale reads",
      async () => (await page.locator(".history-bar.violation").count()) === (tried ? 2 : 0),
    );

    const { page: student } = await openPage(link, STILL);
    await answerQuestion(student, "Both return 2");
    await goToStep(student, "Explain");
    await student.getByText("Reworded.").waitFor();
    await student.locator(".run-result", { hasText: result }).waitFor();
    expect(problems).toEqual([]);
  });

browserTest("a reload keeps a prediction that is not submitted", async ({ openPage }) => {
  const { page } = await openPage(`${FIRST}?step=predict`, STILL);
  await page.getByRole("radio", { name: "2, the latest value" }).check();
  await page.getByRole("textbox", { name: "Because" }).fill("It was copied");
  await page.reload();
  await page.getByRole("radio", { name: "2, the latest value", checked: true, disabled: false }).waitFor();
  expect(await page.getByRole("textbox", { name: "Because" }).inputValue()).toBe("It was copied");
});

browserTest("two files with the same name have separate question drafts", async ({ openPage }) => {
  const { page } = await openPage("#/answers", STILL);
  const question = page.getByRole("textbox", { name: "Question" });
  for (const [title, expected] of [
    ["One", "Why?"],
    ["Two", "Why?"],
    ["One", ""],
  ] as const) {
    const text = `lightcone: 2\ntitle: ${title}\ncluster: { nodes: 1, program: single-node }\nrun: { until: 1s }\npredict: { question: Why?, choices: [a, b], answer: 1 }`;
    await page.evaluate((hash) => void (location.hash = hash), await scenarioUrl("scenario.yaml", text));
    await page.getByRole("heading", { level: 1, name: title }).waitFor();
    await openTab(page, "Lesson");
    await chooseLessonOption(page, "Edit lesson");
    expect(await question.inputValue()).toBe(expected);
    // Without its question, the draft cannot be saved to the scenario.
    await question.fill("");
  }
});

browserTest(
  "Teach offers pairs first, and a class link without the lesson shows both runs",
  async ({ openPage }) => {
    const { page: teacher } = await openPage("#/teach", STILL);
    const chooser = teacher.getByRole("combobox", { name: /^Class link/ });
    expect(await chooser.locator("optgroup option").first().textContent()).toContain("CAP");
    await chooser.selectOption("pairs/cap");
    await teacher.getByRole("checkbox", { name: /read the lesson/ }).uncheck();
    const copy = teacher.getByRole("dialog").locator(".primary");
    const hide = "hide=changes+lesson+branches";
    await until(
      "the class link leads",
      async () => (await copy.getAttribute("title"))?.endsWith(hide) === true,
    );
    await screenshot(teacher, "class-link");

    const { page, problems } = await openPage(`${CAP}?set=partitionDuration%3D2400ms&${hide}`, STILL);
    for (const hasText of ["CP: Raft", "AP: quorum"])
      await page.locator(".compare-stage", { hasText }).locator(".node-name", { hasText: "n3" }).waitFor();
    await page.locator(".compare-table").first().waitFor();
    expect(await page.locator("body").innerText()).not.toMatch(/\bmain\b|outcome\(c2/);
    await screenshot(page, "pair-without-lesson");
    await page.getByRole("button", { name: "End the comparison" }).click();
    await page.getByText("its condition is not met").waitFor();
    expect(await page.locator("body").innerText()).not.toMatch(/\bmain\b|outcome\(c2/);
    expect(problems).toEqual([]);
  },
);

browserTest("a class link that hides verdicts hides them for both runs of a pair", async ({ openPage }) => {
  const text = async (hide: string): Promise<string> => {
    const { page } = await openPage(`${CAP}?hide=changes+lesson+${hide}`, STILL);
    await page.locator(".compare-stage .node-name", { hasText: "n3" }).nth(1).waitFor();
    await waitForRun(page);
    if (hide !== "details") await page.getByText("Not linearizable").first().waitFor();
    return page.locator(".comparing").innerText();
  };
  expect(await text("branches")).toMatch(/Go to the first divergence/);
  expect(await text("details")).not.toMatch(/linearizable|divergence/i);
});

browserTest("a class link offers the Run tab only after the question", async ({ openPage }) => {
  const { page } = await openPage(`${CAP}?hide=changes`, STILL);
  await waitForStep(page, "Setup");
  const tab = page.locator(".workspace-bar").getByText("Run", { exact: true });
  expect(await tab.count()).toBe(0);
  await answerQuestion(page, "Both return 2");
  await tab.waitFor();
});

browserTest("on a phone, a step starts at the top of its picture", async ({ openPage }) => {
  const { page } = await openPage(CAP, { ...STILL, viewport: { width: 390, height: 800 } });
  await answerQuestion(page, "Both return 2");
  await page.getByText("Incorrect: Both return 2").scrollIntoViewIfNeeded();
  const heading = page.getByRole("heading", { name: "CP: Raft" });
  const top = (await page.locator(".lesson-tab").boundingBox())!.y;
  expect((await heading.boundingBox())!.y).toBeLessThan(top);
  await goToStep(page, "Explain");
  await until("the heading is in view", async () => (await heading.boundingBox())!.y >= top);
});

browserTest("a teacher projects the CAP pair with text of 20 px", async ({ openPage }) => {
  const { page, problems } = await openPage("#/teach", STILL);
  await page.getByRole("combobox", { name: /^Present/ }).selectOption("pairs/cap");
  await page.getByRole("button", { name: "Share" }).waitFor();
  for (const step of ["Predict", "Watch"]) {
    await page.keyboard.press("PageDown");
    await waitForStep(page, step);
  }
  await page.getByText("2 stale reads").waitFor();
  await page.getByText("Reads x = 1").waitFor();
  const smallest = (): Promise<number> =>
    page
      .locator(".lesson-picture text")
      .evaluateAll((texts: SVGTextElement[]) =>
        Math.min(
          ...texts.map((text) => Number.parseFloat(getComputedStyle(text).fontSize) * text.getScreenCTM()!.a),
        ),
      );
  for (const hasText of [/timeout$/, /stale( 1)?$/])
    await until(
      "both of c2's reads have a label",
      async () => (await page.locator(".history-bar text", { hasText }).count()) === 2,
    );
  await until("no text is smaller than 20 px", async () => (await smallest()) > 19.9);
  expect(await axeFindings(page)).toEqual([]);
  expect(problems).toEqual([]);
});

browserTest("Explain shows the key moment, and the history of the whole run", async ({ visit }) => {
  const { page } = await visit("#/lesson/consensus/leader-partition?step=explain");
  await page.locator(".key-figure text", { hasText: "read 11" }).waitFor();
  await page.locator(".wall").waitFor();
  expect(await playedTime(page)).toBe("5.500 s");
});

browserTest("a pair shows both histories on a phone", async ({ visit }) => {
  const { page } = await visit(`${CAP}?step=explain`, { viewport: { width: 390, height: 844 } });
  for (const hasText of ["read: timeout", "read 1: stale"])
    await page.locator(".pair-key-figure text", { hasText }).first().waitFor();
});

browserTest("a setting that fixes the expected violation is reported as a result", async ({ visit }) => {
  const { page } = await visit("#/lesson/replication/split-brain?step=try&set=fencing=true");
  const result = page.locator(".run-result");
  await result.getByText(/^Linearizable/).waitFor();
  expect(await result.innerText()).not.toMatch(/expected|claim/i);
});

browserTest(
  "a scenario without a lesson opens in the Run tab, with its summary and verdict",
  async ({ visit }) => {
    const { page } = await visit("#/lesson/known-bad/ack-before-sync?step=explain");
    await page
      .locator(".run-result")
      .getByText(/^Not linearizable/)
      .waitFor();
    await page
      .getByRole("complementary", { name: "Inspector" })
      .getByText("All nodes lose power, and an")
      .waitFor();
    expect(await lessonColumn(page).count()).toBe(0);
  },
);

browserTest("a control of a pair changes both runs", async ({ openPage }) => {
  const { page, problems } = await openPage(`${CAP}?step=try`, STILL);
  await page.getByText("Not linearizable: 2 stale reads").waitFor();
  await lessonColumn(page)
    .getByRole("button", { name: /^200\sms$/ })
    .click();
  await until(
    "both are linearizable",
    async () => (await page.locator(".pair-outcome .verdict-valid").count()) === 4,
  );
  await until("the URL has the setting", async () => hashOf(page).startsWith(`${CAP}?set=partitionDuration`));
  await page.getByText("Both: available and consistent in this run").waitFor();
  expect(problems).toEqual([]);
});

browserTest(
  "an own question is kept like the text, and has a handout without its answer",
  async ({ openPage }) => {
    const { page, problems } = await openPage(FIRST, STILL);
    await page.getByRole("button", { name: "Share" }).waitFor();
    await chooseLessonOption(page, "Edit lesson");
    expect(await page.getByLabel("Asked at").inputValue()).toBe("1.3s");
    await page
      .getByLabel("Text, in Markdown")
      .fill("# It survives\n\n## Setup\n\nThree copies.\n\n## Explain\n\nThe secret.");
    await page.getByRole("textbox", { name: "Question" }).fill("Is x lost?");
    await page.getByRole("button", { name: "Done" }).click();
    await chooseLessonOption(page, "Handout");
    await page.getByText("Is x lost?").waitFor();
    await page.getByText("Three copies.").waitFor();
    expect(await page.locator("main").innerText()).not.toMatch(/survives|secret|replica\?/);
    await page.getByRole("checkbox", { name: "With answers" }).check();
    await page.getByText("The secret.").waitFor();
    expect(problems).toEqual([]);
  },
);

browserTest("the first course ends with a quiz", async ({ openPage }) => {
  const { page, problems } = await openPage("#/lesson/consistency/or-set?step=try&course=start-here", STILL);
  await page.getByRole("link", { name: "Take the quiz" }).click();
  for (const name of ["Lose it", "A faster failover", "The side with four"])
    await page.getByRole("radio", { name }).check();
  await page.getByRole("group", { name: /^4\./ }).getByRole("radio", { name: "Linearizability" }).check();
  for (const name of ["Causal consistency", "An OR-set"]) await page.getByRole("radio", { name }).check();
  await page.reload();
  await page.getByRole("button", { name: "Check answers" }).click();
  await page.getByText("5 of 6 correct").waitFor();
  await page.reload();
  await page.getByText("5 of 6 correct").waitFor();
  expect(await axeFindings(page)).toEqual([]);
  expect(problems).toEqual([]);
});

browserTest("a lesson compares its variants, and states its own result", async ({ openPage }) => {
  const { page, problems } = await openPage("#/lesson/overload/hedged-requests?step=try", STILL);
  const chart = page.getByRole("slider", { name: "p99 latency over time" });
  const showsBoth = async () =>
    /No hedging 50\d ms, Hedge after 50 ms \d\d(\.\d)? ms/.test(
      (await chart.getAttribute("aria-valuetext"))!,
    );
  await until("both runs are drawn", showsBoth);
  await page.getByText(/^p99 latency 50\d ms/).waitFor();
  await page.getByRole("button", { name: "Hedge after 50 ms", exact: true }).click();
  await page.getByText(/^p99 latency \d\d(\.\d)? ms/).waitFor();
  await until("the baseline is still drawn", showsBoth);
  expect(await chart.getAttribute("aria-valuetext")).not.toContain("This run");
  expect(problems).toEqual([]);
});

browserTest("a link to a claim runs its settings and states its outcome", async ({ openPage }) => {
  const { page, problems } = await openPage("#/lesson/messages/retry-reordering?step=try", STILL);
  const chart = page.getByRole("slider", { name: "Overtaken payments, by time of arrival over time" });
  const shows = (count: number) => async () =>
    (await chart.getAttribute("aria-valuetext"))!.includes(`Overtaken ${count} `);
  await until("four payments are reordered", shows(4));
  const outcome = page.getByRole("region", { name: "Things to try" });
  expect(await outcome.locator("button, input, select").count()).toBe(0);
  await page.getByRole("button", { name: "Requeue in place" }).click();
  await outcome.getByText("original position, no payment is reordered").waitFor();
  await until("none is reordered", shows(0));
  // The axis still ends at the original run's count.
  await page.locator(".key-figure svg").getByText("2", { exact: true }).waitFor();
  await page.getByRole("button", { name: "Order by key" }).click();
  await outcome.getByText("one message at a time per account").waitFor();
  expect(await page.getByRole("button", { name: "Requeue in place", pressed: false }).count()).toBe(1);
  await page.getByRole("button", { name: "Reset" }).click();
  await until("the original run is back", shows(4));
  expect(await axeFindings(lessonColumn(page))).toEqual([]);
  expect(problems).toEqual([]);
});

browserTest("the Share dialog closes when another lesson opens", async ({ openPage }) => {
  const { page } = await openPage(FIRST, STILL);
  await waitForRun(page);
  const dialog = await openShare(page);
  await dialog.waitFor();
  await page.evaluate((hash) => void (location.hash = hash), CAP);
  await page.getByRole("region", { name: "CP: Raft" }).waitFor();
  expect(await dialog.count()).toBe(0);
});

browserTest("a reload reopens the lesson editor", async ({ openPage }) => {
  const { page } = await openPage(FIRST, STILL);
  await waitForRun(page);
  await chooseLessonOption(page, "Edit lesson");
  await page.waitForFunction(() => (history.state as { isEditing?: boolean } | null)?.isEditing === true);
  await page.reload();
  await page.getByRole("button", { name: "Done" }).click();
  await waitForStep(page, "Setup");
  await page.waitForFunction(() => (history.state as { isEditing?: boolean }).isEditing !== true);
});

browserTest("the lesson editor keeps typed work across an immediate reload", async ({ openPage }) => {
  const { page } = await openPage(`${SHORT_PARTITION}&step=try`, STILL);
  await page.getByRole("button", { name: "Reset" }).waitFor();
  await chooseLessonOption(page, "Edit lesson");
  await page.getByRole("button", { name: "Use the changed run" }).click();
  await page.waitForURL(/#\/x\//);
  await page.getByLabel("Explanation").fill("Reworded.");
  const text = page.getByLabel("Text, in Markdown");
  await page.getByLabel("Correct answer number").fill("3");
  await text.fill("## Setup\n\nTyped.");
  await page.reload();
  await until("the text is restored", async () => (await text.inputValue()) === "## Setup\n\nTyped.");
  expect(await page.getByLabel("Explanation").inputValue()).toBe("Reworded.");
  expect(await page.getByLabel("Correct answer number").inputValue()).toBe("3");
  await text.fill("More.");
  await page.getByRole("link", { name: "Teach", exact: true }).click();
  await text.waitFor({ state: "detached" });
  await page.goBack();
  await until("the text survives navigation", async () => (await text.inputValue()) === "More.");
});
