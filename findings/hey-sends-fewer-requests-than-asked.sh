#!/usr/bin/env bash
# hey 0.1.4 rounds the number of requests down to a multiple of the concurrency, without a warning.
#
# Guess: `-n 19 -c 10` sends 19 requests. The usage text requires only that the total is not smaller than the concurrency.
#
# Seen: the server receives 10 requests, the report says "[200] 10 responses", and the exit code is 0. With so few samples, the lines for
# the 95th and 99th percentiles both read "0% in 0.0000 secs".
set -euo pipefail

folder=$(mktemp -d)
trap 'kill "${server:-}" 2>/dev/null || true; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq hey=0.1.4-2+b4 2>/dev/null
for file in *.deb; do dpkg-deb -x "$file" package; done

cat >server.cjs <<'JS'
let count = 0;
const server = require("node:http").createServer((request, response) => {
  require("node:fs").writeFileSync("count", `${++count}`);
  response.end("x");
});
server.listen(0, "127.0.0.1", () => require("node:fs").writeFileSync("port", `${server.address().port}`));
JS
node server.cjs &
server=$!
for _ in $(seq 100); do [ -s port ] || sleep 0.1; done
url="http://127.0.0.1:$(cat port)/"

package/usr/bin/hey -n 19 -c 10 "$url" >report.txt
grep -E '% in|responses' report.txt
echo "The server received $(cat count) requests."
[ "$(cat count)" = 10 ]
[ "$(grep -c ' 0% in 0.0000 secs' report.txt)" = 2 ]
