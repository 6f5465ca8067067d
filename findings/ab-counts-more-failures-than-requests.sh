#!/usr/bin/env bash
# ab from Apache HTTP Server 2.4.72 reports 14 failed requests out of 10 when 5 fail, and none when all 10 go unanswered.
#
# Guess: "Failed requests" is the number of requests that received no response.
#
# Seen with -r (continue after receive errors), when the server resets every second connection: "Failed requests: 14", made up of
# "Receive: 5, Length: 4, Exceptions: 5". One reset counts in up to three categories, and the total is their sum.
#
# Seen when the server closes every connection without sending a byte: "Complete requests: 10", "Failed requests: 0", and exit code 0.
# ab compares the length of each response with that of the first, and all of them are empty.
set -euo pipefail

folder=$(mktemp -d)
trap 'kill "${server:-}" 2>/dev/null || true; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq apache2-utils=2.4.72-1~deb12u1 libapr1=1.7.2-3+deb12u1 libaprutil1=1.6.3-1+deb12u1 2>/dev/null
for file in *.deb; do dpkg-deb -x "$file" package; done
libraries=$(echo "$folder"/package/usr/lib/*-linux-gnu)

cat >server.cjs <<'JS'
let count = 0;
const server = require("node:http").createServer((request, response) => {
  if (request.url === "/close") request.socket.end();
  else if (++count % 2 === 0) request.socket.resetAndDestroy();
  else response.end("x");
});
server.listen(0, "127.0.0.1", () => require("node:fs").writeFileSync("port", `${server.address().port}`));
JS
node server.cjs &
server=$!
for _ in $(seq 100); do [ -s port ] || sleep 0.1; done
url="http://127.0.0.1:$(cat port)/"

for path in reset close; do
  LD_LIBRARY_PATH=$libraries package/usr/bin/ab -r -n 10 "$url$path" >"$path.txt"
  grep -E 'Document Path|Complete requests|Failed requests|Exceptions|Total transferred' "$path.txt"
  grep -Eq '^Complete requests: +10$' "$path.txt"
done
grep -Eq '^Failed requests: +14$' reset.txt
grep -Eq '^Failed requests: +0$' close.txt
grep -Eq '^Total transferred: +0 bytes$' close.txt
