import { readFileSync } from "node:fs";
import type { Page } from "playwright-core";
import { expect } from "vitest";
import { ENGINE } from "../../src/scenario/index.ts";
import type { SavedRun } from "../../src/session/index.ts";
import { DEFAULT_SAVED_VIEW } from "../../src/ui/run/link/link-state.ts";
import { linkHash } from "../../src/ui/run/link/write-link.ts";
import { axeFindings, browserTest } from "./browser.ts";
import { answerQuestion, chooseLessonOption, goToStep } from "./lesson-steps.ts";
import { scenarioUrl } from "./scenario-url.ts";
import {
  selectFromMenu,
  waitForFingerprint,
  waitForRun,
  openShare,
  predict,
  scrubTo,
  until,
  openTab,
  openYaml,
  openInspector,
} from "./run-page-steps.ts";

const QUESTION = "#/lesson/replication/what-is-a-replica?class=7b&hide=changes+details";

browserTest(
  "a class sees only what the teacher allowed, and its answers are collected without a server",
  async ({ visit }) => {
    const { page, problems } = await visit(QUESTION);
    await waitForRun(page);
    await page.getByText("Prepared for a class").waitFor();
    expect(await page.getByRole("complementary", { name: "Inspector" }).isVisible()).toBe(false);
    expect(await page.getByRole("button", { name: "Inject" }).isVisible()).toBe(false);
    await answerQuestion(page, "1, the old value", "n1 is fast");
    await page.getByRole("button", { name: "Show all" }).click();
    await openTab(page, "Run");
    await page.getByRole("complementary", { name: "Inspector" }).waitFor();

    await page.evaluate(() => (location.hash = "#/answers"));
    await page.getByText("Because n1 is fast").waitFor();
    await page.getByText("(class 7b)").waitFor();
    expect(await page.getByRole("textbox", { name: "Class" }).count()).toBe(0);
    await page.getByRole("textbox", { name: "Your name" }).fill("Kim");
    await page.getByRole("img", { name: /submits your answers/ }).waitFor();
    const text = (await page.getByRole("button", { name: "Copy as text" }).getAttribute("title"))!;
    expect(await axeFindings(page)).toEqual([]);

    await page.evaluate(() => (location.hash = "#/class"));
    await page.getByRole("textbox").fill(`Kim: ${text} and LCA1-half`);
    await page.getByRole("button", { name: "Count answers" }).click();
    await page.getByText("Imported the answers of 1 student.").waitFor();
    await page.getByText("cannot be read", { exact: false }).waitFor();
    await page.getByText("n1 is fast").waitFor();
    expect(await axeFindings(page)).toEqual([]);
    expect(problems).toEqual([]);
  },
);

const BACKLOG = `lightcone: 2
title: Backlog
services: { db: { serviceTime: 10ms } }
clients: { users: { calls: db, rate: 80/s } }
run: { until: 2s }
params: { rate: { path: clients.users.rate, choices: [80/s, 150/s], label: load } }
predict: { question: "Is the queue stable?", choices: [Stable, Unstable], answer: 1, explanation: "The load is below capacity." }`;

browserTest("a prediction is not graded or stored after a parameter change", async ({ visit }) => {
  const { page, problems } = await visit(await scenarioUrl("backlog.yaml", BACKLOG));
  await waitForRun(page);
  await openInspector(page, "Settings");
  await page.getByRole("radio", { name: "150/s" }).click();
  await page.getByRole("radio", { name: "150/s", checked: true }).waitFor();
  await openTab(page, "Lesson");
  await answerQuestion(page, "Unstable");
  await goToStep(page, "Explain");
  const answer = page.getByRole("region", { name: "Your prediction" });
  await answer.getByText("Not graded").waitFor();
  expect(await answer.textContent()).not.toMatch(/orrect|below capacity/);
  await chooseLessonOption(page, "Your answers");
  await page.getByRole("heading", { name: "Your answers" }).waitFor();
  expect(await page.getByText("Is the queue stable?").count()).toBe(0);
  expect(problems).toEqual([]);
});

