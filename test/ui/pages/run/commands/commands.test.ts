import { beforeAll, expect, test, vi } from "vitest";
import { commandItems, shareItems } from "../../../../../src/ui/pages/run/commands/commands.ts";
import { faultItems } from "../../../../../src/ui/pages/run/commands/run-items.ts";
import { rankItems } from "../../../../../src/ui/views/search/rank.ts";
import { EventKind } from "../../../../../src/runtime/index.ts";
import { RunData } from "../../../../../src/session/analysis/run-data.ts";
import { usePlayhead } from "../../../../../src/ui/run/state/playhead-store.ts";
import { useRun } from "../../../../../src/ui/run/state/run-store.ts";
import { infoOf } from "../../../../session/analysis/run-info.ts";
import { chunkOf } from "../../../../session/analysis/records.ts";
import { FakeWorker } from "../../../run/engine/fake-worker.ts";

// The UI stores call browser APIs when they are created.
vi.hoisted(() => {
  vi.stubGlobal("matchMedia", () => ({ matches: false, addEventListener() {} }));
  vi.stubGlobal("location", { search: "" });
  vi.stubGlobal("document", { documentElement: { dataset: {} } });
});

beforeAll(() => {
  vi.stubGlobal("Worker", FakeWorker);
  const info = infoOf(["n1", "n2", "n3", "c1"], {
    tags: [{ name: "AppendEntries", family: "append", reply: false }],
  });
  const data = new RunData(info);
  data.append({
    columns: chunkOf([
      { timeUs: 0, node: 0, kind: EventKind.start },
      { timeUs: 90, node: 1, peer: 0, tag: 0, cause: 0 },
    ]),
    notes: [],
    history: [],
    violations: [],
  });
  // Set the playhead before there is a run, so that no request is sent to the engine.
  usePlayhead.setState({ event: 0, timeUs: 10 });
  useRun.setState({ info, data, fingerprint: "0123456789abcdef" });
});

test.each([
  ["copy", "Copy seed"],
  ["copy link", "Copy link to this time"],
  ["copy command", "Copy command"],
  ["copy fingerprint", "Copy fingerprint"],
  ["download", "Download run"],
  ["download scenario", "Download scenario"],
  ["open", "Open a file"],
  ["verdict", "Show the verdicts"],
  ["seed", "Copy seed"],
  ["another seed", "Another seed"],
  ["drop", "Drop AppendEntries n1 to n2, sent at 0 s"],
  ["crash n2", "Crash n2"],
  ["pause n3", "Pause n3"],
  ["isolate n1", "Isolate n1 from all others"],
  ["cut n1 n2", "Cut n1 to n2"],
  ["heal", "Heal all"],
  ["partition", "Partition: choose the sides"],
  ["compare", "Compare with another run"],
  ["save", "Share and save this run"],
  ["share", "Share and save this run"],
])("%s finds: %s", (search, title) => {
  const all = [...commandItems(false), ...shareItems(), ...faultItems()];
  expect(rankItems(search, all)[0]?.title).toBe(title);
});
