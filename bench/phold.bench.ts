import { measure, scaled } from "./measure.ts";
import { createPholdSimjs, runPhold, runPholdBare } from "./models/phold.ts";
import { loadSimjs } from "./models/simjs.ts";
import { reportSpeed } from "./row.ts";

const runSimjs = createPholdSimjs(await loadSimjs());
const units = scaled(1_000_000);

for (const { level, atLeast, besideSimjs, besideBare } of [
  { level: "off", atLeast: 5e6, besideSimjs: 2, besideBare: 0.5 },
  { level: "full", atLeast: 3e6, besideSimjs: 1.4, besideBare: 0.55 },
] as const) {
  const { ours, peer, bare } = await measure({
    ours: { units, work: () => runPhold(units, level).fingerprint() },
    peer: { units, work: () => runSimjs(units) },
    bare: { units, work: () => runPholdBare(units, level) },
  });
  reportSpeed(`W1 PHOLD, trace ${level}`, "events/s", ours, atLeast, [
    { name: "simjs", speed: peer, atLeast: besideSimjs },
    { name: "bare loop", speed: bare, atLeast: besideBare },
  ]);
}
