import { describe, expect, it } from "vitest";
import { checkBoundedStaleness, type StalenessBound } from "../../src/checkers/index.ts";
import { toOperations } from "../../src/history/index.ts";
import { entriesOf } from "./entries.ts";

const OLD = `0 invoke write 1
  0 ok write 1
  0 invoke write 2
  0 ok write 2
  1 invoke write 3
  1 ok write 3
  2 invoke read
  2 ok read 1`;

function checkText(
  text: string,
  bound: StalenessBound,
  stepUs?: number,
): ReturnType<typeof checkBoundedStaleness> {
  const times = (index: number): object => (stepUs === undefined ? {} : { timeUs: index * stepUs });
  const entries = entriesOf(text, "x").map((entry, index) => ({ ...entry, ...times(index) }));
  return checkBoundedStaleness(toOperations(entries), bound);
}

describe("bounded staleness", () => {
  it("is invalid beyond the bound, and the witness lists the writes that the read missed", () => {
    const { verdict, why, witness } = checkText(OLD, { versions: 1 }, 1000);
    expect(verdict).toBe("invalid");
    expect(why).toBe(
      "When read x = 1 by process 2 began, 2 newer values had been written and acknowledged, the first of them 3ms earlier.",
    );
    expect(witness!.operations.map(({ input }) => input)).toEqual([1, 2, 3, null]);
    expect(witness!.relations.map(({ kind }) => kind)).toEqual(["reads from", "real time", "real time"]);
  });

  it("is valid at the bound", () => {
    expect(checkText(OLD, { versions: 2 }, 1000).verdict).toBe("valid");
    expect(checkText(OLD, { us: 3000 }, 1000).verdict).toBe("valid");
    expect(checkText(OLD, { us: 2999 }, 1000).verdict).toBe("invalid");
  });

  it("checks a version bound without timestamps, but reports a time bound as unknown", () => {
    expect(checkText(OLD, { versions: 1 }).verdict).toBe("invalid");
    expect(checkText(OLD, { us: 1 }).verdict).toBe("unknown");
  });

  it("is unknown if values do not identify their writes", () => {
    const appended = `0 invoke write "a"\n0 ok write "a"\n0 invoke append "b"\n0 ok append "b"\n1 invoke read\n1 ok read "a"`;
    expect(checkText(appended, { versions: 0 }).verdict).toBe("unknown");
  });

  it("is unknown if the age of one read cannot be determined, unless another exceeds the bound", () => {
    const unwritten = `${OLD}\n2 invoke read\n2 ok read 9`;
    for (const text of [unwritten, `${unwritten}\n0 invoke write 9\n0 ok write 9`]) {
      expect(checkText(text, { versions: 2 }).verdict).toBe("unknown");
      expect(checkText(text, { versions: 1 }).verdict).toBe("invalid");
    }
  });

  it("is valid if there are no reads", () => {
    expect(checkText("", { versions: 0 }).verdict).toBe("valid");
  });
});
