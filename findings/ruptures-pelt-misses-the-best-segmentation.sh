#!/usr/bin/env bash
# In ruptures 1.1.10, `Pelt` can return a segmentation that is not optimal, even with `jump=1`.
#
# Its documentation says that it minimizes the penalized cost. With the default minimum segment length of 2, it reports a
# change in this series, although the series without a change has a lower penalized cost. With `min_size=1`, the result
# equals the minimum over all segmentations.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  python=3.10 ruptures=1.1.10 numpy=2.2.6 >/dev/null

cat >check.py <<'CHECK'
from itertools import combinations

import numpy as np
import ruptures

depths = np.array([8.0, 2, 3, 8, 4, 1, 9])
penalty = 5


def cost(ends):
    segments = np.split(depths, ends[:-1])
    return round(float(sum(len(segment) * segment.var() for segment in segments)) + penalty * (len(ends) - 1), 2)


def pelt(**options):
    return ruptures.Pelt(model="l2", jump=1, **options).fit(depths).predict(pen=penalty)


print(f"ruptures 1.1.10: Pelt gives {pelt()} at cost {cost(pelt())}; no change costs {cost([7])}")
assert (pelt(), cost(pelt()), cost([7])) == ([4, 7], 68.42, 64)
assert cost(pelt(min_size=1)) == min(cost([*cuts, 7]) for count in range(7) for cuts in combinations(range(1, 7), count))
CHECK
env/bin/python check.py
# Observed output:
# ruptures 1.1.10: Pelt gives [4, 7] at cost 68.42; no change costs 64.0
