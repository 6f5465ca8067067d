import { describe, expect, it } from "vitest";
import { valuesOf } from "../../../src/base/index.ts";
import type { Fault } from "../../../src/runtime/index.ts";
import { runOf, MS, SECOND, type Setup } from "./raft-cluster.ts";

const link = { connections: { timeoutUs: 15 * SECOND, resendUs: 200 * MS } };
const crash: Fault = { do: "crash", nodes: ["n1"] };
const pause: Fault = { do: "pause", nodes: ["n1"] };

/** Returns the time in milliseconds from a fault on the leader n1 until another leader is elected. */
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

describe("with disconnectTimeout", () => {
  const disconnectTimeout = "20ms..80ms";

  it("a crashed leader is replaced quickly, and a paused one only after an election timeout", () => {
    expect(failoverMs(crash, { disconnectTimeout })).toBeLessThan(150);
    expect(failoverMs(pause, { disconnectTimeout })).toBeGreaterThan(900);
  });

  it("CheckQuorum and PreVote do not delay the replacement of a disconnected leader", () => {
    expect(failoverMs(crash, { disconnectTimeout, checkQuorum: true })).toBeLessThan(150);
    expect(failoverMs(crash, { disconnectTimeout, preVote: true })).toBeLessThan(150);
  });

  it("followers still wait for the election timeout if reads use leases", () => {
    expect(failoverMs(crash, { disconnectTimeout, reads: "lease" })).toBeGreaterThan(800);
  });

  it("failover is unchanged without connections or without the option", () => {
    expect(failoverMs(crash, { disconnectTimeout }, {})).toBeGreaterThan(900);
    expect(failoverMs(crash, {})).toBeGreaterThan(900);
  });
});
