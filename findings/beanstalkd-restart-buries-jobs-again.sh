#!/usr/bin/env bash
# After a restart, beanstalkd 1.12 counts one more burial for each buried job, and it reorders the buried jobs.
#
# Buried jobs are the dead letters of beanstalkd. According to the protocol, they wait in a FIFO list, and `buries` counts how often a job
# was buried. The guess is therefore that a restart from the binlog changes neither. Here job 2 is buried once, and then job 1. After the
# restart, both report two burials, although each was reserved only once, and job 1 is first in the list. A second restart adds nothing.
# A worker that discards a job after a fixed number of burials gives it one attempt fewer.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq beanstalkd=1.12-2+b1 2>/dev/null
dpkg-deb -x beanstalkd_*.deb package
mkdir binlog

cat >check.py <<'PY'
import contextlib
import os
import socket
import subprocess
import sys
import time


@contextlib.contextmanager
def server():
    """Runs beanstalkd with an fsync after each write, yields a function that sends a command, and ends with SIGKILL."""
    process = subprocess.Popen(["package/usr/bin/beanstalkd", "-l", "unix:socket", "-b", "binlog", "-f", "0"])
    try:
        connection = socket.socket(socket.AF_UNIX)
        for _ in range(100):
            if connection.connect_ex("socket") == 0:
                break
            time.sleep(0.1)
        connection.settimeout(10)
        replies = connection.makefile("rb")

        def send(command):
            connection.sendall(f"{command}\r\n".encode())
            words = replies.readline().decode().split()
            has_body = words[0] in ("OK", "RESERVED", "FOUND")
            return words, replies.read(int(words[-1]) + 2).decode() if has_body else ""

        yield send
    finally:
        process.kill()
        process.wait()
    os.remove("socket")


def show(event, send):
    jobs = [dict(line.split(": ") for line in send(f"stats-job {job}")[1].splitlines() if ": " in line) for job in (1, 2)]
    reserves, buries = ([int(job[field]) for job in jobs] for field in ("reserves", "buries"))
    first = int(send("peek-buried")[0][1])
    print(f"  {event}: reserves {reserves}, buries {buries}, job {first} is first in the list")
    return reserves, buries, first


print("beanstalkd 1.12, two buried jobs:")
with server() as send:
    for _ in range(2):
        send("put 0 0 60 3\r\njob")
    for job in (2, 1):
        send(f"reserve-job {job}")
        send(f"bury {job} 0")
    found = [show("before the restart", send)]
for event in ("after one restart", "after two restarts"):
    with server() as send:
        found.append(show(event, send))

if found != [([1, 1], [1, 1], 2), ([1, 1], [2, 2], 1), ([1, 1], [2, 2], 1)]:
    sys.exit("This has changed: the first restart raised buries from 1 to 2 and put job 1 ahead of job 2.")
PY
python3 check.py
