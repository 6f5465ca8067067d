#!/usr/bin/env bash
# nginx 1.22.1 takes a server out of service under `max_fails=3 fail_timeout=6s`, although it never fails three times within 6 s.
#
# Guess: `fail_timeout` is the window in which `max_fails` failures must occur, so a server that fails once every 4 s stays in service.
#
# Seen: after the third failure, 8 s after the first, the next request goes to the backup server. Successes between the failures do not
# reset the count. With 8 s between failures, the server stays in service. The timeout thus acts on the gap between consecutive failures,
# not on the time that all of them span.
set -euo pipefail

folder=$(mktemp -d)
pid=
trap '[ -z "$pid" ] || { kill "$pid"; wait; }; rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq nginx=1.22.1-9+deb12u12 2>/dev/null
dpkg-deb -x nginx*.deb package

# Prints a proxy with its own failure count.
proxy() {
  cat <<CFG
  upstream $1 {
    server unix:$folder/primary.sock max_fails=3 fail_timeout=6s;
    server unix:$folder/backup.sock backup;
  }
  server {
    listen unix:$folder/$1.sock;
    location / { proxy_pass http://$1; proxy_next_upstream http_500; }
  }
CFG
}
cat >nginx.conf <<CFG
daemon off;
master_process off;
pid nginx.pid;
events {}
http {
  access_log off;
  $(printf '%s_temp_path temp; ' client_body proxy fastcgi uwsgi scgi)
  server {
    listen unix:$folder/primary.sock;
    location /fail { return 500; }
    location / { return 200 primary; }
  }
  server { listen unix:$folder/backup.sock; return 200 backup; }
$(proxy gap4)
$(proxy gap8)
}
CFG
package/usr/sbin/nginx -p "$folder" -e stderr -c nginx.conf &
pid=$!
curl -s -o /dev/null --retry 10 --retry-all-errors --retry-delay 1 --unix-socket backup.sock http://localhost/

request() { curl -s --unix-socket "gap$1.sock" "http://localhost/$2"; }

# Causes three failures the given number of seconds apart, with a success every 2 s. Prints who serves the request after each failure.
run() {
  local served=()
  for failure in 1 2 3; do
    request "$1" fail >/dev/null
    served+=("$(request "$1" ok)")
    [ "$failure" != 3 ] || break
    for _ in $(seq $(($1 / 2))); do
      sleep 2
      request "$1" ok >/dev/null
    done
  done
  echo "${served[*]}"
}
frequent=$(run 4)
rare=$(run 8)
echo "nginx 1.22.1, max_fails=3 fail_timeout=6s, the server that responds after each failure:"
echo "  failures 4 s apart: $frequent"
echo "  failures 8 s apart: $rare"
if [ "$frequent; $rare" != "primary primary backup; primary primary primary" ]; then
  echo "This has changed: the backup took over after the third failure, and only with failures 4 s apart."
  exit 1
fi
