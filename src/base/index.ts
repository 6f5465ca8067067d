export {
  createAppendList,
  forkList,
  retainedLength,
  isAppendList,
  lastOf,
  packList,
  pushTo,
  truncate,
  valueAt,
  valuesOf,
  type AppendList,
} from "./collections/append-list.ts";
export * from "./assert.ts";
export * from "./clamp.ts";
export * from "./math.ts";
export * from "./memoize.ts";
export * from "./clone.ts";
export * from "./collections/count-leading.ts";
export * from "./text/format-text.ts";
export * from "./text/decode-utf8.ts";
export * from "./collections/dense-map.ts";
export * from "./collections/map-kinds.ts";
export * from "./text/labels.ts";
export * from "./text/variant-labels.ts";
export * from "./collections/arrays.ts";
export * from "./collections/fifo.ts";
export * from "./collections/fold-list.ts";
export * from "./text/format-list.ts";
export * from "./text/format-numbers.ts";
export {
  createDigest,
  formatDigest,
  hashText,
  hashToUnit,
  hashValue,
  mix,
  mixFour,
  mixString,
  mixValue,
  type Digest,
} from "./hash.ts";
export * from "./collections/add-to-group.ts";
export * from "./collections/heap.ts";
export * from "./collections/reachable.ts";
export * from "./collections/slab.ts";
export * from "./histogram.ts";
export * from "./input-error.ts";
export { growInt32Array, IntList } from "./collections/int-list.ts";
export * from "./records.ts";
export * from "./leading-role.ts";
export * from "./text/nearest-name.ts";
export * from "./statistics.ts";
export * from "./collections/packed-records.ts";
export * from "./collections/persistent-map.ts";
export * from "./collections/varint.ts";
export * from "./quantity.ts";
export * from "./rates-and-sizes.ts";
export * from "./rate-curve.ts";
export * from "./result.ts";
export * from "./seed.ts";
export * from "./text/shell-quote.ts";
export { sortedKeys } from "./collections/sorted-keys.ts";
export * from "./text/svg-text.ts";
export * from "./expressions/evaluate.ts";
export * from "./expressions/expression.ts";
