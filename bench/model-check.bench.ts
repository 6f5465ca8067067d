import { ModelChecker } from "../src/experiments/index.ts";
import { loadPrograms, parseScenario } from "../src/scenario/index.ts";
import { isQuick, speedOf } from "./measure.ts";
import { buildSpinModel } from "./models/two-phase-spin.ts";
import { reportFigure, reportMissing, reportSeconds, reportSpeed } from "./row.ts";

await loadPrograms();

function explore(managers: number, symmetry: boolean): { readonly states: number; readonly bytes: number } {
  const text = `lightcone: 2
title: Two-phase commit
cluster: { nodes: ${managers + 1}, program: two-phase-commit }
run: { until: 1s }
modelCheck: { messages: set, symmetry: ${symmetry} }`;
  const scenario = parseScenario(text, "two-phase.yaml");
  if (!scenario.ok) throw new Error(JSON.stringify(scenario.error));
  const exploration = new ModelChecker(scenario.value);
  exploration.advance(Infinity);
  const { states } = exploration.finish("complete");
  return { states, bytes: exploration.bytes / states };
}

function timed<T>(work: () => T): readonly [seconds: number, result: T] {
  const start = performance.now();
  const result = work();
  return [(performance.now() - start) / 1_000, result];
}

const managers = isQuick ? 7 : 8;
const runs = isQuick ? 2 : 5;
const name = `two-phase commit, ${managers} managers, every state`;
const spin = buildSpinModel(managers);

// Alternate the two, so that machine noise affects both equally. The first round is a warm-up.
const [ours, theirs]: [number[], number[]] = [[], []];
let [states, bytes, spinBytes] = [0, 0, 0];
for (let run = -1; run < runs; run++) {
  const [seconds, found] = timed(() => explore(managers, false));
  const [spinSeconds, spinFound] = timed(() => spin?.search());
  if (spinFound !== undefined && spinFound.states !== found.states)
    throw new Error(`${found.states} states, and spin has ${spinFound.states}`);
  ({ states, bytes } = found);
  spinBytes = spinFound?.bytes ?? 0;
  if (run < 0) continue;
  ours.push(seconds);
  theirs.push(spinSeconds);
}
const peers = spin === undefined ? [] : [{ name: "spin", speed: speedOf(states, theirs), atLeast: 0.7 }];
reportSpeed(name, "states/s", speedOf(states, ours), 200_000, peers);
const comparison = spin === undefined ? "" : `spin ${Math.round(spinBytes)}`;
reportFigure({ what: "the same, memory", value: bytes, unit: "bytes per state", atMost: 250, comparison });
if (spin === undefined) reportMissing("spin on the same model", "spin or gcc is not installed");
spin?.remove();

const symmetric = Array.from({ length: runs + 1 }, () => timed(() => explore(12, true)));
const [, last] = symmetric.at(-1)!;
if (last.states !== 6_656) throw new Error(`${last.states} states by symmetry, not 6656`);
const seconds = symmetric.slice(1).map(([took]) => took);
reportSeconds("two-phase commit, 12 managers by symmetry", speedOf(1, seconds), 1);
