import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { createCliSandbox } from "./command.ts";

const { run, write, mkdir, path } = createCliSandbox();

const history = (answer: number): string =>
  [
    '{"type":"invoke","process":0,"f":"write","value":1}',
    '{"type":"ok","process":0,"f":"write","value":1}',
    '{"type":"invoke","process":1,"f":"read"}',
    `{"type":"ok","process":1,"f":"read","value":${answer}}`,
  ].join("\n");

test("--report writes one HTML page with all checked histories", async () => {
  write("good.jsonl", history(1));
  write("bad.jsonl", history(2));
  const { code } = await run("check", "good.jsonl", "bad.jsonl", "--report", "report.html");
  expect(code).toBe(1);
  const page = readFileSync(join(path(), "report.html"), "utf8");
  const json = /<script id="reports" type="application\/json">(.*)<\/script>/.exec(page)![1]!;
  expect(JSON.parse(json)).toMatchObject([
    { file: "good.jsonl", verdict: "valid" },
    { file: "bad.jsonl", verdict: "invalid" },
  ]);
});

test("a report that cannot be written is an input error", async () => {
  write("good.jsonl", history(1));
  const { code, err } = await run("check", "good.jsonl", "--report", "nowhere/report.html");
  expect(code).toBe(3);
  expect(err).toContain("nowhere/report.html");
});

test("--report writes nothing if no history was checked", async () => {
  write("earlier.html", "earlier");
  expect(await run("check", "missing.jsonl", "--report", "earlier.html")).toMatchObject({ code: 3 });
  expect(readFileSync(join(path(), "earlier.html"), "utf8")).toBe("earlier");
});

test("--report replaces an earlier report in the history's directory", async () => {
  mkdir("store");
  write(
    "store/history.edn",
    "{:type :invoke, :process 0, :f :write, :value 1}\n{:type :ok, :process 0, :f :write, :value 1}",
  );
  expect(await run("check", "store", "--report", write("store/report.html", ""))).toMatchObject({ code: 0 });
});
