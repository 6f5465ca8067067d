import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import type { Plugin } from "vite";

/**
 * In the session worker, resolves imports of `NAME.ts` to `NAME.on-demand.ts` if that file exists. The replacement has the same exports
 * and loads the original lazily. Other workers and Node import the original. See decision 32 in docs/decisions.md.
 */
export function engineOnDemand(): Plugin {
  let isSessionWorker = false;
  return {
    name: "lightcone:engine-on-demand",
    enforce: "pre",
    buildStart({ input }) {
      isSessionWorker = Object.values(input).some((file) => file.endsWith("/session.worker.ts"));
    },
    resolveId(source, importer) {
      if (!isSessionWorker || importer === undefined || !source.startsWith(".")) return undefined;
      const file = resolve(dirname(importer), source).replace(/\.ts$/, ".on-demand.ts");
      return file !== importer && existsSync(file) ? file : undefined;
    },
  };
}
