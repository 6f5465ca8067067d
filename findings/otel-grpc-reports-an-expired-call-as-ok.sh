#!/usr/bin/env bash
# With @opentelemetry/instrumentation-grpc 0.303.0 and @grpc/grpc-js 1.14.7, the server span of a call whose deadline has expired has the status code 0 (OK).
#
# Guess: the server span ends at the deadline, with CANCELLED or DEADLINE_EXCEEDED. It missed.
#
# The client waits 100 ms for a handler that takes 400 ms. Its span has code 4 (DEADLINE_EXCEEDED). The server knows that the call was canceled,
# but its span lasts until the handler responds, and records a success. Error rates from server spans therefore omit every expired call.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund @opentelemetry/api@1.10.0 @opentelemetry/sdk-trace@3.2.0 @opentelemetry/instrumentation-grpc@0.303.0 @grpc/grpc-js@1.14.7

cat >check.cjs <<'JS'
const assert = require("node:assert/strict");
const { SpanKind } = require("@opentelemetry/api");
const { GrpcInstrumentation } = require("@opentelemetry/instrumentation-grpc");
const { InMemorySpanExporter, SimpleSpanProcessor, TracerProvider } = require("@opentelemetry/sdk-trace");

const exporter = new InMemorySpanExporter();
new GrpcInstrumentation().setTracerProvider(new TracerProvider({ spanProcessors: [new SimpleSpanProcessor({ exporter })] }));
const grpc = require("@grpc/grpc-js");

const same = (bytes) => bytes;
const codecs = { requestSerialize: same, requestDeserialize: same, responseSerialize: same, responseDeserialize: same };
const service = { Get: { path: "/shop.Stock/Get", requestStream: false, responseStream: false, ...codecs } };
let wasCanceled;
const server = new grpc.Server();
server.addService(service, {
  Get: (call, respond) =>
    setTimeout(() => {
      wasCanceled = call.cancelled;
      respond(null, Buffer.alloc(0));
      setTimeout(report, 200);
    }, 400),
});
server.bindAsync("127.0.0.1:0", grpc.ServerCredentials.createInsecure(), (_, port) => {
  const Client = grpc.makeGenericClientConstructor(service, "shop.Stock");
  const client = new Client(`127.0.0.1:${port}`, grpc.credentials.createInsecure());
  client.waitForReady(Infinity, () => client.Get(Buffer.alloc(0), { deadline: Date.now() + 100 }, () => {}));
});

function report() {
  const [sent, served] = [SpanKind.CLIENT, SpanKind.SERVER].map((kind) => exporter.getFinishedSpans().find((span) => span.kind === kind));
  const seen = {
    wasCanceled,
    clientCode: sent.attributes["rpc.grpc.status_code"],
    serverCode: served.attributes["rpc.grpc.status_code"],
    outlastsDeadline: served.duration[0] * 1e3 + served.duration[1] / 1e6 > 350,
  };
  console.log("instrumentation-grpc 0.303.0:", seen);
  assert.deepEqual(seen, { wasCanceled: true, clientCode: 4, serverCode: 0, outlastsDeadline: true });
  process.exit();
}
JS
node check.cjs
