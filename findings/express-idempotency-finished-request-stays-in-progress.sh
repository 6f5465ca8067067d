#!/usr/bin/env bash
# express-idempotency 1.0.6 answers the retries of a successful request with 409 if the handler finished with `res.end()`.
#
# Its README says that a response with a status from 200 to 299 is cached, so the guess is that a retry gets the same status however the
# handler sent it. The middleware watches only `res.send`. After `res.status(204).end()` or a piped stream, the key stays reserved, and the
# default store has no expiry. A request and two later retries get 204, 204, 204 with `sendStatus(204)`, but 204, 409, 409 with
# `status(204).end()` and 200, 409, 409 with a stream. The error says that the first request is still in progress.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent --no-audit --no-fund --ignore-scripts express-idempotency@1.0.6 express@4.22.3

cat >check.mjs <<'JS'
import { once } from "node:events";
import { Readable } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import express from "express";
import { getSharedIdempotencyService, idempotency } from "express-idempotency";

const endings = {
  sendStatus: (response) => response.sendStatus(204),
  end: (response) => response.status(204).end(),
  stream: (response) => Readable.from(["done"]).pipe(response),
};
const errors = new Set();
const app = express();
app.post("/:ending", idempotency(), (request, response) => {
  if (!getSharedIdempotencyService().isHit(request)) endings[request.params.ending](response);
});
app.use((error, _request, response, _next) => {
  errors.add(error.message);
  response.end();
});
const server = app.listen(0, "127.0.0.1");
await once(server, "listening");

console.log("express-idempotency 1.0.6, a request and two retries, each after the previous response is complete:");
const found = [];
for (const ending of Object.keys(endings)) {
  const statuses = [];
  for (let attempt = 0; attempt < 3; attempt++) {
    const url = `http://127.0.0.1:${server.address().port}/${ending}`;
    const response = await fetch(url, { method: "POST", headers: { "idempotency-key": ending } });
    await response.text();
    statuses.push(response.status);
    await sleep(200);
  }
  console.log(`  ${ending}: ${statuses.join(", ")}`);
  found.push(statuses.join());
}
console.log(`  error: ${[...errors].join()}`);
const isAsRecorded = found.join(" ") === "204,204,204 204,409,409 200,409,409" && /still in progress/.test([...errors].join());
if (!isAsRecorded) console.log("This has changed: the retries got 204 after sendStatus and 409 after end or a stream.");
process.exit(isAsRecorded ? 0 : 1);
JS
timeout 60 node check.mjs
