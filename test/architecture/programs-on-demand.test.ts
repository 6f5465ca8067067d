import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { protocols } from "../../src/protocols/index.ts";
import { services } from "../../src/services/index.ts";
import type { ScenarioSource, SessionApi } from "../../src/session/index.ts";
import { loadWebEngine } from "./web-engine.ts";

const source = (program: string): ScenarioSource => ({
  file: "small.yaml",
  text: `lightcone: 2\ntitle: Small\ncluster:\n  program: ${program}\nrun:\n  until: 1s\n`,
});

async function begin(): Promise<{ readonly session: SessionApi; readonly names: () => string[] }> {
  const { session, programs: registry } = await loadWebEngine();
  return { session: session.createSession(() => 0), names: () => Object.keys(registry.programs) };
}

describe("a session that loads programs on demand", () => {
  it("runs Raft without loading other programs", async () => {
    const { session, names } = await begin();
    const raft = source("raft");
    expect((await session.open({ ...raft, data: parse(raft.text) as unknown })).ok).toBe(true);
    expect(names()).toEqual(["ping", "raft"]);
  });

  it.each(["chain", "service"])("loads the other programs when a scenario uses one: %s", async (program) => {
    const { session, names } = await begin();
    expect((await session.open(source(program))).ok).toBe(true);
    expect(names()).toContain(program);
  });

  it("reports the same error for an invalid scenario as with all programs loaded", async () => {
    const { session } = await begin();
    const opened = await session.open(source("chian"));
    expect(opened.ok).toBe(false);
    const [error] = opened.ok ? [] : opened.error;
    expect(error).toMatchObject({ nearest: "chain" });
    expect(error!.accepted).toEqual(Object.keys({ ...protocols, ...services }));
  });

  it("responds in call order, even while loading", async () => {
    const { session } = await begin();
    const opened = session.open(source("chain"));
    const saved = session.save();
    expect((await opened).ok).toBe(true);
    expect((await saved).text).toBe(source("chain").text);
  });

  it("switches programs when the scenario text is edited", async () => {
    const { session } = await begin();
    await session.open(source("raft"));
    expect((await session.edit({ do: "text", text: source("abd").text })).ok).toBe(true);
    expect(await session.check(source("quorum").text)).toEqual([]);
  });
});
