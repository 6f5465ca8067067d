#!/usr/bin/env bash
# With @opentelemetry/instrumentation-undici 0.37.0, whether a fetch that times out is an error depends on how its timeout is written.
#
# Guess: every call that times out has the status ERROR, and an error.type that names the timeout. It missed.
#
# With AbortSignal.timeout(), the span has the status ERROR, and the error.type "23", which is the legacy code of a DOMException.
# With a timer that calls AbortController.abort(), it has no error. If the headers have arrived by then, it records the status code 200,
# so it cannot be told from a success, although the caller never got the body.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund @opentelemetry/api@1.10.0 @opentelemetry/sdk-trace@3.2.0 @opentelemetry/instrumentation-undici@0.37.0

cat >check.cjs <<'JS'
const assert = require("node:assert/strict");
const http = require("node:http");
const { setTimeout: sleep } = require("node:timers/promises");
const { SpanStatusCode } = require("@opentelemetry/api");
const { UndiciInstrumentation } = require("@opentelemetry/instrumentation-undici");
const { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } = require("@opentelemetry/sdk-trace");

const exporter = new InMemorySpanExporter();
new UndiciInstrumentation().setTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));

function abortAfter(ms) {
  const controller = new AbortController();
  setTimeout(() => controller.abort(), ms);
  return controller.signal;
}

async function spanOf(url, signal) {
  exporter.reset();
  await assert.rejects(fetch(url, { signal }).then((response) => response.text()));
  await sleep(100);
  const [{ status, attributes }] = exporter.getFinishedSpans();
  return [SpanStatusCode[status.code], attributes["error.type"]?.toString(), attributes["http.response.status_code"]];
}

const server = http.createServer((request, response) => {
  if (request.url === "/slow-body") response.write("start");
  setTimeout(() => response.end(), 3000);
});
server.listen(0, "127.0.0.1", async () => {
  const url = "http://127.0.0.1:" + server.address().port;
  const seen = [await spanOf(url, AbortSignal.timeout(1000)), await spanOf(url, abortAfter(1000)), await spanOf(url + "/slow-body", abortAfter(1000))];
  console.log(seen);
  assert.deepEqual(seen, [["ERROR", "23", undefined], ["UNSET", undefined, undefined], ["UNSET", undefined, 200]]);
  process.exit();
});
JS
node check.cjs
