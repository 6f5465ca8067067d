/** Returns the bytes in use after full garbage collection, including buffers outside the JavaScript heap. */
function usedBytes(): number {
  for (let round = 0; round < 4; round++) globalThis.gc?.();
  const { heapUsed, external } = process.memoryUsage();
  return heapUsed + external;
}

/** Returns the number of bytes retained by the result of `make`. */
export function measureRetainedBytes(make: () => object): number {
  const before = usedBytes();
  const held = [make()];
  const bytes = usedBytes() - before;
  held.length = 0;
  return bytes;
}
