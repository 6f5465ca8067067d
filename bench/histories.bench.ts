import { fork } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { checkLevels, models } from "../src/checkers/index.ts";
import { readHistoryInput } from "../src/cli/input/history-input.ts";
import { readRecording, toOperations, writeJsonLines } from "../src/history/index.ts";
import { cpuMs, isQuick } from "./measure.ts";
import { elleWorkload } from "./models/elle-workload.ts";
import { reportFigure } from "./row.ts";

/**
 * Measures CPU time and peak memory for parsing and checking long history files. Each file is checked in a fork of this
 * script, which receives its task as arguments.
 */
const LEVEL = "strict-serializable";
const [task, file = ""] = process.argv.slice(2);

interface ResourceUsage {
  readonly seconds: number;
  readonly megabytes: number;
}

if (task === "check") {
  const startMs = cpuMs();
  const verdict = checkFile(file);
  if (verdict !== "valid") throw new Error(`${file}: ${verdict}`);
  process.send!({ seconds: (cpuMs() - startMs) / 1000, megabytes: process.resourceUsage().maxRSS / 1024 });
  process.disconnect!();
} else {
  await reportLists(isQuick ? 50_000 : 300_000);
  if (!isQuick) await reportLists(1_000_000);
}

function checkFile(name: string): string {
  const source = readHistoryInput(name);
  const read = source.ok ? readRecording(source.value, name) : source;
  if (!read.ok) throw new Error(read.error[0]!.problem);
  const operations = toOperations(read.value.entries);
  return checkLevels(operations, models["list-append"]!, [LEVEL]).results[LEVEL]!.verdict;
}

async function reportLists(count: number): Promise<void> {
  const what = `history file: ${count.toLocaleString("en")} list-append transactions, to verdict`;
  const folder = "dist/bench/histories";
  const name = `${folder}/${count}.jsonl`;
  mkdirSync(folder, { recursive: true });
  writeFileSync(name, "");
  // Write in chunks, because the file exceeds the maximum string length.
  const entries = elleWorkload("append", count, 3);
  for (let from = 0; from < entries.length; from += 50_000)
    writeFileSync(name, writeJsonLines(entries.slice(from, from + 50_000)), { flag: "a" });
  entries.length = 0;
  const { seconds, megabytes } = await run("check", name);
  rmSync(name);
  reportFigure({ what, value: seconds, unit: "s of CPU time" });
  reportFigure({ what: "the same, memory", value: megabytes, unit: "MB", atMost: 2048 });
}

function run(what: string, name: string): Promise<ResourceUsage> {
  return new Promise((resolve, reject) => {
    const child = fork(process.argv[1]!, [what, name], { execArgv: ["--max-old-space-size=8000"] });
    child.once("message", (taken) => resolve(taken as ResourceUsage));
    child.once("exit", (code) => reject(new Error(`${what} ended with ${code}`)));
  });
}
