import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { open, resultOf } from "../scenario/open.ts";

interface Claim {
  readonly expect: string;
  readonly with?: Record<string, unknown>;
}

it.each([
  ["docs/endpoints.md", "Shared locks"],
  ["docs/connections.md", "Pinned connections"],
  ["docs/connections.md", "A warm pool after a failover"],
  ["docs/real-time-delivery.md", "Real-time delivery"],
  ["docs/presets.md", "Operator commands"],
  ["docs/presets.md", "Full resynchronization"],
])("the claims of the example in %s, %s, hold", (file, heading) => {
  const section = readFileSync(file, "utf8").split(`# ${heading}\n`)[1]!;
  const text = /```yaml\n(.*?)```/s.exec(section)![1]!;
  const { claims, ...scenario } = parse(text) as { claims: Claim[] };
  for (const { with: settings = {}, ...claim } of claims) {
    const set = Object.entries(settings).map(([path, value]) => [path, JSON.stringify(value)] as const);
    const result = resultOf(open(JSON.stringify({ ...scenario, claims: [claim] }), set));
    expect(result.claims, claim.expect).toMatchObject([{ verdict: "valid" }]);
  }
});
