#!/usr/bin/env bash
# In crick 0.0.8, merging two `SummaryStats` objects with 56,000 samples each produces an impossible kurtosis.
#
# The merge computes a fourth-degree product of the two sample counts in a signed 64-bit integer. For equal counts, the
# product overflows above 55,108 samples per summary. The error grows with the difference between the two means, and
# nothing reports it. Here, one worker always takes 10 ms and another always takes 20 ms. The excess kurtosis of the
# combined samples is exactly -2, the lowest value any distribution can have. One summary of all samples is correct.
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


def summarize(samples):
    stats = SummaryStats()
    stats.update(samples)
    return stats


print("crick 0.0.8, excess kurtosis (exact value: -2):")
unchanged = True
for size, recorded in ((55_000, -2), (56_000, -3.876), (100_000, -2.922)):
    fast, slow = np.full(size, 10.0), np.full(size, 20.0)
    single = summarize(np.concatenate([fast, slow]))
    merged = summarize(fast)
    merged.merge(summarize(slow))
    print(f"  2 x {size} samples: one summary {single.kurt():.3f}, merged summaries {merged.kurt():.3f}")
    if (round(single.kurt(), 3), round(merged.kurt(), 3)) != (-2, recorded):
        print(f"This has changed: the recorded values are -2 and {recorded}.")
        unchanged = False
sys.exit(0 if unchanged else 1)
PY
env/bin/python check.py
# Observed output:
# crick 0.0.8, excess kurtosis (exact value: -2):
#   2 x 55000 samples: one summary -2.000, merged summaries -2.000
#   2 x 56000 samples: one summary -2.000, merged summaries -3.876
#   2 x 100000 samples: one summary -2.000, merged summaries -2.922
