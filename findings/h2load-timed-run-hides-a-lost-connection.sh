#!/usr/bin/env bash
# h2load 1.52.0 reports no failure in a timed run that loses its only connection on the third request.
#
# Guess: when the server closes the connection instead of responding, one request fails, and the two request rates in the report agree.
#
# Seen with `--h1 -D 2`: "3 started, 2 done, 2 succeeded, 0 failed, 0 errored, 0 timeout", and exit code 0. The client does not reconnect,
# so the lost request looks like one that was in flight at the end. The summary says 1.00 req/s, but the table says about 30 req/s, as if
# the run had ended with the connection. With `-n 100` instead of `-D 2`, the same event counts as "98 failed", of which 97 were never sent.
set -euo pipefail

folder=$(mktemp -d)
trap 'kill "${server:-}" 2>/dev/null || true; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq nghttp2-client=1.52.0-1+deb12u3 libnghttp2-14=1.52.0-1+deb12u3 libev4=1:4.33-1 libjemalloc2=5.3.0-1 2>/dev/null
for file in *.deb; do dpkg-deb -x "$file" package; done
libraries=$(echo "$folder"/package/usr/lib/*-linux-gnu)

cat >server.cjs <<'JS'
let count = 0;
const server = require("node:http").createServer((request, response) => {
  if (++count % 3 === 0) request.socket.end();
  else setTimeout(() => response.end("x"), 30);
});
server.listen(0, "127.0.0.1", () => require("node:fs").writeFileSync("port", `${server.address().port}`));
JS
node server.cjs &
server=$!
for _ in $(seq 100); do [ -s port ] || sleep 0.1; done
url="http://127.0.0.1:$(cat port)/"

LD_LIBRARY_PATH=$libraries package/usr/bin/h2load --h1 -D 2 "$url" >timed.txt
LD_LIBRARY_PATH=$libraries package/usr/bin/h2load --h1 -n 100 "$url" >counted.txt
grep -E '^(finished|requests|req/s)' timed.txt counted.txt
grep -q '3 started, 2 done, 2 succeeded, 0 failed, 0 errored, 0 timeout' timed.txt
grep -q ', 1.00 req/s' timed.txt
awk '$1 == "req/s" { mean = $5 } END { exit !(mean > 5) }' timed.txt
grep -q '3 started, 2 done, 2 succeeded, 98 failed' counted.txt