for (const [kind, address, value] of [
  ["a teacher's scenario", () => scenarioUrl("backlog.yaml", BACKLOG), "150/s"],
  ["a gallery lesson", () => Promise.resolve("#/run/overload/retry-storm?at=1s"), "1"],
] as const)
  browserTest(
    `a class link asks but does not grade the question of ${kind} after a change`,
    async ({ openPage, visit }) => {
      const { page } = await visit(await address());
      await waitForRun(page);
      await openInspector(page, "Settings");
      await page.getByRole("radio", { name: value, exact: true }).dispatchEvent("click");
      await page
        .getByRole("radio", { name: value, exact: true, checked: true })
        .waitFor({ state: "attached" });
      const dialog = await openShare(page);
      await dialog.getByRole("checkbox", { name: "Use my changed run" }).check();
      await dialog.getByText("Answers will not be graded").waitFor();
      // Nothing is hidden, but the link is still a class link.
      await dialog.getByRole("checkbox", { name: "change the run" }).check();
      const copy = dialog.getByRole("button", { name: "Copy link for a class" });
      await until(
        "there is a link",
        async () => (await copy.getAttribute("title"))?.includes("#/x/") === true,
      );

      const link = new URL((await copy.getAttribute("title"))!).hash;
      const { page: student, problems } = await openPage(link, { reducedMotion: "reduce" });
      await waitForFingerprint(student);
      expect(await student.locator(".run-result").count()).toBe(0);
      await answerQuestion(student, /^(Stable|Within a second)$/);
      await student.getByText("Not graded").waitFor();
      await student.evaluate(() => (location.hash = "#/answers"));
      await student.getByRole("heading", { name: "Your answers" }).waitFor();
      expect(await student.getByRole("button", { name: "Copy as text" }).count()).toBe(0);
      expect(problems).toEqual([]);
    },
  );

browserTest("a teacher selects what a class may do and gets a link", async ({ visit }) => {
  const { page, problems } = await visit("#/lesson/replication/single-point-of-failure?course=start-here");
  await waitForRun(page);
  const dialog = await openShare(page);
  await dialog.getByRole("checkbox", { name: "inspect nodes and verdicts" }).uncheck();
  await dialog.getByRole("textbox", { name: "Class code" }).fill("7b");
  const copy = dialog.getByRole("button", { name: "Copy link for a class" });
  const address =
    "#/lesson/replication/single-point-of-failure?course=start-here&hide=changes+details&class=7b";
  await until("the link has it all", async () => (await copy.getAttribute("title"))!.endsWith(address));
  expect(problems).toEqual([]);
});

browserTest(
  "renders a lesson as a handout, and histories as an exam with an answer key",
  async ({ visit }) => {
    const name = "replication/what-is-a-replica";
    const { page, problems } = await visit(`#/handout/${name}`);
    await page.getByText("1, the old value").waitFor();
    const summary = /^summary: "?(.{40})/m.exec(readFileSync(`scenarios/${name}.yaml`, "utf8"))![1]!;
    const headline = /^## Explain.*?: (.+)/m.exec(readFileSync(`scenarios/${name}.md`, "utf8"))![1]!;
    for (const answer of [summary, headline]) expect(await page.getByText(answer).count()).toBe(0);
    await page.getByRole("checkbox", { name: "With answers" }).check();
    for (const answer of [summary, headline]) await page.getByText(answer).first().waitFor();
    await page.locator(".sheet .plot svg text").first().waitFor();
    await selectFromMenu(page, "Dark theme");
    const themes = await page.evaluate(() =>
      ["beforeprint", "afterprint"].map((event) => {
        dispatchEvent(new Event(event));
        return document.documentElement.dataset["theme"];
      }),
    );
    expect(themes).toEqual(["light", "dark"]);
    expect(await axeFindings(page)).toEqual([]);

    await page.evaluate(() => (location.hash = "#/exam"));
    const print = page.getByRole("button", { name: "Print" });
    await until("it can be printed", () => print.isEnabled());
    expect(await page.getByRole("listitem").filter({ hasText: "Each lane is a process" }).count()).toBe(4);
    await page.getByRole("checkbox", { name: "With answer key" }).check();
    await page.getByText("violates").first().waitFor();
    expect(await axeFindings(page)).toEqual([]);
    expect(problems).toEqual([]);
  },
);

