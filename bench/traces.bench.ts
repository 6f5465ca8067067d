import { fork } from "node:child_process";
import { createReadStream, createWriteStream, mkdirSync, readFileSync, rmSync } from "node:fs";
import { createInterface } from "node:readline";
import { pipeline } from "node:stream/promises";
import { createGunzip, createGzip, gunzipSync } from "node:zlib";
import { formatScenario, importTraces } from "../src/importers/index.ts";
import { cpuMs, isQuick } from "./measure.ts";
import { reportFigure } from "./row.ts";

/**
 * Measures the CPU time and peak memory of importing a large trace file, against those of only decompressing and parsing
 * it. Each runs in a fork of this script. The file repeats the example recording with other times and IDs.
 */
const FILE = "dist/bench/spans.jsonl.gz";
const SPANS = isQuick ? 250_000 : 1_000_000;
const [task] = process.argv.slice(2);

interface Usage {
  readonly seconds: number;
  readonly megabytes: number;
}

if (task === "import" || task === "parse") {
  const startMs = cpuMs();
  await (task === "import" ? importFile() : parseFile());
  process.send!({ seconds: (cpuMs() - startMs) / 1000, megabytes: process.resourceUsage().maxRSS / 1024 });
  process.disconnect!();
} else {
  mkdirSync("dist/bench", { recursive: true });
  await pipeline(copies(), createGzip(), createWriteStream(FILE));
  const [parsed, imported] = [await run("parse"), await run("import")];
  rmSync(FILE);
  reportFigure({
    what: `trace import: ${SPANS.toLocaleString("en")} spans, against gunzip and JSON.parse`,
    value: imported.seconds / parsed.seconds,
    unit: "× the CPU time",
    atMost: 3,
    comparison: `${imported.seconds.toFixed(1)} s against ${parsed.seconds.toFixed(1)} s`,
  });
  reportFigure({ what: "the same, memory", value: imported.megabytes, unit: "MB", atMost: 500 });
}

function* copies(): Generator<string> {
  const text = gunzipSync(readFileSync("examples/traces/shop-steady.jsonl.gz")).toString();
  const count = Math.ceil(SPANS / text.match(/"spanId"/g)!.length);
  for (let copy = 0; copy < count; copy++)
    yield text
      .replaceAll(/(?<="traceId":")\w{4}/g, copy.toString(16).padStart(4, "0"))
      .replaceAll(/(?<=UnixNano":")\d{10}/g, (seconds) => String(Number(seconds) + 92 * copy));
}

async function parseFile(): Promise<void> {
  for await (const line of createInterface({ input: createReadStream(FILE).pipe(createGunzip()) }))
    JSON.parse(line);
}

async function importFile(): Promise<void> {
  const system = await importTraces([{ name: FILE, chunks: createReadStream(FILE) }]);
  if (!system.ok || !formatScenario(system.value).includes("concurrency: 4 # measured"))
    throw new Error("the import is wrong");
}

function run(what: string): Promise<Usage> {
  return new Promise((resolve, reject) => {
    const child = fork(process.argv[1]!, [what]);
    child.once("message", (usage) => resolve(usage as Usage));
    child.once("exit", (code) => reject(new Error(`${what} ended with ${code}`)));
  });
}
