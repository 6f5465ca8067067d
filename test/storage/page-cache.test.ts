import { expect, it } from "vitest";
import { accessPage, createPageCache, NEEDS_READ } from "../../src/storage/page-cache.ts";

it("keeps a hot page while cold pages pass through", () => {
  const cache = createPageCache(3, 0);
  const read = (page: number): number => accessPage(cache, page, "preloaded", false, () => 0);
  expect(read(0)).toBe(NEEDS_READ);
  for (let cold = 1; cold < 20; cold++) expect([read(0), read(cold)]).toEqual([0, NEEDS_READ]);
});
