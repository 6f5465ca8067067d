import { availableParallelism } from "node:os";
import { resolve } from "node:path";
import react from "@vitejs/plugin-react";
import { defineConfig, type TestProjectInlineConfiguration } from "vitest/config";
import { concepts } from "./scripts/vite/concepts.ts";
import { docs } from "./scripts/vite/docs.ts";
import { gallery } from "./scripts/vite/gallery.ts";
import { outages } from "./scripts/vite/outages.ts";
import { report } from "./scripts/vite/report.ts";
import { thumbnails } from "./scripts/vite/thumbnails.ts";
import { nativeEngine, nativeModules } from "./test/native-engine.ts";

/** Folders of `test/` that are projects of their own. All other tests belong to the `unit` project. */
const PROJECT_FOLDERS = ["architecture", "cli", "scenarios", "validation", "browser", "package"];

// Timeouts only stop tests that hang, so they leave ample time for a busy machine. `npm run bench` measures speed.
const timeouts = { testTimeout: 120_000, hookTimeout: 300_000 };
const LONG_TIMEOUT_MS = 600_000;

export default defineConfig({
  plugins: [react(), gallery(), concepts(), outages(), docs(), report(), thumbnails({ simulates: false })],
  test: {
    // By default Vitest leaves one core idle, which is half of a two-core machine.
    maxWorkers: availableParallelism(),
    // The plugins read files that the cache does not track, so it would run tests against an outdated engine or gallery.
    fsModuleCache: false,
    projects: [
      engineProject("architecture"),
      engineProject("unit", {
        include: ["test/**/*.test.{ts,tsx}"],
        exclude: PROJECT_FOLDERS.map((name) => `test/${name}/**`),
      }),
      engineProject("cli", {
        testTimeout: LONG_TIMEOUT_MS,
        alias: { tinypool: resolve("test/cli/same-thread.ts") },
        globalSetup: "test/cli/build-command.ts",
      }),
      engineProject("scenarios", { testTimeout: LONG_TIMEOUT_MS }),
      engineProject("validation", { testTimeout: 6 * LONG_TIMEOUT_MS }),
      engineProject("browser", {
        testTimeout: LONG_TIMEOUT_MS,
        hookTimeout: LONG_TIMEOUT_MS,
        // The default of one second would make a test depend on the speed of the machine.
        expect: { poll: { timeout: timeouts.testTimeout } },
        globalSetup: "test/browser/page-server.ts",
      }),
      {
        extends: true,
        test: {
          ...timeouts,
          name: "package",
          include: ["test/package/**/*.test.ts"],
          testTimeout: LONG_TIMEOUT_MS,
        },
      },
    ],
  },
});

/** Returns a project that imports the engine as native Node modules. By default it runs the tests in `test/NAME`. */
function engineProject(
  name: string,
  overrides: TestProjectInlineConfiguration["test"] = {},
): TestProjectInlineConfiguration {
  return {
    extends: true,
    plugins: [nativeEngine()],
    test: {
      ...timeouts,
      name,
      include: [`test/${name}/**/*.test.ts`],
      // Test files in one worker share modules. Reloading the engine would take longer than most tests.
      isolate: false,
      // Most simulations in tests are too short for aggressive inlining to repay its compilation time.
      execArgv: ["--max-inlined-bytecode-size-cumulative=100"],
      setupFiles: "test/clean-up.ts",
      server: { deps: { external: [nativeModules] } },
      ...overrides,
    },
  };
}
