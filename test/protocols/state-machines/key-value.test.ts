import { describe, expect, it } from "vitest";
import type { ClientRequest, Value } from "../../../src/runtime/index.ts";
import {
  createKeyValue,
  createSessionStore,
  describeRequest,
  execute,
  executeOnce,
  requestErrorOf,
  type Outcome,
} from "../../../src/protocols/state-machine.ts";

function request(f: string, value: Value = null, id = 1, session = 1): ClientRequest {
  return { kind: "Request", session, id, f, key: "x", value };
}

/** Executes the requests in order. Returns the value of each read and the outcome of each other request. */
function resultsOf(...requests: readonly ClientRequest[]): unknown[] {
  const store = createKeyValue();
  return requests.map((one) => {
    const result: Outcome = { outcome: "ok", value: null };
    execute(store, one, result);
    return one.f === "read" ? result.value : result.outcome;
  });
}

describe("key-value", () => {
  it("reads null before the first write, then the last value written", () => {
    expect(resultsOf(request("read"), request("write", 1), request("read"))).toEqual([null, "ok", 1]);
  });

  it("applies a cas only if the expected value is deeply equal", () => {
    expect(
      resultsOf(
        request("cas", [null, 1]),
        request("cas", [2, 3]),
        request("cas", [1, [4]]),
        request("cas", [[4], 5]),
        request("read"),
      ),
    ).toEqual(["ok", "fail", "ok", "ok", 5]);
  });

  it("rejects malformed and unknown operations", () => {
    expect(["read", "write", "cas", "pop"].map((f) => requestErrorOf(request(f)))).toEqual([
      undefined,
      undefined,
      "cas-takes-a-pair",
      "unknown-operation",
    ]);
  });

  it("formats requests compactly", () => {
    const requests = [request("read"), request("write", 7), request("cas", [3, 4])];
    expect(requests.map(describeRequest)).toEqual(["x ?", "x 7", "x 3 to 4"]);
  });
});

describe("sessions", () => {
  it("execute the latest request once, cache its response and ignore older requests", () => {
    const machine = createSessionStore();
    expect(executeOnce(machine, request("cas", [null, 1], 1))).toMatchObject({ outcome: "ok" });
    expect(executeOnce(machine, request("cas", [null, 1], 1))).toMatchObject({ outcome: "ok" });
    expect(executeOnce(machine, request("cas", [null, 2], 2))).toMatchObject({ outcome: "fail" });
    expect(executeOnce(machine, request("cas", [null, 1], 1))).toBeUndefined();
    expect(executeOnce(machine, request("write", 3, 1, 2)), "another session").toMatchObject({
      outcome: "ok",
    });
    expect(machine.store.get("x")).toBe(3);
  });
});
