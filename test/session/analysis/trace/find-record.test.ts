import { expect, test } from "vitest";
import {
  recordOfFault,
  recordOfFlight,
  recordOfTimer,
} from "../../../../src/session/analysis/trace/find-record.ts";
import { EventKind } from "../../../../src/runtime/index.ts";
import { columnsOf } from "../records.ts";

const columns = columnsOf([
  { timeUs: 0, node: 0, kind: EventKind.timer, tag: 2 },
  { timeUs: 10, node: 1, peer: 0, cause: 0, tag: 1 },
  { timeUs: 10, node: 2, peer: 0, cause: 0, tag: 1 },
  { timeUs: 10, node: 2, kind: EventKind.timer, tag: 2 },
]);

const flight = {
  from: 0,
  cause: 0,
  tag: 1,
  sentUs: 0,
  arrivesUs: 10,
  willDrop: false,
  blocked: false,
  text: "",
};

test("finds the record that ends a flight by its time, endpoints and cause", () => {
  expect(recordOfFlight(columns, { ...flight, to: 1 })).toBe(1);
  expect(recordOfFlight(columns, { ...flight, to: 2 })).toBe(2);
  expect(recordOfFlight(columns, { ...flight, to: 1, arrivesUs: 11 })).toBe(-1);
});

test("finds no record at the original due time of a timer that was reset", () => {
  expect(recordOfTimer(columns, 2, 2, 10)).toBe(3);
  expect(recordOfTimer(columns, 1, 2, 10)).toBe(-1);
});

test("selects the first of several simultaneous faults", () => {
  const faults = columnsOf([
    { timeUs: 5, node: 0 },
    { timeUs: 10, node: 0, kind: EventKind.fault },
    { timeUs: 10, node: 1, kind: EventKind.fault },
    { timeUs: 10, node: 1 },
  ]);
  expect(recordOfFault(faults, 10)).toBe(1);
  expect(recordOfFault(faults, 5)).toBe(-1);
});
