import { describe, expect, it } from "vitest";
import { RpcClientHarness } from "./rpc-client-harness.ts";

const failover = { preset: "failover", timeout: "100us", deadline: "1ms", retry: { initialBackoff: "20us" } };
const redirect = { session: 4, id: 1, outcome: "redirect" } as const;

describe("a call", () => {
  it("ends with its response, and the next call reuses its session with a higher ID", () => {
    const lone = new RpcClientHarness(failover);
    expect(lone.begin("write")).toBe(4);
    expect(lone.begin("write")).toBe(14);
    expect(lone.requests().map(({ session, id }) => [session, id])).toEqual([
      [4, 1],
      [14, 2],
    ]);
    const ended = lone.receive(0, { session: 4, id: 1, outcome: "ok" });
    expect(ended).toMatchObject({ call: { session: 4 }, type: "ok", value: 7 });
    expect(lone.receive(0, { session: 4, id: 1, outcome: "ok" })).toBeUndefined();
    expect(lone.begin("read")).toBe(4);
    expect(lone.requests()).toMatchObject([{ session: 4, id: 3 }]);
  });

  it("is retried at the next node after a timeout, with the same session and ID, until its deadline", () => {
    const lone = new RpcClientHarness({ ...failover, deadline: "250us" });
    lone.begin("write");
    expect(lone.fire("timeout")).toBeUndefined();
    expect(lone.fire("timeout")).toBeUndefined();
    expect(lone.requests().map(({ to, session, id, attempt }) => [to, session, id, attempt])).toEqual([
      [0, 4, 1, 1],
      [1, 4, 1, 2],
      [2, 4, 1, 3],
    ]);
    expect(lone.fire("timeout")).toMatchObject({ type: "info", error: "timeout" });
    expect(lone.localUs).toBe(250);
    expect(lone.begin("write"), "a late attempt may still execute in the old session").toBe(14);
  });

  it("follows redirects, but backs off in a redirect loop", () => {
    const lone = new RpcClientHarness(failover);
    lone.begin("write");
    lone.receive(0, { ...redirect, leader: 2 });
    lone.receive(2, { ...redirect, leader: 0 });
    expect(lone.receivers()).toEqual([0, 2, 0]);
    lone.receive(0, { ...redirect, leader: 2 });
    expect(lone.receivers()).toEqual([]);
    lone.fire("backoff");
    expect(lone.receivers()).toEqual([2]);
  });

  it("restarts the attempt timeout after a redirect, which is not a retry", () => {
    const lone = new RpcClientHarness({ timeout: "100us" });
    lone.begin("write");
    lone.localUs = 60;
    lone.receive(0, { ...redirect, leader: 2 });
    expect(lone.fire("timeout")).toMatchObject({ type: "info", error: "timeout" });
    expect([lone.localUs, lone.receivers()]).toEqual([160, [0, 2]]);
    expect(lone.layers.counts).toMatchObject({ attempts: 2, retries: 0 });
  });
});

describe("the preset failover", () => {
  it("doubles its backoff from 20 ms to 320 ms while no leader is known, and ends after 2 s", () => {
    const lone = new RpcClientHarness({ preset: "failover" });
    lone.begin("write");
    const backoffsMs = Array.from({ length: 10 }, (_, index) => {
      if (index > 0) lone.fire("backoff");
      lone.receive(index % 3, redirect);
      return lone.timers.get("backoff 0")! / 1000;
    });
    expect(backoffsMs).toEqual([20, 40, 80, 160, 320, 320, 320, 320, 320, 320]);
    expect(lone.fire("timeout")).toMatchObject({ type: "info", error: "no-leader" });
    expect([lone.localUs, lone.timers.size]).toEqual([2_000_000, 0]);
  });

  it("tries the next node every 500 ms, and accepts a late response from an earlier node", () => {
    const lone = new RpcClientHarness({ preset: "failover" });
    lone.begin("write");
    lone.fire("timeout");
    lone.fire("timeout");
    expect([lone.localUs, lone.receivers()]).toEqual([1_000_000, [0, 1, 2]]);
    expect(lone.receive(0, { session: 4, id: 1, outcome: "ok", attempt: 1 })).toMatchObject({ type: "ok" });
  });

  it.each(["internal", "rejected", "throttled"] as const)("does not retry the response %s", (error) => {
    const lone = new RpcClientHarness({ preset: "failover" });
    lone.begin("write");
    expect(lone.receive(0, { session: 4, id: 1, outcome: "fail", error })).toMatchObject({
      type: "fail",
      error,
    });
  });
});

describe("an indeterminate response", () => {
  it("ends a read as fail and a write as info", () => {
    const lone = new RpcClientHarness(failover);
    lone.begin("read");
    lone.begin("write");
    const unknown = { outcome: "info", error: "timeout" } as const;
    expect(lone.receive(0, { session: 4, id: 1, ...unknown })).toMatchObject({
      type: "fail",
      error: "timeout",
    });
    expect(lone.receive(0, { session: 14, id: 2, ...unknown })).toMatchObject({ type: "info" });
  });
});

describe("a lost connection", () => {
  it("immediately retries only the calls in flight to that node", () => {
    const lone = new RpcClientHarness(failover);
    lone.begin("read");
    lone.begin("write");
    lone.begin("write");
    lone.receive(0, { session: 14, id: 2, outcome: "redirect", leader: 2 });
    lone.receive(0, { session: 24, id: 3, outcome: "redirect" });
    lone.receivers();
    expect(lone.disconnect(0)).toEqual([]);
    expect(lone.requests()).toMatchObject([{ session: 4, id: 1, to: 1, attempt: 2 }]);
    expect(Object.fromEntries(lone.timers)).toEqual({
      "timeout 0": 100,
      "timeout 1": 100,
      "backoff 2": 20,
      "timeout 2": 1000,
    });
  });

  it("makes a call back off after every node has disconnected", () => {
    const lone = new RpcClientHarness(failover);
    lone.begin("write");
    for (const node of [0, 1, 2]) lone.disconnect(node);
    expect(lone.receivers()).toEqual([0, 1, 2]);
    expect(Object.fromEntries(lone.timers)).toEqual({ "backoff 0": 20, "timeout 0": 1000 });
    lone.fire("backoff");
    expect(lone.receivers()).toEqual([0]);
  });

  it("makes a call with a fixed target back off", () => {
    const lone = new RpcClientHarness(failover, 1);
    lone.begin("read");
    lone.disconnect(1);
    expect(lone.receivers()).toEqual([1]);
    expect(Object.fromEntries(lone.timers)).toEqual({ "backoff 0": 20, "timeout 0": 1000 });
  });

  it("ends a read as fail and a write as info if retries are disabled", () => {
    const lone = new RpcClientHarness({ ...failover, retry: { maxAttempts: 1 } });
    lone.begin("read");
    lone.begin("write");
    expect(lone.disconnect(0)).toMatchObject([
      { call: { session: 4 }, type: "fail", error: "disconnected" },
      { call: { session: 14 }, type: "info", error: "disconnected" },
    ]);
    expect([...lone.timers]).toEqual([]);
  });

  it("clears the leader hint, so the next call goes to another node", () => {
    const lone = new RpcClientHarness(failover);
    lone.begin("read");
    lone.receive(2, { ...redirect, outcome: "ok" });
    lone.disconnect(2);
    lone.receivers();
    lone.begin("read");
    expect(lone.receivers()).toEqual([0]);
  });
});
