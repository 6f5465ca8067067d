import { expect, test } from "vitest";
import { formatTime } from "../../../../src/base/index.ts";
import { MAX_SPEED, MIN_SPEED, formatSpeed } from "../../../../src/ui/shared/format/speed.ts";
import { sliderToSpeed, speedToSlider } from "../../../../src/ui/shared/format/speed-slider.ts";
import {
  axisDigits,
  formatClock,
  formatInteger,
  formatTimestamp,
  formatSeconds,
  keepUnits,
} from "../../../../src/ui/shared/format/time.ts";

test("keeps a number with its unit, but not with other words", () => {
  expect(keepUnits("At 5 s, 3 servers take 20 ms.")).toBe("At 5\u00A0s, 3 servers take 20\u00A0ms.");
});

test("groups the digits of counts and clock times", () => {
  expect([0, 999, 1_000, 12_431, 1_234_567].map(formatInteger)).toEqual([
    "0",
    "999",
    "1,000",
    "12,431",
    "1,234,567",
  ]);
  expect([0, 2_173_000, 59_999_999.7].map(formatClock)).toEqual(["0.000 000", "2.173 000", "59.999 999"]);
});

test("truncates a time instead of rounding it up", () => {
  expect(formatSeconds(1_999_999)).toBe("1.999");
  expect(formatSeconds(2_145_300, 6)).toBe("2.145300");
});

test("formats a duration with a suitable unit", () => {
  expect([40, 1_500, 133_000, 1_250_000, 90_000_000, 12_000_000_000].map(formatTime)).toEqual([
    "40 µs",
    "1.5 ms",
    "133 ms",
    "1.25 s",
    "90 s",
    "200 min",
  ]);
});

test("gives axis labels as many decimals as their step requires", () => {
  expect([10_000_000, 1_000_000, 500_000, 50_000, 20_000, 100].map(axisDigits)).toEqual([0, 0, 1, 2, 2, 4]);
});

test("formats speeds below 1 as fractions", () => {
  expect([0.01, 0.001, 1, 2.5, 1000].map(formatSpeed)).toEqual(["1/100×", "1/1000×", "1×", "2.5×", "1000×"]);
});

test("maps speeds to a bounded logarithmic slider with round values", () => {
  expect([MIN_SPEED, 1, MAX_SPEED].map(speedToSlider)).toEqual([-3, 0, 3]);
  expect([-3, -1.7, 0, 0.69, 3].map(sliderToSpeed)).toEqual([0.001, 1 / 50, 1, 5, 1000]);
});

test("formats a timestamp without trailing zeros", () => {
  expect([3_102_500, 2_000_000, 105].map(formatTimestamp)).toEqual(["3.1025 s", "2 s", "0.000105 s"]);
});
