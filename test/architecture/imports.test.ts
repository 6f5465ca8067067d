import { posix } from "node:path";
import { describe, expect, test } from "vitest";
import { determinismViolations } from "./determinism.ts";
import { engineLayers, importViolations, layerOf } from "./import-table.ts";
import { plantedViolations, readModules, type Module, type Violation } from "./modules.ts";

const plantedRoot = "test/architecture/planted";
const modules = readModules(".");
const planted = readModules(plantedRoot);

describe("the source", () => {
  test("has modules in the expected layers", () => {
    const layers = new Set(modules.map(({ path }) => layerOf(path)));
    expect([...layers]).toEqual(
      expect.arrayContaining(["base", "history", "kernel", "ui", "cli", "library"]),
    );
  });

  test("imports only what the table allows", () => {
    expect(lines(importViolations(".", modules))).toEqual([]);
  });

  test("has no import cycle between the folders of ui/views, apart from types and lazy imports", () => {
    const folderOf = (path: string): string | undefined => /^src\/ui\/views\/([^/]+)\//.exec(path)?.[1];
    let edges = modules.flatMap(({ path, ast }) =>
      ast.program.body.flatMap((statement) => {
        if (statement.type !== "ImportDeclaration" || statement.importKind === "type") return [];
        const [from, to] = [path, posix.join(posix.dirname(path), statement.source.value)].map(folderOf);
        return from === undefined || to === undefined || from === to ? [] : [{ path, from, to }];
      }),
    );
    expect(edges).not.toEqual([]);
    // Repeatedly remove the imports of folders that import no other. Whatever remains leads into a cycle.
    for (let before = Infinity; edges.length < before;) {
      before = edges.length;
      const importers = new Set(edges.map(({ from }) => from));
      edges = edges.filter(({ to }) => importers.has(to));
    }
    expect(edges).toEqual([]);
  });

  test("uses only deterministic constructs in the engine", () => {
    expect(lines(determinismViolations(modules))).toEqual([]);
  });
});

describe("reports exactly the planted violations", () => {
  test("in imports", () => {
    expectCaught(planted.filter(isNotMath), (some) => importViolations(plantedRoot, some));
  });

  test("in math operations", () => {
    expectCaught(
      planted.filter((module) => !isNotMath(module)),
      determinismViolations,
    );
  });

  test("in every engine layer", () => {
    const math = planted.find((module) => !isNotMath(module))!;
    for (const layer of engineLayers) {
      const moved = { ...math, path: `src/${layer}/math.ts` };
      expect(determinismViolations([moved]).length, layer).toBeGreaterThan(0);
    }
  });
});

function isNotMath({ path }: Module): boolean {
  return !path.endsWith("/math.ts");
}

function expectCaught(files: readonly Module[], check: (files: readonly Module[]) => Violation[]): void {
  const expected = plantedViolations(files);
  expect(expected.length).toBeGreaterThan(0);
  expect(lines(check(files))).toEqual(lines(expected));
}

function lines(violations: readonly Violation[]): string[] {
  return violations.map(({ path, line, problem }) => `${path}:${line}: ${problem}`).sort();
}
