// `vite build`                  builds the web app into dist/page.
// `vite build --mode one-file`  builds the web app as a single HTML file.
// `vite build --mode complete`  builds the web app and includes that file as a download.
// `vite build --mode start`     builds the web app for `npm start`. These three modes also draw the lessons' thumbnails.
// `vite build --ssr`            builds the CLI, the library and their workers into dist/node.
import { resolve } from "node:path";
import react from "@vitejs/plugin-react";
import { defineConfig, esmExternalRequirePlugin, type UserConfig } from "vite";
import { checks, comments, treeshake } from "./scripts/vite/bundler-options.ts";
import { concepts } from "./scripts/vite/concepts.ts";
import { docs } from "./scripts/vite/docs.ts";
import { gallery } from "./scripts/vite/gallery.ts";
import { collectLicenses, licenseNotices } from "./scripts/vite/licenses.ts";
import { makeExecutable, nodeWorkerEntries } from "./scripts/vite/node.ts";
import { offline, SERVICE_WORKER_PACKAGES } from "./scripts/vite/offline.ts";
import { outages } from "./scripts/vite/outages.ts";
import { report } from "./scripts/vite/report.ts";
import { copySingleFile, singleFile } from "./scripts/vite/single-file.ts";
import { isThumbnail, thumbnails } from "./scripts/vite/thumbnails.ts";

/** The default build of `csv-parse` needs Node's `Buffer`. */
const BROWSER_ALIASES = { "csv-parse/sync": "csv-parse/browser/esm/sync" };

export default defineConfig(({ isSsrBuild, mode }) => ({
  ...(isSsrBuild ? nodeConfig() : mode === "one-file" ? singleFileConfig() : webAppConfig(mode)),
  // Allows sandboxed iframes, which have no origin, to embed the app that `npm start` serves.
  preview: { cors: true },
}));

/** Static files that can be served from any path. */
function webAppConfig(mode: string): UserConfig {
  // One chunk for all statically imported code compresses better than many. React is separate because it rarely changes.
  const initial = { name: "first", tags: ["$initial" as const] };
  const vendor = { name: "react", test: /node_modules\/(react|react-dom|scheduler)\// };
  // WebKit evaluates a worker's entry module again if a lazy chunk imports from it, so shared code must stay out of the entry.
  const workerInitial = { ...initial, test: /^(?!.*\.worker\.ts)/, includeDependenciesRecursively: false };
  return {
    base: "./",
    resolve: { alias: BROWSER_ALIASES },
    plugins: [
      react(),
      gallery(),
      concepts(),
      outages(),
      docs(),
      report(),
      thumbnails({ simulates: mode === "complete" || mode === "start" }),
      offline(),
      licenseNotices(SERVICE_WORKER_PACKAGES),
      mode === "complete" && copySingleFile(),
    ],
    worker: {
      format: "es",
      plugins: () => [collectLicenses()],
      rolldownOptions: { treeshake, output: { comments, codeSplitting: { groups: [workerInitial] } } },
    },
    build: {
      outDir: "dist/page",
      // As files, thumbnails load only when they are shown.
      assetsInlineLimit: (file) => (isThumbnail(file) ? false : undefined),
      // The largest chunk holds the results of an example, and loads on demand. A test limits the first load.
      chunkSizeWarningLimit: 1_000,
      target: "es2022",
      modulePreload: {
        polyfill: false,
        // The entry chunk is already loaded, and Firefox reports an error if it is preloaded again.
        resolveDependencies: (_, deps) => deps.filter((dep) => !/\/index-[^/]+\.js$/.test(dep)),
      },
      rolldownOptions: { checks, treeshake, output: { codeSplitting: { groups: [vendor, initial] } } },
    },
  };
}

/** One HTML file that works without a server. A `file:` page cannot fetch or import other files, so everything is inlined. */
function singleFileConfig(): UserConfig {
  return {
    resolve: { alias: BROWSER_ALIASES },
    plugins: [
      react(),
      gallery(),
      concepts(),
      outages(),
      docs(),
      report(),
      thumbnails({ simulates: true }),
      singleFile(),
    ],
    worker: {
      format: "iife",
      rolldownOptions: { treeshake, output: { comments } },
    },
    build: {
      outDir: "dist",
      emptyOutDir: false,
      copyPublicDir: false,
      reportCompressedSize: false,
      target: "es2022",
      modulePreload: false,
      rolldownOptions: { checks, treeshake, output: { comments } },
    },
  };
}

/** Dependencies are bundled so that an installed package uses exactly the math and random number code that was tested. */
function nodeConfig(): UserConfig {
  return {
    plugins: [
      gallery(),
      concepts(),
      report(),
      licenseNotices(),
      makeExecutable("dist/node/cli.js"),
      esmExternalRequirePlugin({ external: [/^node:/] }),
    ],
    // The library also runs in browsers, so its chunks use the portable builds of these packages and must not need `require`.
    resolve: {
      alias: { yaml: resolve("node_modules/yaml/browser/index.js"), debug: "debug/src/browser.js" },
    },
    // These packages load their own files at run time and cannot be bundled.
    ssr: { noExternal: true, external: ["bullmq", "ioredis", "tinypool"] },
    build: {
      ssr: true,
      outDir: "dist/node",
      target: "node26",
      // Function names keep stack traces readable. Lines are short because Node prints the line of an uncaught error.
      minify: "terser",
      terserOptions: { keep_classnames: true, keep_fnames: true, format: { max_line_len: 160 } },
      copyPublicDir: false,
      rolldownOptions: {
        checks,
        treeshake,
        input: {
          cli: "src/cli/main.ts",
          tasks: "src/cli/tasks/entry.ts",
          lightcone: "src/index.ts",
          ...nodeWorkerEntries(),
        },
        // Modules locate workers and scenarios by relative path, so all output files must be in one folder.
        output: {
          comments: { ...comments, jsdoc: false },
          entryFileNames: "[name].js",
          chunkFileNames: "[name]-[hash].js",
        },
      },
    },
  };
}
