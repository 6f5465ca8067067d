import { beforeEach, expect, test } from "vitest";
import {
  decodeFirstValid,
  findSubmissionCodes,
  encodeAnswers,
} from "../../../../src/ui/pages/answers/submission-code.ts";
import { recordAnswer, useAnswers, type Answers } from "../../../../src/ui/run/state/answers-store.ts";
import {
  clearSubmissions,
  importSubmissions,
  splitByClass,
  tallyAnswers,
  useClass,
} from "../../../../src/ui/pages/answers/class-store.ts";
import { resolveAnswer, toCsv } from "../../../../src/ui/pages/answers/answer-records.ts";
import { useNotices } from "../../../../src/ui/shared/notice/notice-store.ts";

const LESSON = "replication/single-point-of-failure";

const answersOf = (id: string, choice: number, reason = ""): Answers => ({
  id,
  student: `Student ${id}`,
  group: "7b",
  given: [{ lesson: LESSON, choice, reason }],
});

beforeEach(clearSubmissions);

test("extracts and decodes submissions from a chat log", async () => {
  const [a, b] = [answersOf("a", 1, "n1 reads its disk, „alles“"), answersOf("b", 2, "long ".repeat(300))];
  const chat = `10:02 here: ${await encodeAnswers(a)}.\n10:03 mine\n${await encodeAnswers(b)}\nthanks`;
  const read = await Promise.all(findSubmissionCodes(chat).map(decodeFirstValid));
  expect(read).toEqual([
    { ok: true, value: a },
    { ok: true, value: b },
  ]);
});

test("links only to questions from the gallery", () => {
  const answer = { lesson: LESSON, choice: 1, reason: "" };
  const question = { question: "Why?", choices: ["a", "b"], answer: 1 };
  expect(resolveAnswer(answer).hash).toContain(LESSON);
  expect(resolveAnswer({ ...answer, lesson: "My lesson", question }).hash).toBeUndefined();
  expect(resolveAnswer({ ...answer, question })).toMatchObject({ title: LESSON, hash: undefined });
});

test("reports a truncated submission and imports the others", async () => {
  const whole = await encodeAnswers(answersOf("a", 1));
  const taken = await importSubmissions(
    `${whole.slice(0, whole.length / 2)}\n${await encodeAnswers(answersOf("b", 2))}`,
  );
  expect(taken.students).toBe(1);
  expect(taken.errors).toEqual([
    expect.stringMatching(/^The code on line 1 cannot be read: it is truncated or corrupted/),
  ]);
  expect(useClass.getState().all.map(({ id }) => id)).toEqual(["b"]);
});

test("accepts a submission that an email client has wrapped and quoted", async () => {
  const answers = answersOf(
    "a",
    1,
    "a reason that is long enough for several lines of an e-mail, even when it is packed",
  );
  const lines = (await encodeAnswers(answers)).match(/.{1,60}/g)!;
  expect(lines.length).toBeGreaterThan(2);
  const taken = await importSubmissions(`Here it is:\n> ${lines.join("\r\n> ")}\nthanks\nKim`);
  expect(taken).toEqual({ students: 1, errors: [] });
  expect(useClass.getState().all).toEqual([answers]);
});

test("keeps two students who share a browser separate", async () => {
  await importSubmissions(
    `${await encodeAnswers(answersOf("a", 1))} ${await encodeAnswers({ ...answersOf("a", 2), student: "Lee" })}`,
  );
  expect(useClass.getState().all).toHaveLength(2);
});

test("replaces a student's earlier submission", async () => {
  await importSubmissions(await encodeAnswers(answersOf("a", 1)));
  await importSubmissions(
    `${await encodeAnswers(answersOf("b", 1))} ${await encodeAnswers(answersOf("a", 3, "second thoughts"))}`,
  );
  expect(tallyAnswers(useClass.getState().all)).toEqual([
    {
      lesson: LESSON,
      counts: [1, 0, 1],
      reasons: [{ lesson: LESSON, choice: 3, reason: "second thoughts" }],
    },
  ]);
});