browserTest(
  "a teacher writes a custom lesson next to the run, and the link includes it",
  async ({ openPage, visit }) => {
    const { page, problems } = await visit("#/lesson/consensus/first-election");
    await waitForRun(page);
    const lesson = page.getByRole("complementary", { name: "Lesson" });
    await chooseLessonOption(page, "Edit lesson");
    await lesson.getByLabel("Text, in Markdown").fill("# My lesson\n\nWatch the *timers*.");
    await lesson.getByRole("textbox", { name: "Question" }).fill("Who leads?");
    await lesson.getByLabel("Answers, one per line").fill("n1\nn2\nno node");
    await lesson.getByLabel("Correct answer number").fill("3");
    await lesson.getByLabel("Asked at").fill("soon");
    await lesson.getByRole("alert").waitFor();
    await lesson.getByLabel("Asked at").fill("0s");
    await lesson.getByLabel("Explanation").fill("Look again.");
    await lesson.getByRole("alert").waitFor({ state: "detached" });
    expect(await axeFindings(page)).toEqual([]);
    await lesson.getByRole("button", { name: "Done" }).click();
    await lesson.getByRole("heading", { name: "My lesson" }).waitFor();

    const dialog = await openShare(page);
    const link = await dialog.getByRole("textbox", { name: "Link to this run" }).inputValue();
    const student = await openPage(new URL(link).hash, { reducedMotion: "reduce" });
    await waitForRun(student.page);
    await goToStep(student.page, "Predict");
    await student.page.getByText("Who leads?").waitFor();
    expect(await student.page.getByText("Watch the timers").count()).toBe(0);
    await answerQuestion(student.page, "no node");
    await goToStep(student.page, "Explain");
    await student.page.getByText("Look again.", { exact: true }).waitFor();
    await student.page.getByText("Watch the timers").waitFor();
    expect([...problems, ...student.problems]).toEqual([]);
  },
);

browserTest(
  "a custom course is assembled from lessons and opens from its link in another browser",
  async ({ openPage, visit }) => {
    const { page, problems } = await visit("#/course");
    await page.getByRole("combobox", { name: "Add a lesson" }).selectOption("consistency/cp-partition");
    await page.getByRole("combobox", { name: "Add a lesson" }).selectOption("consistency/ap-partition");
    await page.getByRole("textbox", { name: /AP under partition: why/ }).fill("The other choice.");
    await page.getByRole("textbox", { name: "Title" }).fill("CAP on Monday");
    const copy = page.getByRole("button", { name: "Copy link" });
    await page.getByRole("region", { name: "CAP on Monday" }).waitFor();
    expect(await axeFindings(page)).toEqual([]);
    // The link is updated asynchronously after the title changes.
    let link = "";
    await until("there is a link", async () => {
      link = (await copy.getAttribute("title")) ?? "";
      return /#\/course\/.{40}/.test(link);
    });

    const student = await openPage(new URL(link).hash, { reducedMotion: "reduce" });
    await student.page.getByRole("link", { name: /^Start with lesson 1/ }).click();
    await waitForRun(student.page);
    await goToStep(student.page, "Try");
    await student.page.getByText("Lesson 1 of 2").waitFor();
    await student.page.getByText("The other choice.").waitFor();
    await student.page.evaluate(() => (location.hash = "#/work"));
    const own = student.page.getByRole("heading", { name: "CAP on Monday" });
    await own.waitFor();
    await student.page.getByRole("button", { name: "Remove CAP on Monday" }).click();
    await own.waitFor({ state: "detached" });
    expect([...problems, ...student.problems]).toEqual([]);
  },
);

const OVERLOAD = "#/run/overload/metastable-failure";

browserTest("a class link that hides details shows no recovery verdict", async ({ visit }) => {
  const { page } = await visit(`${OVERLOAD}?hide=details`);
  await waitForFingerprint(page);
  await predict(page);
  await scrubTo(page, 0.95);
  expect(await page.locator(".run-result").count()).toBe(0);
  await page.getByRole("button", { name: "Show all" }).click();
  await page.locator(".run-result").waitFor();
  await openTab(page, "Run");
  await openInspector(page, "Results");
  // The scenario does not check linearizability by default, so no consistency model is reported next to the verdict.
  await page.locator(".strongest", { hasText: "does not count toward this verdict" }).waitFor();
});

browserTest("a read-only class link disables the load slider and the parameters", async ({ visit }) => {
  const { page } = await visit(`${OVERLOAD}?hide=changes&workspace=run&inspector=selection`);
  await page.locator(".load-dial input:disabled").waitFor();
  await openInspector(page, "Settings");
  await page.locator(".parameter input").first().waitFor();
  expect(await page.locator(".parameter :is(input, select, button):enabled").count()).toBe(0);
  await page.getByRole("button", { name: "Show all" }).click();
  await openInspector(page, "Selection");
  await page.locator(".load-dial input:enabled").waitFor();
});

