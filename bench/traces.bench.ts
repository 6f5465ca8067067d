import { createReadStream, createWriteStream, mkdirSync, readFileSync, rmSync } from "node:fs";
import { createInterface } from "node:readline";
import { pipeline } from "node:stream/promises";
import { createGunzip, createGzip, gunzipSync } from "node:zlib";
import { formatScenario, importTraces } from "../src/importers/index.ts";
import { isQuick, isServing, measureUsage } from "./measure.ts";
import { reportFigure } from "./row.ts";

/**
 * Measures the CPU time and peak memory of importing a large trace file, against those of only decompressing and parsing
 * it. Each runs in a fork of this script. The file repeats the example recording with other times and IDs.
 */
const FILE = "dist/bench/spans.jsonl.gz";
const SPANS = isQuick ? 250_000 : 1_000_000;

if (!isServing) {
  mkdirSync("dist/bench", { recursive: true });
  await pipeline(copies(), createGzip(), createWriteStream(FILE));
}
const { parsed, imported } = await measureUsage({ parsed: parseFile, imported: importFile });
rmSync(FILE);
reportFigure({
  what: `trace import: ${SPANS.toLocaleString("en")} spans, against gunzip and JSON.parse`,
  value: imported.seconds / parsed.seconds,
  unit: "× the CPU time",
  atMost: 3,
  comparison: `${imported.seconds.toFixed(1)} s against ${parsed.seconds.toFixed(1)} s`,
});
reportFigure({ what: "the same, memory", value: imported.megabytes, unit: "MB", atMost: 500 });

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
