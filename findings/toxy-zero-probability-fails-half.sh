#!/usr/bin/env bash
# toxy 0.3.16, a fault-injecting HTTP proxy, applies a fault with a probability of 0% to half of all requests.
#
# Guess: the `probability` rule injects a fault into the given percentage of requests, and 0 turns the fault off.
#
# The rule treats 0 as a missing value and uses its default of 50%. It also rounds its random number to a whole percent, so small
# probabilities are too high. Seen, of 10,000 requests each: 5,035 errors at 0%, 38 at 0.1% (expected: 10) and 155 at 1%
# (expected: 100). In a sweep of the error rate, the control point is the worst one.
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
const toxy = require("toxy");

async function listen(handler) {
  const server = http.createServer(handler).listen(0, "127.0.0.1");
  await once(server, "listening");
  return `http://127.0.0.1:${server.address().port}`;
}

async function countErrors(percent) {
  const proxy = toxy();
  const route = proxy.all("/*");
  route.poison(toxy.poisons.inject({ code: 503 })).withRule(toxy.rules.probability(percent));
  route.poison(function backend(request, response) { response.end("ok"); });
  const url = await listen(proxy.middleware());
  let errors = 0;
  for (let index = 0; index < 10_000; index++) {
    const [response] = await once(http.get(url, { agent: false }), "response");
    response.resume();
    if (response.statusCode === 503) errors++;
  }
  console.log(`probability ${percent}%: ${errors} errors in 10000 requests`);
  return errors;
}

async function main() {
  assert((await countErrors(0)) > 4500);
  assert((await countErrors(0.1)) > 25);
  assert((await countErrors(1)) > 110);
  process.exit(0);
}
main();
JS
node main.cjs
