import { expect, test } from "vitest";
import { StepColumns } from "../../src/history/formats/step-columns.ts";
import {
  readRecording,
  toOperations,
  visitSteps,
  type MicroOperation,
  type Operation,
  type Value,
} from "../../src/history/index.ts";

const VALUES: readonly (readonly MicroOperation[])[] = [
  [],
  [
    ["r", "x", null],
    ["w", 7, -3],
    ["append", "y", { of: [1, "two"] }],
  ],
  [["r", "x", [1, 2, 3]]],
  [["r", "x", [1]]],
  [["r", "x", []]],
  [["r", "x", [1, 2, 3, 4]]],
  // Neither list is a prefix of the other, so both are stored.
  [["r", "x", [1, 5, 3]]],
  [["r", "x", 2 ** 40]],
  [["r", "x", [1, 2, 3]]],
];

test("returns steps as they were added", () => {
  const steps = new StepColumns();
  const handles = VALUES.map((value) => steps.add(value as unknown as Value)!);
  expect(handles.map((place) => steps.read(place))).toEqual(VALUES);
});

test("does not store values that are not lists of steps, or steps with compound keys", () => {
  const steps = new StepColumns();
  expect([null, 3, [1], [["r", "x"]], [["r", ["a", "x"], null]]].map((value) => steps.add(value))).toEqual(
    Array(5).fill(undefined),
  );
});

test("stores steps across multiple pages", () => {
  const steps = new StepColumns();
  const written = Array.from({ length: 23_000 }, (_, at): MicroOperation[] => [["w", at % 7, at]]);
  const handles = written.map((value) => steps.add(value)!);
  expect(handles.map((place) => steps.read(place))).toEqual(written);
});

test("an operation stored in columns can be copied like a plain object", () => {
  const text = [
    '{"type":"invoke","process":0,"f":"txn","value":[["r","x",null],["append","x",1]]}',
    '{"type":"ok","process":0,"f":"txn","value":[["r","x",[]],["append","x",1]]}',
  ].join("\n");
  const read = readRecording(text, "history.jsonl");
  const [operation] = toOperations(read.ok ? read.value.entries : []);
  expect({ ...operation }).toMatchObject({
    f: "txn",
    type: "ok",
    input: [
      ["r", "x", null],
      ["append", "x", 1],
    ],
    output: [
      ["r", "x", []],
      ["append", "x", 1],
    ],
  });
});

test("visits the same steps whether or not an operation is stored in columns", () => {
  const text = [
    '{"type":"invoke","process":0,"f":"txn","value":[["r","x",null],["append","x",3]]}',
    '{"type":"ok","process":0,"f":"txn","value":[["r","x",[1,2]],["append","x",3]]}',
    '{"type":"invoke","process":0,"f":"txn","value":[["r","x",null],["r","y",null]]}',
    '{"type":"ok","process":0,"f":"txn","value":[["r","x",[1]],["r","y",null]]}',
    '{"type":"invoke","process":0,"f":"txn","value":[["r","x",null]]}',
    '{"type":"info","process":0,"f":"txn","value":[["r","x",[1]]]}',
  ].join("\n");
  const read = readRecording(text, "history.jsonl");
  const operations = toOperations(read.ok ? read.value.entries : []);
  const wanted = [
    [
      ["r", "x", [1, 2]],
      ["append", "x", 3],
    ],
    [
      ["r", "x", [1]],
      ["r", "y", null],
    ],
    [["r", "x", null]],
  ];
  expect(operations.map(stepsOf)).toEqual(wanted);
  expect(operations.map((operation) => stepsOf({ ...operation }))).toEqual(wanted);
});

function stepsOf(operation: Operation): Value[] {
  const steps: Value[] = [];
  visitSteps(operation, (f, key, value, length) =>
    steps.push([f, key, Array.isArray(value) ? value.slice(0, length) : value]),
  );
  return steps;
}