test("records only the first answer to a question", () => {
  for (const choice of [3, 1]) recordAnswer({ lesson: LESSON, choice, reason: "" });
  expect(useAnswers.getState().given).toEqual([{ lesson: LESSON, choice: 3, reason: "" }]);
});

test("escapes a name that a spreadsheet would treat as a formula", () => {
  expect(toCsv([{ ...answersOf("a", 1), student: "=1+1" }])).toContain("7b,'=1+1,");
});

test("exports one CSV row per answer, with the text of the question and the choice", () => {
  const [head, row] = toCsv([answersOf("a", 1, 'it says "no"')]).split("\r\n");
  expect(head).toBe("class,student,lesson,question,answer,right,reason");
  expect(row).toMatch(/^7b,Student a,Single point of failure,.*,"1, the old value",yes,"it says ""no"""$/);
  const unknown = toCsv([{ ...answersOf("a", 2), given: [{ lesson: "no/such", choice: 2, reason: "" }] }]);
  expect(unknown.split("\r\n")[1]).toBe("7b,Student a,no/such,,answer 2,,");
});

test("includes all choices of a custom question, even those that no student picked", async () => {
  const question = { question: "Does it recover?", choices: ["At once", "Slowly", "Never"], answer: 3 };
  const revised = { ...question, choices: ["Yes", "No"], answer: 1 };
  const given = [question, revised].map((one) => ({ lesson: "Exam", question: one, choice: 1, reason: "" }));
  await importSubmissions(await encodeAnswers({ ...answersOf("a", 1), given }));
  const { all } = useClass.getState();
  expect(tallyAnswers(all).map((tally) => tally.question)).toEqual([question, revised]);
  expect(toCsv(all)).toContain(
    "Exam (version cbca),Does it recover?,At once,no,\r\n7b,Student a,Exam (version 26e0),Does it recover?,Yes,yes,",
  );
});

test("labels the versions of a lesson that have the same title", () => {
  const own = (answer: number) => ({
    lesson: "CAP theorem: CP or AP",
    question: { question: "Which?", choices: ["a", "b"], answer },
  });
  const given = [{ lesson: "pairs/cap" }, own(1), own(2)].map((one) => ({ ...one, choice: 1, reason: "" }));
  const labels = toCsv([{ id: "1", student: "Ada", group: "", given }]).match(
    /\((built-in|version \w{4})\)/g,
  )!;
  expect([labels[0], new Set(labels).size]).toEqual(["(built-in)", 3]);
});

test("offers to undo a deletion only until newer answers arrive", async () => {
  const undo = () => useNotices.getState().notices.find(({ action }) => action?.label === "Undo")?.action;
  await importSubmissions(await encodeAnswers(answersOf("a", 1)));
  clearSubmissions();
  undo()!.run();
  expect(useClass.getState().all.map(({ id }) => id)).toEqual(["a"]);
  clearSubmissions();
  await importSubmissions(await encodeAnswers(answersOf("b", 2)));
  expect(undo()).toBeUndefined();
});

test("counts and exports each answer under its own class code", async () => {
  const given = ["8a", "9c", undefined].map((group, at) => ({
    lesson: `l${at}`,
    choice: 1,
    reason: "",
    group,
  }));
  await importSubmissions(await encodeAnswers({ ...answersOf("a", 1), given }));
  const { all } = useClass.getState();
  expect(toCsv(all).match(/^\d\w/gm)).toEqual(["8a", "9c", "7b"]);
  const lessons = Array.from(splitByClass(all), ([code, own]) => [
    code,
    tallyAnswers(own).map(({ lesson }) => lesson),
  ]);
  expect(Object.fromEntries(lessons)).toEqual({ "8a": ["l0"], "9c": ["l1"], "7b": ["l2"] });
});
