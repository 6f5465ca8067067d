#!/usr/bin/env bash
# toxy 0.3.16 sends the time since its rate limit window began as `Retry-After`, instead of the time until the window ends.
#
# Guess: a client that waits for `Retry-After` seconds is admitted, and the value falls as the window passes.
#
# The value rises. Seen, with one request allowed in 6 s: `Retry-After: 0` at 0.5 s, 2 at 2.5 s and 4 at 4.5 s, where 6, 4 and 2 are
# needed. A client that obeys the header retries without a pause early in a window, and waits too long late in it.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
npm init -y >/dev/null
npm install --silent toxy@0.3.16

cat >main.cjs <<'JS'
const assert = require("node:assert");
const { once } = require("node:events");
const http = require("node:http");
const { setTimeout: sleep } = require("node:timers/promises");
const toxy = require("toxy");

async function listen(handler) {
  const server = http.createServer(handler).listen(0, "127.0.0.1");
  await once(server, "listening");
  return `http://127.0.0.1:${server.address().port}`;
}

async function main() {
  const proxy = toxy();
  const start = Date.now();
  const route = proxy.all("/*");
  route.poison(toxy.poisons.rateLimit({ limit: 1, threshold: 6000 }));
  route.poison(function backend(request, response) { response.end("ok"); });
  const url = await listen(proxy.middleware());
  const seen = [];
  for (const atMs of [0, 500, 2500, 4500]) {
    await sleep(Math.max(0, start + atMs - Date.now()));
    const [response] = await once(http.get(url, { agent: false }), "response");
    response.resume();
    seen.push(`${response.statusCode} ${response.headers["retry-after"] ?? "-"}`);
    console.log(`at ${atMs} ms, status and Retry-After: ${seen.at(-1)}`);
  }
  assert.deepStrictEqual(seen, ["200 -", "429 0", "429 2", "429 4"]);
  process.exit(0);
}
main();
JS
node main.cjs
