import { describe, expect, it } from "vitest";
import { createRun, untriggeredSettings } from "../../src/scenario/index.ts";
import { open } from "./open.ts";

/** Runs clients that call `s` every 10 ms, and returns the untriggered settings. */
function run(services: string, policy = "{}", faults = "") {
  const mix = /queue,|stream,/.test(services) ? "write" : "read";
  const scenario = open(`lightcone: 1
title: T
services: { ${services} }
clients: { p: { calls: s, rate: 100/s, arrivals: constant, keys: 5, mix: { ${mix}: 1 }, policy: ${policy} } }
faults: [${faults}]
checks: []
run: { until: 2s }`);
  const simulation = createRun(scenario);
  simulation.advance();
  return untriggeredSettings(scenario, simulation.cluster).map(({ setting }) => setting);
}

/** These serve 1000 and 20 requests per second. */
const [FAST, SLOW] = ["work: 1ms", "work: 50ms"];

describe("untriggered settings", () => {
  it.each([
    ["timeout", "timeout: 30ms"],
    ["retry", "timeout: 30ms, retry: { attempts: 2 }"],
    ["hedge", "hedge: { after: 30ms }"],
    ["room", "room: { calls: 2 }"],
  ])("include a policy's %s only if the service keeps up", (key, policy) => {
    expect(run(`s: { ${FAST} }`, `{ ${policy} }`)).toContain(`clients.p.policy.${key}`);
    expect(run(`s: { ${SLOW} }`, `{ ${policy} }`)).toEqual([]);
    const caller = `s: { slots: 100, ${FAST}, calls: w, policy: { ${policy} } }`;
    expect(run(`${caller}, w: { ${FAST} }`)).toContain(`services.s.policy.${key}`);
    expect(run(`${caller}, w: { ${SLOW} }`)).toEqual([]);
  });

  it.each([
    ["room", "room: 3", ""],
    ["patience", "patience: 30ms", ""],
    ["queue", "queue: lifo", ""],
    ["room", "room: 3", "queue"],
    ["ttl", "ttl: 200ms", "queue"],
    ["lease", "lease: 30ms", "queue"],
  ])("include %s only without overload (%s %s)", (key, setting, program) => {
    const services = (work: string): string =>
      program === ""
        ? `s: { ${work}, ${setting} }`
        : `s: { program: queue, calls: w, ${setting} }, w: { ${work} }`;
    expect(run(services(FAST))).toEqual([`services.s.${key}`]);
    expect(run(services(SLOW))).toEqual([]);
  });

  it.each([
    ["limit", "balancer, calls: w, limit: 500/s", "balancer, calls: w, limit: 10/s"],
    ["entries", "cache, calls: w, entries: 5", "cache, calls: w, entries: 4"],
    ["ttl", "cache, calls: w, ttl: 3s", "cache, calls: w, ttl: 1s"],
    ["ttl", "cache, calls: w, ttl: 50ms, absent: 200ms", "cache, calls: w, ttl: 50ms"],
    [
      "retention",
      "stream, groups: { g: { calls: w } }, retention: 3s",
      "stream, groups: { g: { calls: w } }, retention: 1s",
    ],
  ])("include %s of a %s", (key, idle, triggered) => {
    expect(run(`s: { program: ${idle} }, w: { ${FAST} }`)).toEqual([`services.s.${key}`]);
    expect(run(`s: { program: ${triggered} }, w: { ${FAST} }`)).toEqual([]);
  });

  it("leave out an ejection that has ended", () => {
    const services = `s: { program: balancer, calls: w, timeout: 50ms, ejects: { for: 100ms } }, w: { replicas: 2, ${FAST} }`;
    expect(run(services)).toEqual(["services.s.ejects"]);
    expect(run(services, "{}", "{ at: 500ms, pause: w1, for: 200ms }")).toEqual([]);
  });

  it("leave out a limit that acted only before a crash, or only on one replica", () => {
    const slow = "{ at: 0s, slow-node: s1, factor: 100, for: 500ms }";
    expect(run(`s: { ${FAST}, room: 2 }`, "{}", `${slow}, { at: 1s, crash: s, for: 100ms }`)).toEqual([]);
    expect(run(`s: { ${FAST}, room: 2, replicas: 2 }`, "{}", slow)).toEqual([]);
  });
});
