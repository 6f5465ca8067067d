#!/usr/bin/env bash
# In SimPy 2.3.1, each read of a Monitor's histogram adds all observations to it again.
#
# `getHistogram` and `printHistogram` both read it. A report that is produced twice shows twice the counts.
# A Tally, the documented alternative with the same interface, returns the same counts on every read.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq python3-simpy=2.3.1+dfsg-5 2>/dev/null
dpkg-deb -x python3-simpy_*.deb package

cat >check.py <<'PY'
import sys

from SimPy.Simulation import Monitor, Simulation, Tally

seen = {}
for kind in (Monitor, Tally):
    recorder = kind(sim=Simulation())
    recorder.setHistogram(low=0, high=10, nbins=2)
    for latency in (1, 2, 3, 7):
        recorder.observe(latency)
    seen[kind.__name__] = [sum(count for _, count in recorder.getHistogram()) for _ in range(3)]
    print(f"{kind.__name__}: 4 observations, histogram totals on three reads: {seen[kind.__name__]}")
if seen != {"Monitor": [4, 8, 12], "Tally": [4, 4, 4]}:
    sys.exit("This has changed: a Monitor's histogram grew with each read.")
PY
PYTHONPATH=package/usr/lib/python3/dist-packages python3 check.py
# Monitor: 4 observations, histogram totals on three reads: [4, 8, 12]
# Tally: 4 observations, histogram totals on three reads: [4, 4, 4]
