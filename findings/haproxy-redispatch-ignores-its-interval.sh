#!/usr/bin/env bash
# With round-robin, HAProxy's `option redispatch` moves to another server on the first retry, whatever its interval says.
#
# The manual says that by default only the last retry goes to another server, that `option redispatch 3` redispatches on every third retry,
# and that a retry on the same server waits for a second. The guess is therefore that a request for a dead server succeeds on its
# third retry, after 2 s. That holds only for the request that a cookie binds to the server. The other one moves immediately, so
# retries do not wait for a server that is restarting.
set -euo pipefail

folder=$(mktemp -d)
pid=
trap '[ -z "$pid" ] || kill "$pid"; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq haproxy=2.6.12-1+deb12u3 liblua5.3-0 libopentracing-c-wrapper0 libopentracing1 2>/dev/null
for file in *.deb; do dpkg-deb -x "$file" package; done

# Prints a proxy with the given name and redispatch interval. Nothing listens on port 1, so the first server refuses connections.
proxy() {
  cat <<CFG
listen $1
  bind unix@$folder/$1.sock
  balance roundrobin
  retries 3
  option redispatch $2
  cookie server
  http-response set-header retries %rc
  server dead 127.0.0.1:1 cookie dead
  server live unix@$folder/live.sock cookie live
CFG
}
cat >haproxy.cfg <<CFG
defaults
  mode http
  timeout connect 5s
  timeout client 50s
  timeout server 50s
frontend live
  bind unix@$folder/live.sock
  http-request return status 200
$(proxy default "")
$(proxy third 3)
CFG
LD_LIBRARY_PATH=$(echo package/usr/lib/*-linux-gnu) package/usr/sbin/haproxy -db -f haproxy.cfg &
pid=$!
curl -s --retry 10 --retry-all-errors --retry-delay 1 --unix-socket live.sock http://localhost/

# Sends one request to a proxy, and prints the status, the retries and the duration. A "+" marks a redispatch.
request() {
  curl -s -w '%{http_code} %header{retries} %{time_total}' --unix-socket "$1.sock" "${@:2}" http://localhost/ |
    awk '{ printf "status %s, retries %s, %.0f s", $1, $2, $3 }'
}
echo "HAProxy 2.6.12, round-robin, 3 retries, a request whose first server is dead:"
found=
for name in default third; do
  plain=$(request "$name")
  bound=$(request "$name" --cookie server=dead)
  echo "  redispatch interval \"$name\": $plain; with a cookie: $bound"
  found+="$plain; $bound. "
done
recorded="status 200, retries +1, 0 s; status 200, retries +3, 2 s. "
if [ "$found" != "$recorded$recorded" ]; then
  echo "This has changed: both intervals gave $recorded"
  exit 1
fi
