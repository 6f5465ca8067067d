import { readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { callPolicy } from "../../../src/rpc/index.ts";
import { PRESETS } from "../../../src/rpc/policy/presets.ts";

describe("presets", () => {
  it.each(Object.entries(PRESETS))(
    "%s parses to the same policy with or without a version",
    (name, { versions }) => {
      const own = name === "rate-limiter-flexible" ? { rateLimit: "1/s" } : {};
      const plain = callPolicy.parse({ preset: name, ...own });
      for (const version of versions)
        expect(callPolicy.parse({ preset: `${name}@${version}`, ...own })).toEqual(plain);
    },
  );

  it("are listed in docs/policies.md with the versions of the libraries that they model", () => {
    const rows = readFileSync("docs/policies.md", "utf8").matchAll(
      /^\| `([a-z-]+)` +\| .* \| (\d[\d., ]+)\|$/gm,
    );
    const documented = Object.fromEntries(Array.from(rows, ([, name, versions]) => [name, versions!.trim()]));
    const known = Object.entries(PRESETS)
      .filter(([name]) => name !== "failover" && name !== "proxy")
      .map(([name, { versions }]) => [name, versions.join(", ")]);
    expect(documented).toEqual(Object.fromEntries(known));
  });

  it("can be combined and overridden option by option", () => {
    const { retry, circuitBreaker, timeoutUs } = callPolicy.parse({
      preset: ["aws-sdk", "opossum"],
      retry: { maxAttempts: 5 },
      timeout: "1s",
    });
    expect(retry).toMatchObject({ maxAttempts: 5, initialBackoffUs: 50_000, throttledBackoffUs: 1_000_000 });
    expect(circuitBreaker).toMatchObject({ threshold: 0.5, countShortCircuited: true });
    expect(timeoutUs).toBe(1_000_000);
  });
});
