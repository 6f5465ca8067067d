import { expect, it } from "vitest";
import { parseIsoDateUs } from "../../src/history/normalize/date-us.ts";

it.each([
  "1970-01-01T00:00:00Z",
  "2000-02-29T23:59:59.123Z",
  "1999-03-01T00:00:00+05:30",
  "2031-12-31T12:00:00-0800",
])("parses %s to the same time as Date.parse", (text) => {
  expect(parseIsoDateUs(text)).toBe(Date.parse(text) * 1000);
});

it("rejects text without a full date and time, and accepts log-style timestamps", () => {
  expect([
    parseIsoDateUs("soon"),
    parseIsoDateUs("2031-02-03"),
    parseIsoDateUs("2031-02-03 04:05:06,007"),
  ]).toEqual([undefined, undefined, Date.parse("2031-02-03T04:05:06.007Z") * 1000]);
});
