import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { createCliSandbox } from "./command.ts";
import { small } from "./scenarios.ts";

const { run, write, link, mkdir, path } = createCliSandbox();
const read = (name: string): string => readFileSync(join(path(), name), "utf8");

async function expectRefusal(input: string, ...args: readonly string[]): Promise<void> {
  const before = read(input);
  const { code, err } = await run(...args);
  expect([code, err]).toEqual([3, expect.stringContaining(`would overwrite the input ${input}`)]);
  expect(read(input)).toBe(before);
}

it("merge does not overwrite its input under any name", async () => {
  await run("sweep", write("small.yaml", small), "--seeds", "1", "--shard", "1/1", "--out", "part.json");
  link("part.json", "link.json");
  for (const out of ["part.json", "./part.json", "link.json"])
    await expectRefusal("part.json", "merge", "part.json", "--out", out);
  const temporary = write("table.json.partial", read("part.json"));
  expect(await run("merge", temporary, "--out", "table.json")).toMatchObject({ code: 0 });
  expect(read(temporary)).toBe(read("part.json"));
  expect(await run("merge", "part.json", "--out", write("old.json", "[]"))).toMatchObject({ code: 0 });
});

it.each([
  "run --trace",
  "sweep --seeds 1 --out",
  "export --format perfetto --out",
  "model-check --max-states 1 --out",
  "fuzz --max-runs 1 --out",
  "shrink --out",
  "rare-event --gauge queue-length --threshold 2 --out",
  "threshold --vary loss=0..1 --condition elected --out",
  "cache-replay --svg",
  "check --report",
])("%s does not overwrite its input", async (words) => {
  const [command, ...flags] = words.split(" ");
  await expectRefusal(write("input.json", small), command!, "input.json", ...flags, "input.json");
});

it("does not overwrite the lesson of a scenario", async () => {
  mkdir("course");
  const lesson = write("course/lesson.md", "# A lesson\n");
  const scenario = write("course/small.yaml", `${small}\nlesson: ./lesson.md\n`);
  await expectRefusal(lesson, "export", scenario, "--format", "perfetto", "--out", lesson);
});

it("check does not overwrite a history in an input directory", async () => {
  mkdir("store");
  const history = write("store/history.edn", "{:type :invoke, :process 0, :f :write, :value 1}");
  await expectRefusal(history, "check", "store", "--report", history);
});
