#!/usr/bin/env bash
# In @opentelemetry/sampler-jaeger-remote 0.222.0, `defaultLowerBoundTracesPerSecond` has no effect.
#
# Guess: the sampler uses only the probabilities of a strategy. It held.
#
# Jaeger's per-operation strategy has this field so that rare operations are still traced. With a lower bound of 10 traces per second
# and a probability of 0, none of 100 spans in two seconds is sampled. An operation with its own probability of 1 shows that the strategy was loaded.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund @opentelemetry/api@1.9.1 @opentelemetry/sdk-trace-base@2.12.2 @opentelemetry/sampler-jaeger-remote@0.222.0

cat >check.cjs <<'JS'
const assert = require("node:assert/strict");
const { createServer } = require("node:http");
const { setTimeout } = require("node:timers/promises");
const { JaegerRemoteSampler } = require("@opentelemetry/sampler-jaeger-remote");
const { AlwaysOffSampler, BasicTracerProvider } = require("@opentelemetry/sdk-trace-base");

const operationSampling = {
  defaultSamplingProbability: 0,
  defaultLowerBoundTracesPerSecond: 10,
  perOperationStrategies: [{ operation: "listed", probabilisticSampling: { samplingRate: 1 } }],
};
const server = createServer((_, response) => response.end(JSON.stringify({ strategyType: "PROBABILISTIC", operationSampling })));
server.listen(0, "127.0.0.1", async () => {
  const endpoint = `http://127.0.0.1:${server.address().port}`;
  const sampler = new JaegerRemoteSampler({ endpoint, serviceName: "shop", poolingInterval: 100, initialSampler: new AlwaysOffSampler() });
  const tracer = new BasicTracerProvider({ sampler }).getTracer("check");
  await setTimeout(1500);
  const sampled = { listed: 0, rare: 0 };
  for (let i = 0; i < 100; i++) {
    for (const name of Object.keys(sampled)) sampled[name] += tracer.startSpan(name).isRecording();
    await setTimeout(20);
  }
  console.log("sampler-jaeger-remote 0.222.0, sampled of 100 spans:", sampled);
  assert.deepEqual(sampled, { listed: 100, rare: 0 });
  process.exit();
});
JS
node check.cjs
