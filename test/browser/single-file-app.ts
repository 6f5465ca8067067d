import { existsSync, readFileSync, renameSync, rmSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { build } from "vite";
import { inject } from "vitest";
import { createRun, parseScenario } from "../../src/scenario/index.ts";
import { asProduction } from "./as-production.ts";

/**
 * Returns the URL of the single-file build of the web app. `npm test` builds it in advance; otherwise the first caller
 * does.
 */
export async function singleFileAppUrl(): Promise<string> {
  if (process.env["LIGHTCONE_BUILT"] === "1") return pathToFileURL("dist/lightcone.html").href;
  const file = `${inject("pageFolder")}/lightcone.html`;
  if (!existsSync(file)) {
    // Build elsewhere and rename atomically, because another worker may look for the file concurrently.
    const outDir = `${inject("pageFolder")}-${process.pid}`;
    await asProduction(() => build({ mode: "one-file", logLevel: "warn", build: { outDir } }));
    renameSync(`${outDir}/lightcone.html`, file);
    rmSync(outDir, { recursive: true });
  }
  return pathToFileURL(file).href;
}

/** Returns the fingerprint of the app's first lesson, computed in Node. */
export function fingerprintInNode(): string {
  const file = "scenarios/consensus/leader-partition.yaml";
  const scenario = parseScenario(readFileSync(file, "utf8"), file);
  if (!scenario.ok) throw new Error(`${file} cannot be read`);
  const run = createRun(scenario.value);
  while (run.advance() === "running");
  return run.result().fingerprint;
}
