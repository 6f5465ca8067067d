import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";

// The test setup loads all programs, so this needs a new process.
const SCRIPT = `
const registry = await import("./src/scenario/programs.ts");
const services = { shop: { calls: "db" }, db: { program: "single-node" } };
for (const data of [{ services }, { services, schemas: {} }]) {
  await registry.loadProgramsOf(data);
  console.log(registry.schemaSupport === undefined ? "absent" : "loaded");
}`;

test("the schema code is loaded only for a scenario that has schemas", () => {
  const output = execFileSync(process.execPath, ["--input-type=module", "--eval", SCRIPT], {
    encoding: "utf8",
  });
  expect(output).toBe("absent\nloaded\n");
});
