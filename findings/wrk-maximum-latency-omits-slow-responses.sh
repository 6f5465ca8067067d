#!/usr/bin/env bash
# wrk 4.1.0 counts a response that arrives after its timeout as a completed request, but leaves it out of the latency statistics.
#
# Guess: a request that times out is either abandoned or shows in the maximum latency.
#
# It is neither. Every tenth response takes 1.5 s here and the others 10 ms, with a timeout of 1 s. wrk waits for the slow ones and
# includes them in the request count. Seen: "39 requests", "timeout 3" under socket errors, and a p99 and maximum of 16 ms, although the
# connection spent 90% of the run on slow requests. A lower timeout therefore improves the reported latency of the same traffic.
set -euo pipefail

folder=$(mktemp -d)
trap 'kill "${server:-}" 2>/dev/null || true; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq wrk=4.1.0-3+b2 libluajit-5.1-2 2>/dev/null
for file in *.deb; do dpkg-deb -x "$file" package; done

cat >server.cjs <<'JS'
let count = 0;
const server = require("node:http").createServer((request, response) => {
  setTimeout(() => response.end("x"), ++count % 10 === 0 ? 1500 : 10);
});
server.listen(0, "127.0.0.1", () => require("node:fs").writeFileSync("port", `${server.address().port}`));
JS
node server.cjs &
server=$!
for _ in $(seq 100); do [ -s port ] || sleep 0.1; done
url="http://127.0.0.1:$(cat port)/"

libraries=$(dirname package/usr/lib/*/libluajit-5.1.so.2)
for timeout in 1s 3s; do
  LD_LIBRARY_PATH=$libraries package/usr/bin/wrk -t 1 -c 1 -d 5s --timeout $timeout --latency "$url" >$timeout.txt
  echo "--timeout $timeout"
  grep -E 'Latency  |99%|requests in|Socket' $timeout.txt
done
grep -qE '^ +Latency .*[0-9]ms +[0-9.]+%$' 1s.txt
grep -qE 'timeout [1-9]' 1s.txt
grep -qE '^ +Latency .* 1\.[0-9]+s +[0-9.]+%$' 3s.txt