browserTest("a class link can be reset to the teacher's settings after a reload", async ({ openPage }) => {
  const { page } = await openPage(`${OVERLOAD}?hide=lesson`, { reducedMotion: "reduce" });
  await waitForRun(page);
  await openInspector(page, "Settings");
  const attempts = page.getByRole("group", { name: "max attempts" });
  await attempts.getByText("1", { exact: true }).click();
  await until("the address has the change", async () => page.url().includes("#/x/"));
  await reloadDuringUrlUpdate(page);
  await openInspector(page, "Settings");
  await attempts.getByRole("radio", { name: "1", checked: true }).waitFor({ state: "attached" });
  await page.getByRole("button", { name: "Start again" }).click();
  expect(await page.evaluate(() => location.hash)).toBe(`${OVERLOAD}?hide=lesson`);
  await page.getByRole("tab", { name: "Results", selected: true }).waitFor();
  await openInspector(page, "Settings");
  await attempts.getByRole("radio", { name: "3", checked: true }).waitFor({ state: "attached" });
});

/**
 * Reloads with the worst-case ordering: the old page updates its URL after the reload starts and before the response
 * arrives.
 */
async function reloadDuringUrlUpdate(page: Page): Promise<void> {
  const updated = page.waitForEvent("framenavigated", (frame) => frame.url().endsWith("#/updated"));
  await page.route(new URL(".", page.url()).href, async (route) => {
    await updated;
    await route.continue();
  });
  await page.evaluate(() => {
    const update = (): void => history.replaceState(history.state, "", "#/updated");
    addEventListener("beforeunload", () => setTimeout(update));
  });
  await page.reload();
}

const PASTED = `lightcone: 2
title: Exam registration
services: { portal: { concurrency: 1, serviceTime: 10ms } }
clients: { students: { calls: portal, rate: 20/s } }
faults: [{ at: 1s, pause: portal, for: 1s }]
run: { until: 5s }
predict: { question: Does the portal recover?, choices: [At once, Slowly, Never], answer: 2 }
`;

browserTest(
  "a class link asks the question of a pasted scenario and shows no edit history",
  async ({ openPage, visit }) => {
    const { page, problems } = await visit("#/run/consensus/first-election");
    await waitForRun(page);
    await predict(page);
    await openYaml(page);
    await page.locator(".cm-content").click();
    await page.keyboard.press("ControlOrMeta+a");
    await page.keyboard.insertText(PASTED);
    await page.getByRole("heading", { level: 1, name: "Exam registration" }).waitFor();
    const dialog = await openShare(page);
    const copy = dialog.getByRole("button", { name: "Copy link for a class" });
    await until("there is a link", async () => (await copy.getAttribute("title"))?.includes("#/x/") === true);
    const forClass = (await copy.getAttribute("title"))!;
    const withBranches = await dialog.getByRole("textbox", { name: "Link to this run" }).inputValue();
    for (const link of [forClass, withBranches]) {
      const student = await openPage(new URL(link).hash, { reducedMotion: "reduce" });
      await waitForRun(student.page);
      await openTab(student.page, "Lesson");
      await goToStep(student.page, "Predict");
      await student.page.getByRole("radio", { name: "Slowly" }).waitFor();
      expect(await student.page.locator("body").innerText()).not.toMatch(/manual|Recovered/);
      await answerQuestion(student.page, "Slowly");
      await openTab(student.page, "Run");
      await student.page.locator(".run-tab").waitFor();
      const text = await student.page.locator("body").innerText();
      expect(text.includes("replaced scenario")).toBe(link === withBranches);
      expect([...problems, ...student.problems]).toEqual([]);
    }
  },
);

browserTest("a class link that hides the lesson skips its question", async ({ openPage, visit }) => {
  const { page } = await visit(await scenarioUrl("exam.yaml", PASTED));
  await waitForRun(page);
  const dialog = await openShare(page);
  const copy = dialog.getByRole("button", { name: "Copy link for a class" });
  await until("there is a link", async () => (await copy.getAttribute("title"))?.includes("#/x/") === true);
  const withLesson = await copy.getAttribute("title");
  await dialog.getByRole("checkbox", { name: /read the lesson/ }).uncheck();
  await until("the link changes", async () => {
    const link = await copy.getAttribute("title");
    return link !== withLesson && link?.includes("#/x/") === true;
  });
  const student = await openPage(new URL((await copy.getAttribute("title"))!).hash);
  await student.page.getByText("Prepared for a class").waitFor();
  await student.page.locator(".workspace-bar .run-result").waitFor();
  expect(await student.page.getByText("Shown once you have made your prediction").count()).toBe(0);
});

