// Sweeps the request rate of an M/M/1 queue, and compares the mean latency with the formula 1 / (μ − λ).
import { readFile } from "node:fs/promises";
import { sweep } from "lightcone";

const SERVICE_RATE = 100;

const scenario = await readFile(new URL("queue.yaml", import.meta.url));
const { combinations } = await sweep(scenario, { vary: { rate: ["20/s", "50/s", "80/s"] }, seeds: 10 });

for (const { parameters, metrics } of combinations) {
  const { value, low, high } = metrics["latency mean"];
  const theory = 1000 / (SERVICE_RATE - parseFloat(parameters.rate));
  const interval = `${low.toFixed(1)} to ${high.toFixed(1)}`;
  console.log(
    `${parameters.rate}: ${value.toFixed(1)} ms (95% CI ${interval}), theory ${theory.toFixed(1)} ms`,
  );
}
