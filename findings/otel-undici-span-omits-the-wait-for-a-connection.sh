#!/usr/bin/env bash
# With @opentelemetry/instrumentation-undici 0.37.0 and undici 8.14.1, a client span omits the time that its request waits for a connection of the pool.
#
# Guess: the span starts with the call, as it does with @opentelemetry/instrumentation-http 0.303.0 and an http.Agent. It missed.
#
# Two concurrent requests share one connection to a server that takes 600 ms. The second takes about 1,200 ms in both clients.
# The spans of http.Agent last about 600 and 1,200 ms, and those of undici about 600 ms each. An exhausted undici pool thus looks like work in the caller.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund @opentelemetry/api@1.10.0 @opentelemetry/sdk-trace@3.2.0 @opentelemetry/instrumentation-undici@0.37.0 @opentelemetry/instrumentation-http@0.303.0 undici@8.14.1

cat >check.cjs <<'JS'
const assert = require("node:assert/strict");
const { setTimeout: sleep } = require("node:timers/promises");
const { SpanKind } = require("@opentelemetry/api");
const { HttpInstrumentation } = require("@opentelemetry/instrumentation-http");
const { UndiciInstrumentation } = require("@opentelemetry/instrumentation-undici");
const { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } = require("@opentelemetry/sdk-trace");

const exporter = new InMemorySpanExporter();
const provider = new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] });
for (const instrumentation of [new HttpInstrumentation(), new UndiciInstrumentation()]) instrumentation.setTracerProvider(provider);
const http = require("node:http");
const { Pool } = require("undici");

/** Returns the elapsed time of two concurrent calls, and the durations of their spans, in multiples of 600 ms. */
async function measure(call) {
  exporter.reset();
  const start = performance.now();
  await Promise.all([call(), call()]);
  const elapsed = Math.round((performance.now() - start) / 600);
  await sleep(100);
  const spans = exporter.getFinishedSpans().filter(({ kind }) => kind === SpanKind.CLIENT);
  return { elapsed, spans: spans.map(({ duration: [seconds, ns] }) => Math.round((seconds * 1e3 + ns / 1e6) / 600)) };
}

const server = http.createServer((_, response) => setTimeout(() => response.end(), 600));
server.listen(0, "127.0.0.1", async () => {
  const url = "http://127.0.0.1:" + server.address().port;
  const [agent, pool] = [new http.Agent({ maxSockets: 1 }), new Pool(url, { connections: 1 })];
  const seen = {
    agent: await measure(() => new Promise((done) => http.get(url, { agent }, (response) => response.on("end", done).resume()))),
    undici: await measure(async () => (await pool.request({ path: "/", method: "GET" })).body.text()),
  };
  console.log(seen);
  assert.deepEqual(seen, { agent: { elapsed: 2, spans: [1, 2] }, undici: { elapsed: 2, spans: [1, 1] } });
  process.exit();
});
JS
node check.cjs
