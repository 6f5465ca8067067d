import { expect, it } from "vitest";
import { createAppendList, foldList, retainedLength, pushTo } from "../../src/base/index.ts";
import { createWindow, findOriginal, addIdempotencyKey } from "../../src/rpc/index.ts";
import type { Disk } from "../../src/runtime/index.ts";

const requestOf = (operationId: number, id = operationId) => ({ session: 0, id, operationId });

/** Returns a fake disk on which every write is immediately durable. */
function createDisk() {
  const files: Record<string, ReturnType<typeof createAppendList<unknown>>> = {};
  const disk: Pick<Disk, "append" | "compact"> = {
    append: (file, value) => pushTo((files[file] ??= createAppendList()), value),
    compact: (file, count, result) => foldList(files[file]!, count, result),
  };
  return { disk: disk as Disk, durable: { cells: {}, files } };
}

it("releases expired keys and restores the others after a restart", () => {
  const { disk, durable } = createDisk();
  const window = createWindow(100);
  for (let nowUs = 0; nowUs < 10_000; nowUs++) {
    expect(findOriginal(window, requestOf(nowUs), nowUs)).toBeUndefined();
    addIdempotencyKey(window, requestOf(nowUs), nowUs, disk);
  }
  expect(window.byKey.size).toBe(100);
  const restored = createWindow(100, durable);
  expect(retainedLength(restored.entries)).toBeLessThan(2000);
  expect(findOriginal(restored, requestOf(9900), 10_000)).toBeUndefined();
  expect(findOriginal(restored, requestOf(9901), 10_000)?.id).toBe(9901);
});

it("keeps a key that was added again after it had expired", () => {
  const { disk, durable } = createDisk();
  const window = createWindow(100);
  addIdempotencyKey(window, requestOf(7, 1), 0, disk);
  expect(findOriginal(window, requestOf(7), 100)).toBeUndefined();
  addIdempotencyKey(window, requestOf(7, 2), 100, disk);
  expect(findOriginal(createWindow(100, durable), requestOf(7), 150)?.id).toBe(2);
});

it("expires a key that was added after a backward clock step before the older ones", () => {
  const window = createWindow(100);
  addIdempotencyKey(window, requestOf(1), 5000, undefined);
  addIdempotencyKey(window, requestOf(2), 0, undefined);
  expect([99, 100].map((nowUs) => findOriginal(window, requestOf(2), nowUs)?.id)).toEqual([2, undefined]);
});
