#!/usr/bin/env bash
# In @opentelemetry/exporter-zipkin 2.12.2, a failed span has no `error` tag unless its status has a message.
#
# Guess: every span with the status ERROR gets the tag, which is how Zipkin marks a failure. It missed.
#
# Such a span has only the tag `otel.status_code`. A span that succeeded, with the attribute `error: false`, does get the tag.
# So a reader that counts `error` tags sees the failed span as a success, and the successful one as a failure.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund @opentelemetry/api@1.9.1 @opentelemetry/sdk-trace-base@2.12.2 @opentelemetry/exporter-zipkin@2.12.2

cat >check.cjs <<'JS'
const assert = require("node:assert/strict");
const { createServer } = require("node:http");
const { json } = require("node:stream/consumers");
const { SpanStatusCode } = require("@opentelemetry/api");
const { ZipkinExporter } = require("@opentelemetry/exporter-zipkin");
const { BasicTracerProvider } = require("@opentelemetry/sdk-trace-base");

const tracer = new BasicTracerProvider().getTracer("check");
const spans = [
  tracer.startSpan("failed with a message").setStatus({ code: SpanStatusCode.ERROR, message: "refused" }),
  tracer.startSpan("failed without a message").setStatus({ code: SpanStatusCode.ERROR }),
  tracer.startSpan("succeeded", { attributes: { error: false } }),
];
for (const span of spans) span.end();

const server = createServer(async (request, response) => {
  const received = await json(request);
  response.setHeader("connection", "close").end();
  server.close();
  for (const { name, tags } of received) console.log(`exporter-zipkin 2.12.2, ${name}: error tag ${tags.error ?? "absent"}`);
  assert.deepEqual(received.map(({ tags }) => tags.error), ["refused", undefined, "false"]);
}).listen(0, "127.0.0.1", () => new ZipkinExporter({ url: `http://127.0.0.1:${server.address().port}` }).export(spans, () => {}));
JS
node check.cjs
