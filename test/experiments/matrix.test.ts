import { describe, expect, it } from "vitest";
import {
  classifyCap,
  MATRIX_FAULTS,
  MATRIX_STORES,
  runCell,
  strongestOf,
  type MatrixCell,
} from "../../src/experiments/index.ts";
import { parseScenario } from "../../src/scenario/index.ts";
import { cellScenarioText } from "../../src/experiments/matrix.ts";

function cell(store: string, fault: string): MatrixCell {
  return runCell({ store, fault, seed: "1" });
}

describe("the matrix of stores and faults", () => {
  it("has a valid scenario for every cell", () => {
    for (const store of MATRIX_STORES) {
      for (const fault of MATRIX_FAULTS) {
        const parsed = parseScenario(cellScenarioText(store, fault), "cell.yaml");
        expect(parsed.ok ? [] : parsed.error, `${store.id}, ${fault.id}`).toEqual([]);
      }
    }
  });

  it("computes a cell deterministically", () => {
    expect(cell("causal", "majority")).toEqual(cell("causal", "majority"));
  });

  it("shows the trade-off between linearizability and availability under a partition", () => {
    const raft = ["none", "minority", "majority"].map((fault) => cell("raft", fault));
    expect(raft.map(({ strongest }) => strongest)).toEqual([
      ["linearizable"],
      ["linearizable"],
      ["linearizable"],
    ]);
    expect(raft[2]!.availabilityDuringFault).toBeLessThan(0.5);
    const alone = cell("single-node", "none");
    expect(classifyCap(raft, alone)).toMatchObject({ partitioned: "C", otherwise: "C" });
    const sloppy = ["none", "minority", "majority"].map((fault) => cell("quorum-sloppy", fault));
    expect(sloppy[2]!.availabilityDuringFault).toBe(1);
    expect(sloppy[2]!.verdicts["linearizable"]).toBe("invalid");
    expect(classifyCap(sloppy, alone)).toMatchObject({ partitioned: "A", otherwise: "L" });
  });

  it("counts acknowledged writes that are lost in a split brain", () => {
    expect(cell("async", "majority").lost).toBeGreaterThan(0);
    expect(cell("semi-sync", "majority").lost).toBe(0);
  });

  it("gives no CAP classification while cells are missing", () => {
    expect(classifyCap([cell("raft", "none")], cell("single-node", "none"))).toBeUndefined();
  });
});

describe("the strongest levels that held", () => {
  it("are those not implied by another level that held", () => {
    expect(strongestOf({ linearizable: "valid", sequential: "valid", causal: "valid" })).toEqual([
      "linearizable",
    ]);
    expect(
      strongestOf({ sequential: "invalid", causal: "valid", pram: "valid", "read-your-writes": "valid" }),
    ).toEqual(["causal", "pram"]);
    expect(strongestOf({ sequential: "unknown" })).toEqual([]);
  });
});
