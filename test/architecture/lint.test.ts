import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { engineLayers } from "./import-table.ts";

const source = readFileSync("test/architecture/planted/banned.ts", "utf8");
const root = mkdtempSync(join(tmpdir(), "lightcone-lint-"));
afterAll(() => rmSync(root, { recursive: true }));

const expected = source.split("\n").flatMap((text, index) => {
  const rule = /\/\/ caught: (.*)$/.exec(text)?.[1];
  return rule === undefined ? [] : [`${index + 1}: ${rule}`];
});

/** The linter's findings in the fixture per layer, as `LINE: RULE`, sorted by line. */
let found: ReadonlyMap<string, readonly string[]>;
beforeAll(() => {
  for (const layer of engineLayers) {
    mkdirSync(join(root, "src", layer), { recursive: true });
    writeFileSync(join(root, "src", layer, "banned.ts"), source);
  }
  found = lint();
});

test.each(engineLayers)("the linter reports exactly the banned constructs in %s", (layer) => {
  expect(expected.length).toBeGreaterThan(0);
  expect(found.get(layer)).toEqual(expected);
});

/** Runs the linter once for all layers. */
function lint(): Map<string, string[]> {
  const args = ["--type-aware", "-c", ".oxlintrc.json", "-f", "json", root];
  const { stdout } = spawnSync("node_modules/.bin/oxlint", args, { encoding: "utf8", maxBuffer: 2 ** 26 });
  const report = JSON.parse(stdout) as {
    diagnostics: { filename: string; code: string; labels: { span: { line: number } }[] }[];
  };
  const findings = report.diagnostics
    .map(({ filename, code, labels }) => ({
      layer: dirname(filename).replace(/^.*\bsrc\//, ""),
      line: labels[0]!.span.line,
      rule: code.replace(/.*\((.*)\)/, "$1"),
    }))
    .sort((a, b) => a.line - b.line);
  const byLayer = new Map<string, string[]>();
  for (const { layer, line, rule } of findings)
    byLayer.set(layer, [...(byLayer.get(layer) ?? []), `${line}: ${rule}`]);
  return byLayer;
}
