#!/usr/bin/env bash
# After a planned FAILOVER, Valkey 9.1.0 reports one delivery for a stream entry that it delivered five times.
#
# A consumer that restarts reads its pending entries again with `XREADGROUP ... 0`. Each such read raises the delivery count, which
# applications use to detect an entry that always fails. FAILOVER waits until the replica has caught up, so the guess is that the count
# survives it, and that it survives a restart with `appendfsync always`. That holds for redeliveries by XCLAIM. Those by XREADGROUP reach
# neither the replica nor the append-only file: the count returns to 1, and the entry gets more attempts than its limit allows.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge valkey-server=9.1.0 >/dev/null

cat >check.py <<'PY'
import os
import socket
import subprocess
import sys
import time

with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as two:
    old, new = (str(listener.getsockname()[1]) for listener in (one, two))
processes = {}


def send(port, command):
    return subprocess.run(["env/bin/valkey-cli", "-p", port, *command.split()], capture_output=True, text=True).stdout.split()


def wait_for(port, command, word):
    for _ in range(200):
        if word in send(port, command):
            return
        time.sleep(0.1)
    sys.exit(f"{command} never returned {word}.")


def start(port):
    os.makedirs(port, exist_ok=True)
    options = f"--bind 127.0.0.1 --port {port} --dir {port} --appendonly yes --appendfsync always --repl-diskless-sync-delay 0"
    processes[port] = subprocess.Popen(["env/bin/valkey-server", *options.split()], stdout=subprocess.DEVNULL)
    wait_for(port, "PING", "PONG")


def kill(port):
    process = processes.pop(port)
    process.kill()
    process.wait()


def show(event, port):
    read, claimed = (int(send(port, f"XPENDING {stream} group - + 1")[-1]) for stream in ("read", "claimed"))
    print(f"  {event}: {read} with XREADGROUP, {claimed} with XCLAIM")
    return read, claimed


print("Valkey 9.1.0, the delivery count of an entry after one delivery and four redeliveries:")
try:
    start(old)
    start(new)
    send(new, f"REPLICAOF 127.0.0.1 {old}")
    wait_for(new, "ROLE", "connected")
    for stream in ("read", "claimed"):
        send(old, f"XGROUP CREATE {stream} group 0 MKSTREAM")
        send(old, f"XADD {stream} 1 field value")
        send(old, f"XREADGROUP GROUP group worker STREAMS {stream} >")
    for _ in range(4):
        send(old, "XREADGROUP GROUP group worker STREAMS read 0")
        send(old, "XCLAIM claimed group worker 0 1")
    found = [show("on the primary", old)]

    send(old, "FAILOVER")
    wait_for(new, "ROLE", "master")
    wait_for(old, "ROLE", "connected")
    found.append(show("on the new primary, after FAILOVER", new))
    found.append(show("on the old primary, now a replica", old))

    # Without its peer, the old primary has only its own append-only file.
    kill(new)
    kill(old)
    start(old)
    found.append(show("on the old primary, after a restart", old))
finally:
    for port in list(processes):
        kill(port)

if found != [(5, 5), (1, 5), (5, 5), (1, 5)]:
    sys.exit("This has changed: the count with XREADGROUP was 1 on the new primary and after the restart. All other counts were 5.")
PY
python3 check.py
