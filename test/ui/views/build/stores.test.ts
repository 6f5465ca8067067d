import { expect, test } from "vitest";
import { createSession } from "../../../../src/session/index.ts";
import { componentNamed, PALETTE, STORES, withStoreProgram } from "../../../../src/ui/views/build/systems.ts";

const SHOP = {
  lightcone: 2,
  title: "Shop",
  services: { api: { calls: "db" }, db: { ...PALETTE.store, options: { initialLeader: "db1" } } },
  clients: { people: { ...PALETTE.clients, calls: "api" } },
  run: { until: "4s" },
};

test.each(STORES)("a store that is changed to %s serves requests", async (program) => {
  const data = withStoreProgram(SHOP, componentNamed(SHOP, "db")!, program);
  expect(componentNamed(data, "db")).toMatchObject({ kind: "store", settings: { program } });
  const session = createSession(() => 0);
  const opened = await session.open({ file: "shop.yaml", text: JSON.stringify(data) });
  expect(opened.ok ? [] : opened.error).toEqual([]);
  while (!(await session.advance(50)).done);
  const { requests, warnings = [] } = await session.evaluate();
  expect(warnings.join()).not.toContain("does not support");
  expect(requests.succeeded / requests.started).toBeGreaterThan(0.8);
});
