import { expect, it } from "vitest";
import { describeElements } from "../../../src/checkers/index.ts";
import { toOperations } from "../../../src/history/index.ts";
import { entriesOf } from "../entries.ts";

it("reports queue elements that were lost, duplicated or never enqueued", () => {
  const enqueues = [1, 2, 3].map((element) => `0 invoke enqueue ${element}\n0 ok enqueue ${element}`);
  const text = `${enqueues.join("\n")}\n0 invoke enqueue 4\n0 info enqueue 4
    1 invoke dequeue\n1 ok dequeue 1\n1 invoke dequeue\n1 ok dequeue 1\n1 invoke dequeue\n1 ok dequeue 9`;
  const report = describeElements(toOperations(entriesOf(`${text}\n2 invoke drain\n2 ok drain [3,4]`)));
  expect(report).toMatchObject({
    attempted: 4,
    acknowledged: 3,
    taken: 3,
    lost: 1,
    duplicated: 1,
    unexpected: 1,
  });
  expect(report.elements).toEqual([
    { element: 1, outcome: "taken", add: 0, firstRead: 4, lastRead: 5, isStale: false, duplicated: 5 },
    { element: 2, outcome: "lost", add: 1, isStale: false },
    { element: 9, outcome: "unexpected", firstRead: 6, lastRead: 6, isStale: false },
  ]);
  expect(describeElements(toOperations(entriesOf(text)))).toMatchObject({ lost: 0, neverRead: 3 });
});

it("counts each copy of a value that was enqueued several times", () => {
  const enqueues = "0 invoke enqueue 1\n0 ok enqueue 1\n".repeat(4);
  const text = `${enqueues}${"1 invoke dequeue\n1 ok dequeue 1\n".repeat(2)}`;
  const counts = (history: string) => describeElements(toOperations(entriesOf(history.trim())));
  expect(counts(text)).toMatchObject({ attempted: 4, taken: 2, neverRead: 2, lost: 0, duplicated: 0 });
  expect(counts(`${text}2 invoke drain\n2 ok drain []`)).toMatchObject({ taken: 2, neverRead: 0, lost: 2 });
});

it("does not report an element as lost because another queue was found empty", () => {
  const lost = (emptyQueue: string): number => {
    const enqueue = entriesOf("0 invoke enqueue 1\n0 ok enqueue 1", "a");
    const dequeue = entriesOf("1 invoke dequeue\n1 ok dequeue null", emptyQueue);
    return describeElements(toOperations([...enqueue, ...dequeue])).lost;
  };
  expect([lost("a"), lost("b")]).toEqual([1, 0]);
});
