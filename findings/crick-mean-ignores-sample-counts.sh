#!/usr/bin/env bash
# In crick 0.0.8, `SummaryStats.add(x, count)` increases the sample count by `count` but adds `x` to the sum only once.
#
# The argument is documented as the number of occurrences of the item. Five occurrences of 10 have a mean of 2, which is
# below the reported minimum. `update` has the same defect, so summarizing a latency histogram from its bucket values and
# counts gives the wrong mean and variance. Passing the same samples individually gives the correct results.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  python=3.13 numpy=2.5.4 crick=0.0.8 >/dev/null

cat >check.py <<'PY'
import sys

import numpy as np
from crick import SummaryStats

values, counts = [10, 20, 100], [900, 90, 10]
repeated, counted, expanded = SummaryStats(), SummaryStats(), SummaryStats()
repeated.add(10, 5)
counted.update(values, counts)
expanded.update(np.repeat(values, counts))

print("crick 0.0.8:")
unchanged = True
for label, stats, recorded in (
    ("add(10, 5)", repeated, (5, 10, 2)),
    ("histogram as values and counts", counted, (1000, 10, 0.13)),
    ("histogram as individual samples", expanded, (1000, 10, 11.8)),
):
    print(f"  {label}: count {stats.count()}, minimum {stats.min():g}, mean {stats.mean():g}, variance {stats.var():.2f}")
    if (stats.count(), stats.min(), round(stats.mean(), 2)) != recorded:
        print(f"This has changed: the recorded count, minimum, and mean are {recorded}.")
        unchanged = False
sys.exit(0 if unchanged else 1)
PY
env/bin/python check.py
# Observed output:
# crick 0.0.8:
#   add(10, 5): count 5, minimum 10, mean 2, variance 0.00
#   histogram as values and counts: count 1000, minimum 10, mean 0.13, variance 0.99
#   histogram as individual samples: count 1000, minimum 10, mean 11.8, variance 86.76
