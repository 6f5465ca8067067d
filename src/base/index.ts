export {
  blocksOf,
  createAppendList,
  forkList,
  heldLength,
  isAppendList,
  lastOf,
  pushTo,
  truncate,
  valueAt,
  valuesOf,
  type AppendList,
} from "./append-list.ts";
export * from "./assert.ts";
export * from "./clone.ts";
export * from "./count-leading.ts";
export { counted, groupDigits } from "./counted.ts";
export * from "./csv-line.ts";
export * from "./decode-utf8.ts";
export * from "./dense-map.ts";
export * from "./deterministic-math.ts";
export * from "./disconnect-words.ts";
export * from "./drop-first.ts";
export * from "./fault-words.ts";
export * from "./fifo.ts";
export * from "./fold-list.ts";
export * from "./format-list.ts";
export * from "./format-time.ts";
export {
  createDigest,
  formatDigest,
  hashText,
  hashValue,
  mix,
  mixFour,
  mixString,
  mixValue,
  type Digest,
} from "./hash.ts";
export * from "./group-by.ts";
export * from "./heap.ts";
export * from "./histogram.ts";
export * from "./input-error.ts";
export { grown, IntList } from "./int-list.ts";
export * from "./leading-role.ts";
export * from "./nearest-name.ts";
export * from "./percent.ts";
export * from "./percentile.ts";
export * from "./persistent-map.ts";
export * from "./power.ts";
export * from "./push-all.ts";
export * from "./quantity.ts";
export * from "./rate-curve.ts";
export * from "./result.ts";
export * from "./same.ts";
export * from "./seed.ts";
export * from "./setting-words.ts";
export * from "./shorten.ts";
export * from "./shell-word.ts";
export { recordOf } from "./record-of.ts";
export { sortedKeys } from "./sorted-keys.ts";
export * from "./statistics.ts";
export * from "./svg-text.ts";
export * from "./take.ts";
export * from "./with-item.ts";
