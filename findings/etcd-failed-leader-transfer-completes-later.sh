#!/usr/bin/env bash
# etcd 3.4.23 starts the election for a leadership transfer after `etcdctl move-leader` has failed and writes have resumed.
#
# Guess: a leader abandons a transfer after one election timeout (1 s by default), so once the command has failed, the leader stays.
#
# The target is paused, as in a long stall of its virtual machine. Seen: the command exits with code 1 at its 2 s timeout, and the old
# leader commits a write in the same term. When the target resumes, a new term begins. The target acts on the TimeoutNow message that was
# waiting in its socket, which does not expire.
# A pause of the same length without a transfer leaves the term unchanged.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq etcd-server=3.4.23-4+b4 etcd-client=3.4.23-4+b4 2>/dev/null
for file in *.deb; do dpkg-deb -x "$file" package; done

cat >check.py <<'PY'
import json
import signal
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


processes = [start(member) for member in range(3)]
try:
    for member in range(3):
        etcdctl(member, "put ready yes --command-timeout 20s").communicate()
    ids = [status(member)["header"]["member_id"] for member in range(3)]
    leader = ids.index(status(0)["leader"])
    target = (leader + 1) % 3
    first_term = status(leader)["raftTerm"]

    def show(event):
        current = status(leader)
        print(f"{event}: term {current['raftTerm']}, leader {current.get('leader', 0):x}")
        return current["raftTerm"] > first_term

    print(f"etcd 3.4.23, leader {ids[leader]:x}, target {ids[target]:x}")
    processes[target].send_signal(signal.SIGSTOP)
    time.sleep(2.2)
    processes[target].send_signal(signal.SIGCONT)
    time.sleep(4)
    found = [show("After a pause without a transfer")]

    processes[target].send_signal(signal.SIGSTOP)
    code = etcdctl(leader, f"move-leader {ids[target]:x} --command-timeout 2s").wait()
    write = etcdctl(leader, "put key value").communicate()[0].strip()
    found += [code, write, show(f"move-leader exited with code {code}, and a write returned {write}")]
    processes[target].send_signal(signal.SIGCONT)
    time.sleep(4)
    found.append(show("After the target resumed"))
finally:
    for process in processes:
        process.kill()
        process.wait()

if found != [False, 1, "OK", False, True]:
    sys.exit("This has changed: the transfer failed, a write succeeded in the same term, and the target then started an election.")
PY
python3 check.py
