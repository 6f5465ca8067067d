import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import type { Fault } from "../../../src/runtime/index.ts";
import { runOf, MS, SECOND, type Setup } from "./raft-cluster.ts";

const link = { connections: { timeoutUs: 15 * SECOND, resendUs: 200 * MS } };
const crash: Fault = { do: "crash", nodes: ["n1"] };
const pause: Fault = { do: "pause", nodes: ["n1"] };

/** Time from a fault to the election of another leader, ms; n1 leads before. */
function failoverMs(fault: Fault, options: Setup["options"], network: Setup["link"] = link): number {
  const cluster = runOf({
    options: { electionTimeout: "1s..2s", heartbeatInterval: "100ms", initialLeader: "n1", ...options },
    faults: [[550 * MS, fault]],
    link: network,
    untilUs: 5 * SECOND,
  });
  expect(cluster.violations).toEqual([]);
  const elected = valuesOf(cluster.notes).find(({ kind, node }) => kind === "elected" && node !== 0)!;
  return (elected.timeUs - 550 * MS) / MS;
}

describe("with the option disconnectTimeout", () => {
  const disconnectTimeout = "20ms..80ms";

  it("a killed leader is replaced at once, a stopped one after an election timeout", () => {
    expect(failoverMs(crash, { disconnectTimeout })).toBeLessThan(150);
    expect(failoverMs(pause, { disconnectTimeout })).toBeGreaterThan(900);
  });

  it("voters no longer count as hearing the leader that is gone", () => {
    expect(failoverMs(crash, { disconnectTimeout, checkQuorum: true })).toBeLessThan(150);
    expect(failoverMs(crash, { disconnectTimeout, preVote: true })).toBeLessThan(150);
  });

  it("under leases for reads followers wait as ever", () => {
    expect(failoverMs(crash, { disconnectTimeout, reads: "lease" })).toBeGreaterThan(800);
  });

  it("nothing changes without connections, nor without the option", () => {
    expect(failoverMs(crash, { disconnectTimeout }, {})).toBeGreaterThan(900);
    expect(failoverMs(crash, {})).toBeGreaterThan(900);
  });
});
