#!/usr/bin/env bash
# siege 4.0.7 reports a mean response time above its own longest transaction when some requests fail.
#
# Guess: if every response takes 200 ms, the mean response time is 0.20 s, whatever the status codes.
#
# The server answers every second request with status 503. The mean then doubles, as if the time of all requests were divided by the
# number of successful ones. Seen for 10 requests: "response_time": 0.40 and "longest_transaction": 0.21.
set -euo pipefail

folder=$(mktemp -d)
trap 'kill "${server:-}" 2>/dev/null || true; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq siege=4.0.7-1+b1 2>/dev/null
for file in *.deb; do dpkg-deb -x "$file" package; done

cat >server.cjs <<'JS'
let count = 0;
const server = require("node:http").createServer((request, response) => {
  response.statusCode = ++count % 2 === 0 ? 200 : 503;
  setTimeout(() => response.end("x"), 200);
});
server.listen(0, "127.0.0.1", () => require("node:fs").writeFileSync("port", `${server.address().port}`));
JS
node server.cjs &
server=$!
for _ in $(seq 100); do [ -s port ] || sleep 0.1; done
url="http://127.0.0.1:$(cat port)/"

mkdir .siege
echo "json_output = true" >.siege/siege.conf
HOME=$folder package/usr/bin/siege -b -c 1 -r 10 "$url" 2>/dev/null | tee report.json
node -e '
const report = require("./report.json");
const assert = require("node:assert/strict");
assert.equal(report.failed_transactions, 5);
assert.ok(report.response_time >= 0.39 && report.response_time > report.longest_transaction);
'
