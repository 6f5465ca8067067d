#!/usr/bin/env bash
# In etcd 3.4.23, a leadership transfer to a stopped member blocks writes for 1 s, but a write sent to a follower waits 7 s to fail.
#
# Guess: the transfer fails after one election timeout (1 s by default), and writes are affected only for that long.
#
# Seen: during the transfer, the leader rejects a write at once with "raft proposal dropped". It drops a write forwarded by the follower
# without a reply, so that client receives "etcdserver: request timed out" after 7 s. A later write through the same follower succeeds
# while the first is still waiting. `move-leader` is not told that the transfer was abandoned either, and waits for its own 10 s timeout.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq etcd-server=3.4.23-4+b4 etcd-client=3.4.23-4+b4 2>/dev/null
for file in *.deb; do dpkg-deb -x "$file" package; done

cat >check.py <<'PY'
import json
import socket
import subprocess
import sys
import time

listeners = [socket.create_server(("127.0.0.1", 0)) for _ in range(6)]
urls = [f"http://127.0.0.1:{listener.getsockname()[1]}" for listener in listeners]
for listener in listeners:
    listener.close()
clients, peers = urls[:3], urls[3:]
cluster = ",".join(f"m{member}={url}" for member, url in enumerate(peers))


def start(member):
    options = f"""--name m{member} --initial-cluster {cluster}
        --listen-client-urls {clients[member]} --advertise-client-urls {clients[member]}
        --listen-peer-urls {peers[member]} --initial-advertise-peer-urls {peers[member]}"""
    return subprocess.Popen(["package/usr/bin/etcd", *options.split()], stderr=subprocess.DEVNULL)


def etcdctl(member, command):
    arguments = ["package/usr/bin/etcdctl", "--endpoints", clients[member], *command.split()]
    return subprocess.Popen(arguments, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)


def status(member):
    return json.loads(etcdctl(member, "endpoint status -w json").communicate()[0])[0]["Status"]


def result(process):
    return process.communicate()[0].strip().splitlines()[-1]


processes = [start(member) for member in range(3)]
try:
    for member in range(3):
        etcdctl(member, "put ready yes --command-timeout 20s").communicate()
    ids = [status(member)["header"]["member_id"] for member in range(3)]
    leader = ids.index(status(0)["leader"])
    target, follower = (leader + 1) % 3, (leader + 2) % 3
    processes[target].terminate()
    processes[target].wait()

    began = time.monotonic()
    move = etcdctl(leader, f"move-leader {ids[target]:x} --command-timeout 10s")
    while (direct := result(etcdctl(leader, "put direct value"))) == "OK" and move.poll() is None:
        pass
    sent = time.monotonic()
    pending = etcdctl(follower, "put forwarded value --command-timeout 20s")
    time.sleep(2)
    later = result(etcdctl(follower, "put later value"))
    forwarded = result(pending)
    waited = time.monotonic() - sent
    moved = result(move)
    elapsed = time.monotonic() - began
finally:
    for process in processes:
        process.kill()
        process.wait()

print("etcd 3.4.23, a transfer to a stopped member:")
print(f"  write to the leader: {direct}")
print(f"  write to the follower, after {waited:.1f} s: {forwarded}")
print(f"  write to the follower, sent 2 s later: {later}")
print(f"  move-leader, after {elapsed:.1f} s: {moved}")
if not ("proposal dropped" in direct and "request timed out" in forwarded and waited >= 7 and later == "OK" and elapsed >= 10):
    sys.exit("This has changed: the leader rejected a write, a forwarded write timed out after 7 s, and a later one succeeded.")
PY
python3 check.py
