import { resolve } from "node:path";
import { gzipSync } from "node:zlib";
import react from "@vitejs/plugin-react";
import { build, type Plugin } from "vite";
import { viteSingleFile } from "vite-plugin-singlefile";
import { checks, comments, treeshake } from "./bundler-options.ts";
import { collectLicenses } from "./licenses.ts";

/**
 * Provides `virtual:report` (typed in `src/ui/report.d.ts`): the self-contained HTML template of a history check report. The web app and
 * the CLI insert the results into it.
 */
export function report(): Plugin {
  return {
    name: "lightcone:report",
    resolveId: { filter: { id: /^virtual:report$/ }, handler: (source) => `\0${source}` },
    load: {
      filter: { id: /^\0virtual:report$/ },
      async handler() {
        const html = await buildTemplate();
        if (this.environment.config.consumer === "client") return `export default ${JSON.stringify(html)};`;
        // Web servers compress the app's copy, but nothing compresses an installed package.
        const packed = gzipSync(html, { level: 9 }).toString("base64");
        return `import { gunzipSync } from "node:zlib";
          export default gunzipSync(Buffer.from("${packed}", "base64")).toString();`;
      },
    },
  };
}

async function buildTemplate(): Promise<string> {
  const root = resolve("src/ui/pages/report");
  const result = await build({
    configFile: false,
    root,
    logLevel: "warn",
    plugins: [react(), collectLicenses(), viteSingleFile()],
    build: {
      write: false,
      target: "es2022",
      modulePreload: false,
      reportCompressedSize: false,
      rolldownOptions: { checks, input: resolve(root, "report.html"), treeshake, output: { comments } },
    },
  });
  const files = [result].flat().flatMap((bundle) => ("output" in bundle ? bundle.output : []));
  const html = files.find(({ fileName }) => fileName.endsWith(".html"));
  if (html?.type !== "asset") throw new Error("the report build produced no HTML file");
  return String(html.source);
}
