import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";

// The test setup loads all programs, so this needs a new process.
const SCRIPT = `
const registry = await import("./src/scenario/programs.ts");
for (const connections of [{}, { protocol: "http2" }]) {
  await registry.loadProgramsOf({ services: { shop: {} }, network: { links: [{ connections }] } });
  console.log(registry.transportSupport === undefined ? "absent" : "loaded");
}`;

test("the transport code is loaded only for a scenario that has a protocol", () => {
  const output = execFileSync(process.execPath, ["--input-type=module", "--eval", SCRIPT], {
    encoding: "utf8",
  });
  expect(output).toBe("absent\nloaded\n");
});
