import { expect, it } from "vitest";
import { firstScenario, scenarioFile } from "../../src/ui/shared/catalog/scenarios.ts";
import { loadWebEngine } from "./web-engine.ts";

it("opens the first scenario without loading any on-demand module", async () => {
  const { session: sessions, scenario } = await loadWebEngine();
  const { file, text, data } = (await scenarioFile(firstScenario!.name))!;
  expect(scenario.parseScenario(text, file, { data })).toMatchObject({ ok: true });
  const session = sessions.createSession(() => 0);
  expect(await session.open({ file, text, data })).toMatchObject({ ok: true });
  expect((await session.advance(10)).events).toBeGreaterThan(0);
});