browserTest("the title and the whole question fit a projector of 1280 × 720", async ({ visit }) => {
  const { page } = await visit("#/lesson/overload/retry-storm?step=predict");
  await page.setViewportSize({ width: 1280, height: 720 });
  await waitForRun(page);
  await page.getByRole("button", { name: "Menu", exact: true }).click();
  await page.getByRole("button", { name: /^Projector/ }).click();
  await page.getByRole("textbox", { name: "Because" }).waitFor({ state: "detached" });
  const overflow = (selector: string): Promise<number[]> =>
    page
      .locator(selector)
      .evaluate((one) => [one.scrollWidth - one.clientWidth, one.scrollHeight - one.clientHeight]);
  expect(await overflow(".lesson-text")).toEqual([0, 0]);
  await page.evaluate(() => (location.hash = "#/run/overload/stall-tolerance"));
  await page.getByRole("heading", { level: 1, name: "Stall tolerance" }).waitFor();
  expect((await overflow(".workspace-bar h1"))[0]).toBe(0);
});

/**
 * Loads a URL from scratch and returns the selectors that matched a visible element at any time before `ready` was
 * rendered.
 */
async function seenWhileOpening(
  page: Page,
  hash: string,
  selectors: readonly string[],
  ready: string,
): Promise<string[]> {
  await page.addInitScript((wanted) => {
    const seen = new Set<string>();
    Object.assign(window, { seen });
    const look = (): void => {
      for (const selector of wanted)
        if ([...document.querySelectorAll(selector)].some((one) => one.checkVisibility())) seen.add(selector);
      requestAnimationFrame(look);
    };
    look();
  }, selectors);
  const url = new URL(hash, page.url()).href;
  await page.goto("about:blank");
  await page.goto(url);
  await page.locator(ready).waitFor({ state: "attached" });
  return page.evaluate(() => [...(window as unknown as { seen: Set<string> }).seen]);
}

/** Returns a packed link to a gallery scenario, or to a teacher's own scenario and lesson. */
function packedLink(
  of: string | Record<"file" | "text" | "lesson", string>,
  branches: SavedRun["branches"],
  hide?: string,
): Promise<string> {
  const isOwn = typeof of !== "string";
  const file = isOwn ? of.file : `scenarios/${of}.yaml`;
  const text = isOwn ? of.text : readFileSync(file, "utf8");
  const run = {
    lightcone: "run",
    version: 1,
    engine: ENGINE,
    file,
    text,
    seed: "1",
    set: [],
    branches,
    shown: branches.length,
  } as const;
  return linkHash(
    {
      run,
      position: { timeUs: 0, selection: { kind: "none" }, view: { ...DEFAULT_SAVED_VIEW, hide } },
      ...(isOwn && { lesson: of.lesson }),
    },
    isOwn ? undefined : text,
  );
}

const DEADLINES = "overload/deadline-propagation";

browserTest("parts hidden from a class are not visible while the run opens", async ({ openPage }) => {
  const hide = "changes lesson details views";
  const hidden = [
    ".lesson",
    ".inspector",
    ".views",
    ".fault-tools",
    ".site-header nav",
    ".workspace-bar > .outline",
  ];
  for (const link of [
    `#/run/${DEADLINES}?seed=1&hide=${hide.replaceAll(" ", "+")}`,
    await packedLink(DEADLINES, [], hide),
  ]) {
    const { page } = await openPage("#/answers");
    expect(await seenWhileOpening(page, link, hidden, ".topology-drawing")).toEqual([]);
  }
});

