import { chmodSync, existsSync, readdirSync } from "node:fs";
import { basename } from "node:path";
import type { Plugin } from "vite";

const WORKER_SUFFIX = ".node.ts";

/** Returns a build entry for each Node worker: `workers/experiment.node.ts` becomes `dist/node/experiment.js`. */
export function nodeWorkerEntries(): Record<string, string> {
  const files = readdirSync("workers").filter((file) => file.endsWith(WORKER_SUFFIX));
  return Object.fromEntries(files.sort().map((file) => [basename(file, WORKER_SUFFIX), `workers/${file}`]));
}

/** Makes an output file executable. npm does this for an installed package, but not for a checkout. */
export function makeExecutable(file: string): Plugin {
  return {
    name: "lightcone:make-executable",
    closeBundle() {
      if (existsSync(file)) chmodSync(file, 0o755);
    },
  };
}
