#!/usr/bin/env bash
# In pymbar 4.2.0, `detect_equilibration` discards almost all of a constant series as warm-up, depending on its unit.
#
# For 1,000 latencies of exactly 100 (milliseconds), the steady state starts at sample 0. For the same latencies as 0.1
# (seconds), it starts at sample 997. NumPy computes a standard deviation slightly above zero for the second series.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  python=3.10 pymbar-core=4.2.0 numpy=2.2.6 >/dev/null

cat >check.py <<'CHECK'
import logging

import numpy as np

logging.disable(logging.WARNING)
from pymbar.timeseries import detect_equilibration

seen = [int(detect_equilibration(np.full(1000, latency))[0]) for latency in (100.0, 0.1)]
print(f"pymbar 4.2.0: warm-up of {seen[0]} samples in milliseconds, {seen[1]} in seconds")
assert seen == [0, 997]
assert np.full(1000, 0.1).std() > 0
CHECK
env/bin/python check.py
# Observed output:
# pymbar 4.2.0: warm-up of 0 samples in milliseconds, 997 in seconds
