import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";

const MISSING = "Redis is missing: run `sudo apt-get install redis-server`";

/** Runs the setup script for the step that needs Redis, with nothing on the PATH but the given shell scripts. */
function runSetup(
  env: Record<string, string>,
  scripts: Record<string, string> = {},
): [status: number | null, output: string] {
  const folder = mkdtempSync(join(tmpdir(), "lightcone-setup-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, script] of Object.entries(scripts)) {
    writeFileSync(join(folder, name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
  const options = { env: { PATH: folder, ...env }, encoding: "utf8" } as const;
  const { status, stdout, stderr } = spawnSync(process.execPath, ["scripts/setup.js", "cli"], options);
  return [status, stdout + stderr];
}

it("uses a program that is on the PATH", () => {
  expect(runSetup({ CI: "true" }, { "redis-server": "exit 0" })).toEqual([0, "Found: Redis.\n"]);
});

it("installs nothing with LIGHTCONE_NO_INSTALL=1, and prints the install command", () => {
  expect(runSetup({ LIGHTCONE_NO_INSTALL: "1" }, { "apt-get": "exit 0" })).toEqual([
    0,
    `${MISSING}\nTests that need a missing program are skipped.\n`,
  ]);
});

it("fails in CI if a program cannot be installed", () => {
  expect(runSetup({ CI: "true" })).toEqual([1, expect.stringContaining(MISSING)]);
});
