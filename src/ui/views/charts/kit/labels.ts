import { formatInteger } from "../../../shared/format/time.ts";
import type { Wish } from "./thin-labels.ts";

/** Formats a value with three significant digits, two below 0.1, or as an integer from 100: `0.025`, `8.4`, `1,050`. */
export function formatValue(value: number): string {
  const size = Math.abs(value);
  return size >= 100 ? formatInteger(value) : String(Number(value.toPrecision(size < 0.1 ? 2 : 3)));
}

/**
 * Returns a center for each label such that no two overlap, their order is kept and the sum of the squared
 * displacements is minimal (pool adjacent violators). Labels stay within [from, to] if they fit.
 */
export function spread(wishes: readonly Wish[], from: number, to: number): number[] {
  const order = Array.from(wishes.keys()).sort((a, b) => wishes[a]!.at - wishes[b]!.at);
  const blocks: { members: number[]; size: number; startSum: number }[] = [];
  const startOf = ({ members, size, startSum }: (typeof blocks)[number]): number =>
    Math.max(from, Math.min(to - size, startSum / members.length));
  for (const index of order) {
    const { at, size } = wishes[index]!;
    let block = { members: [index], size, startSum: at - size / 2 };
    for (let last = blocks.at(-1); last && startOf(last) + last.size > startOf(block); last = blocks.at(-1)) {
      blocks.pop();
      block = {
        members: [...last.members, ...block.members],
        size: last.size + block.size,
        startSum: last.startSum + block.startSum - last.size * block.members.length,
      };
    }
    blocks.push(block);
  }
  const centers = new Array<number>(wishes.length);
  for (const block of blocks) {
    let start = startOf(block);
    for (const index of block.members) {
      centers[index] = start + wishes[index]!.size / 2;
      start += wishes[index]!.size;
    }
  }
  return centers;
}
