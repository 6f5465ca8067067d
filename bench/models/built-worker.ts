import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { build } from "vite";

/** Bundles `workers/NAME.node.ts` as the CLI build does. */
export async function buildWorker(name: string): Promise<URL> {
  const outDir = resolve(`dist/bench-worker/${name}`);
  await build({
    configFile: false,
    logLevel: "warn",
    ssr: { noExternal: true, external: ["zod", "yaml"] },
    build: {
      ssr: true,
      outDir,
      copyPublicDir: false,
      rolldownOptions: { input: { [name]: `workers/${name}.node.ts` } },
    },
  });
  return pathToFileURL(`${outDir}/${name}.js`);
}
