export {
  createAppendList,
  forkList,
  retainedLength,
  isAppendList,
  lastOf,
  pushTo,
  truncate,
  valueAt,
  valuesOf,
  type AppendList,
} from "./collections/append-list.ts";
export * from "./assert.ts";
export * from "./clamp.ts";
export * from "./clone.ts";
export * from "./collections/count-leading.ts";
export { pluralize, groupDigits } from "./text/pluralize.ts";
export * from "./text/decode-utf8.ts";
export * from "./collections/dense-map.ts";
export * from "./deterministic-math.ts";
export * from "./text/disconnect-labels.ts";
export * from "./collections/drop-first.ts";
export * from "./text/fault-labels.ts";
export * from "./collections/fifo.ts";
export * from "./collections/fold-list.ts";
export * from "./text/format-list.ts";
export * from "./text/format-time.ts";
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
export * from "./collections/group-by.ts";
export * from "./collections/heap.ts";
export * from "./histogram.ts";
export * from "./input-error.ts";
export { growInt32Array, IntList } from "./collections/int-list.ts";
export * from "./records.ts";
export * from "./leading-role.ts";
export * from "./text/nearest-name.ts";
export * from "./text/percent.ts";
export * from "./percentile.ts";
export * from "./collections/persistent-map.ts";
export * from "./collections/push-all.ts";
export * from "./quantity.ts";
export * from "./rate-curve.ts";
export * from "./result.ts";
export * from "./deep-equal.ts";
export * from "./seed.ts";
export * from "./text/setting-labels.ts";
export * from "./text/shorten.ts";
export * from "./text/shell-quote.ts";
export { recordOf } from "./collections/record-of.ts";
export { sortedKeys } from "./collections/sorted-keys.ts";
export * from "./statistics.ts";
export * from "./text/svg-text.ts";
export * from "./collections/take.ts";
export * from "./collections/with-item.ts";
