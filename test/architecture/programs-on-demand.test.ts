import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { protocols } from "../../src/protocols/index.ts";
import { services } from "../../src/services/index.ts";
import type { ScenarioSource, SessionApi } from "../../src/session/index.ts";
import { loadPageEngine } from "./page-engine.ts";

const source = (program: string): ScenarioSource => ({
  file: "small.yaml",
  text: `lightcone: 2\ntitle: Small\ncluster:\n  program: ${program}\nrun:\n  until: 1s\n`,
});

async function begin(): Promise<{ readonly session: SessionApi; readonly names: () => string[] }> {
  const { session, programs: registry } = await loadPageEngine();
  return { session: session.createSession(() => 0), names: () => Object.keys(registry.programs) };
}

describe("a session that begins with few programs", () => {
  it("runs Raft without loading another", async () => {
    const { session, names } = await begin();
    const raft = source("raft");
    expect((await session.open({ ...raft, data: parse(raft.text) as unknown })).ok).toBe(true);
    expect(names()).toEqual(["ping", "raft"]);
  });

  it.each(["chain", "service"])(
    "loads the others for a document that names one of them: %s",
    async (program) => {
      const { session, names } = await begin();
      expect((await session.open(source(program))).ok).toBe(true);
      expect(names()).toContain(program);
    },
  );

  it("says of a wrong document what it says with all of them", async () => {
    const { session } = await begin();
    const opened = await session.open(source("chian"));
    expect(opened.ok).toBe(false);
    const [error] = opened.ok ? [] : opened.error;
    expect(error).toMatchObject({ nearest: "chain" });
    expect(error!.accepted).toEqual(Object.keys({ ...protocols, ...services }));
  });

  it("answers in the order of the calls, also while it loads", async () => {
    const { session } = await begin();
    const opened = session.open(source("chain"));
    const saved = session.save();
    expect((await opened).ok).toBe(true);
    expect((await saved).text).toBe(source("chain").text);
  });

  it("goes from one program to another by an edit of the text", async () => {
    const { session } = await begin();
    await session.open(source("raft"));
    expect((await session.edit({ do: "text", text: source("abd").text })).ok).toBe(true);
    expect(await session.check(source("quorum").text)).toEqual([]);
  });
});
