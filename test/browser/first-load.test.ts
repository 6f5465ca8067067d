import { readdirSync, readFileSync } from "node:fs";
import { posix } from "node:path";
import { gzipSync } from "node:zlib";
import { expect, inject, test } from "vitest";

/** Maximum gzipped bytes of JavaScript that the web app and its worker load before the first render. */
const BUDGET = 350_000;

test("keeps the initial load of the web app and its worker within the size budget", () => {
  const folder = inject("pageFolder");
  const html = readFileSync(`${folder}/index.html`, "utf8");
  const requested = [...html.matchAll(/(?:src|href)="\.\/([^"]+\.js)"/g)].map((match) => match[1]!);
  const workers = readdirSync(`${folder}/assets`).filter((file) => /^session\.worker-.*\.js$/.test(file));
  expect(workers).toHaveLength(1);
  const page = gzippedBytes(withImports(folder, requested));
  // The first scenario runs Raft, which the worker imports as soon as it opens that scenario.
  const engine = withImports(folder, [`assets/${workers[0]!}`]);
  const [raft] = /\braft-[\w-]+\.js/.exec(Buffer.concat([...engine.values()]).toString())!;
  const worker = gzippedBytes(withImports(folder, [`assets/${workers[0]!}`, `assets/${raft}`]));
  console.log(`first load: page ${kB(page)} + worker ${kB(worker)} = ${kB(page + worker)}`);
  expect(page + worker).toBeLessThanOrEqual(BUDGET);
});

/** Returns the contents of the scripts and their transitive static imports, by path. */
function withImports(folder: string, scripts: readonly string[]): Map<string, Buffer> {
  const found = new Map<string, Buffer>();
  const waiting = [...scripts];
  for (let script = waiting.pop(); script !== undefined; script = waiting.pop()) {
    if (found.has(script)) continue;
    const code = readFileSync(`${folder}/${script}`);
    found.set(script, code);
    for (const [, path] of code.toString().matchAll(/\b(?:from|import)\s*["'](\.\/[^"']+\.js)["']/g))
      waiting.push(posix.join(posix.dirname(script), path!));
  }
  return found;
}

function gzippedBytes(files: ReadonlyMap<string, Buffer>): number {
  return Array.from(files.values()).reduce((sum, code) => sum + gzipSync(code).length, 0);
}

function kB(bytes: number): string {
  return `${(bytes / 1000).toFixed(1)} kB`;
}
