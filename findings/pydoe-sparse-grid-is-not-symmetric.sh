#!/usr/bin/env bash
# In pyDOE3 1.6.2, sparse grids of level 2 and above are concentrated where the first factors are 0.
#
# A Smolyak grid on Clenshaw-Curtis points is symmetric around the center of the unit cube, so each factor has a mean of 0.5.
# The returned grid has the right number of points, but at level 3 only 2 of its 29 points have a first factor above 0.5.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  python=3.13 numpy=2.5.4 scipy=1.18.1 pydoe3=1.6.2 >/dev/null

cat >check.py <<'PY'
import sys

from pyDOE3 import doe_sparse_grid

seen = []
for level in (1, 2, 3):
    first = doe_sparse_grid(level, 2)[:, 0]
    below, above = int((first < 0.5).sum()), int((first > 0.5).sum())
    seen.append((below, above))
    print(f"level {level}: {len(first)} points, first factor below 0.5 in {below}, above in {above}, mean {first.mean():.2f}")
if seen != [(1, 1), (6, 2), (22, 2)]:
    sys.exit("This has changed: only level 1 was symmetric.")
PY
env/bin/python check.py
# level 1: 5 points, first factor below 0.5 in 1, above in 1, mean 0.50
# level 2: 13 points, first factor below 0.5 in 6, above in 2, mean 0.35
# level 3: 29 points, first factor below 0.5 in 22, above in 2, mean 0.17
