#!/usr/bin/env bash
# NATS Server 2.9.10 announces the same undeliverable message again after every restart, even a clean one.
#
# When a message has used up the `max_deliver` attempts of a JetStream consumer, the server publishes a MAX_DELIVERIES advisory, from which
# applications build dead-letter queues. The guess is that one such message causes one advisory. Instead, each restart makes the message
# pending again, and the next pull request causes another advisory with a new ID, although nothing is delivered. A count of advisories
# therefore grows with the number of restarts. Pull requests 4427 and 8156 of nats-server address this in later versions.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq nats-server=2.9.10-1+b3 2>/dev/null
dpkg-deb -x nats-server_*.deb package

cat >check.py <<'PY'
import contextlib
import json
import signal
import socket
import subprocess
import sys
import time

with socket.create_server(("127.0.0.1", 0)) as listener:
    port = listener.getsockname()[1]
deliveries = 0
advisories = []


@contextlib.contextmanager
def server():
    """Runs the server, yields a function that sends a request, and ends with a clean shutdown."""
    options = f"--addr 127.0.0.1 --port {port} --jetstream --store_dir store --log log"
    process = subprocess.Popen(["package/usr/sbin/nats-server", *options.split()])
    try:
        for _ in range(100):
            connection = socket.socket()
            if connection.connect_ex(("127.0.0.1", port)) == 0:
                break
            time.sleep(0.1)
        connection.settimeout(10)
        replies = connection.makefile("rb")
        connection.sendall(b'CONNECT {"verbose":false,"headers":true}\r\nSUB inbox reply\r\n')
        connection.sendall(b"SUB $JS.EVENT.ADVISORY.CONSUMER.MAX_DELIVERIES.> advisory\r\n")

        def request(subject, value):
            body = json.dumps(value)
            connection.sendall(f"PUB {subject} inbox {len(body)}\r\n{body}\r\n".encode())
            while True:
                words = replies.readline().decode().split()
                if words[0] == "PING":
                    connection.sendall(b"PONG\r\n")
                elif words[0] in ("MSG", "HMSG"):
                    payload = replies.read(int(words[-1]) + 2).decode().strip()
                    if words[2] == "reply":
                        return payload
                    advisories.append(json.loads(payload))

        yield request
    finally:
        process.send_signal(signal.SIGINT)
        process.wait()


def pull(event, request):
    """Asks for a message five times, for up to 0.5 s each time, and acknowledges nothing."""
    global deliveries
    for _ in range(5):
        deliveries += request("$JS.API.CONSUMER.MSG.NEXT.jobs.worker", {"batch": 1, "expires": 500_000_000}) == '"job"'
    sequences = [advisory["stream_seq"] for advisory in advisories]
    ids = len({advisory["id"] for advisory in advisories})
    print(f"  {event}: {deliveries} deliveries, advisories for messages {sequences}, distinct advisory IDs: {ids}")
    return deliveries, sequences, ids


print("NATS Server 2.9.10, one message that is never acknowledged, max_deliver 2, running totals:")
with server() as request:
    request("$JS.API.STREAM.CREATE.jobs", {"name": "jobs", "subjects": ["jobs"], "storage": "file"})
    config = {"durable_name": "worker", "ack_policy": "explicit", "max_deliver": 2, "ack_wait": 200_000_000}
    request("$JS.API.CONSUMER.DURABLE.CREATE.jobs.worker", {"stream_name": "jobs", "config": config})
    request("jobs", "job")
    found = [pull("before the restarts", request)]
for restart in (1, 2, 3):
    with server() as request:
        found.append(pull(f"after restart {restart}", request))

if found != [(2, [1] * count, count) for count in (1, 2, 3, 4)]:
    sys.exit("This has changed: there were 2 deliveries and one advisory, and each restart added an advisory with a new ID.")
PY
python3 check.py