browserTest(
  "a lesson is not visible before the question that a teacher added to it",
  async ({ openPage }) => {
    // Every gallery lesson has a question already. This one has none, and no Setup step.
    const own = {
      file: "own.yaml",
      text: readFileSync(`scenarios/${DEADLINES}.yaml`, "utf8").replaceAll(
        /^(predict|lesson|next):.*\n( .*\n)*/gm,
        "",
      ),
      lesson: "# Deadlines\n\nIt recovers late.\n",
    };
    const text = `${own.text}predict: { question: Does it recover?, choices: [Soon, Late], answer: 2 }\n`;
    const link = await packedLink(
      own,
      [{ name: "question", parent: 0, changes: [{ do: "text", text }] }],
      "changes",
    );
    const { page } = await openPage("#/answers");
    expect(await seenWhileOpening(page, link, [".lesson div.prose > p"], ".lesson p.prose")).toEqual([]);
  },
);

browserTest("a lesson without a seed asks its question only for the default seed", async ({ visit }) => {
  const name = "overload/outlier-ejection";
  expect(readFileSync(`scenarios/${name}.yaml`, "utf8")).not.toMatch(/^seed:/m);
  for (const [seed, questions] of [
    ["1", 1],
    ["2", 0],
  ] as const) {
    const { page, problems } = await visit(`#/lesson/${name}?seed=${seed}`);
    await waitForFingerprint(page);
    await page.getByRole("button", { name: questions === 1 ? "Next: Predict" : "Next: Watch" }).waitFor();
    expect(problems).toEqual([]);
  }
});

browserTest("a later class link leaves the code of earlier answers", async ({ openPage }) => {
  const { page } = await openPage("#/lesson/transactions/lost-update?class=7b", { reducedMotion: "reduce" });
  await answerQuestion(page, "Both");
  await page.evaluate(() => (location.hash = "#/lesson/transactions/write-skew?class=8a"));
  await page.getByText("Write skew", { exact: true }).first().waitFor();
  await answerQuestion(page, "Neither");
  await page.evaluate(() => (location.hash = "#/answers"));
  await expect
    .poll(() => page.getByText(/^\s*\(class /).allInnerTexts())
    .toEqual([expect.stringContaining("7b"), expect.stringContaining("8a")]);
});

browserTest("the answer key follows a choice that is cut and pasted", async ({ openPage }) => {
  const { page } = await openPage("#/lesson/transactions/lost-update", { reducedMotion: "reduce" });
  await waitForRun(page);
  await chooseLessonOption(page, "Edit lesson");
  const choices = page.getByLabel("Answers, one per line");
  await choices.fill("Ann\nBen\nNobody\nAll");
  await page.getByText("Correct answer: none").waitFor();
  await choices.fill("Ann\nBen\nNobody\nAll\nBoth");
  expect(await page.getByLabel("Correct answer number").inputValue()).toBe("5");
});

browserTest("a projector shows outcomes and every lock of a transaction", async ({ openPage }) => {
  const { page } = await openPage("#/lesson/transactions/lost-update?step=explain", {
    reducedMotion: "reduce",
  });
  await page.setViewportSize({ width: 1280, height: 720 });
  await page.getByRole("button", { name: "Menu" }).click();
  await page.getByRole("button", { name: /^Projector/ }).click();
  await page.locator(".caller", { hasText: "committed (anomaly)" }).waitFor();
  await page.evaluate(() => (location.hash = "#/lesson/transactions/write-skew-serializable?step=explain"));
  const bars = page.locator(".history-lane", { hasText: "lock on ann" }).locator(".history-bar text");
  await expect.poll(() => bars.allTextContents()).toEqual(["shared (ben)", "+ ann", "exclusive (ann)"]);
});

for (const [hash, format] of [
  ["#/run/studies/checkout?workspace=report&report=adr", "adr"],
  ["#/run/consensus/leader-partition?workspace=report", "postmortem"],
] as const)
  browserTest(`a class link reopens the ${format} that the teacher saw`, async ({ openPage }) => {
    const { page } = await openPage(hash);
    await page.getByRole("article", { name: "Report" }).waitFor();
    const copy = (await openShare(page)).getByRole("button", { name: "Copy link for a class" });
    const { page: student, problems } = await openPage(new URL((await copy.getAttribute("title"))!).hash);
    await student.getByRole("article", { name: "Report" }).waitFor();
    await student.getByText("Prepared for a class").waitFor();
    await openTab(student, "Run");
    await until("the URL has the Run tab", async () => !student.url().includes("workspace=report"));
    await student.reload();
    await openTab(student, "Report");
    expect(await student.getByRole("combobox", { name: "Format" }).inputValue()).toBe(format);
    expect(problems).toEqual([]);
  });
