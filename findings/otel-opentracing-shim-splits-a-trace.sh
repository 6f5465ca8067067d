#!/usr/bin/env bash
# In @opentelemetry/shim-opentracing 2.11.0, a span that is started with a `childOf` reference begins a new trace.
#
# Guess: the reference sets the parent, and the tags `span.kind` and `error` set the kind and the status. All three missed.
#
# OpenTracing defines the option `childOf` as short for that reference, but only the option gives a parent. The reference becomes a link.
# Tags that are passed at the start stay attributes, so a failed server span is exported as an internal span without an error.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund @opentelemetry/api@1.9.1 @opentelemetry/sdk-trace-base@2.12.2 @opentelemetry/shim-opentracing@2.11.0 opentracing@0.14.7

cat >check.cjs <<'JS'
const assert = require("node:assert/strict");
const { SpanKind, SpanStatusCode } = require("@opentelemetry/api");
const { BasicTracerProvider } = require("@opentelemetry/sdk-trace-base");
const { TracerShim } = require("@opentelemetry/shim-opentracing");
const { childOf } = require("opentracing");

const tracer = new TracerShim(new BasicTracerProvider().getTracer("check"));
const parent = tracer.startSpan("parent", { tags: { "span.kind": "server", error: true } });
const sharesTrace = (options) => tracer.startSpan("child", options).context().toTraceId() === parent.context().toTraceId();
const seen = {
  "same trace with the option": sharesTrace({ childOf: parent.context() }),
  "same trace with the reference": sharesTrace({ references: [childOf(parent.context())] }),
  kind: SpanKind[parent.getSpan().kind],
  status: SpanStatusCode[parent.getSpan().status.code],
};
console.log("shim-opentracing 2.11.0:", seen);
assert.deepEqual(Object.values(seen), [true, false, "INTERNAL", "UNSET"]);
JS
node check.cjs
