#!/usr/bin/env bash
# In pyDOE3 1.6.2, a fractional factorial design requested at resolution V has resolution IV for 7 to 11 factors.
#
# At resolution V, no two-factor interaction is aliased with another. In the returned designs, some pairs of interactions
# have identical columns, so an experiment attributes the effect of one pair of factors to another. No error is raised.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  python=3.13 numpy=2.5.4 scipy=1.18.1 pydoe3=1.6.2 >/dev/null

cat >check.py <<'PY'
import sys
from itertools import combinations

from pyDOE3 import fracfact_by_res

aliased = {}
for factors in range(6, 12):
    design = fracfact_by_res(factors, 5)
    words = [word for word in combinations(range(factors), 4) if abs(design[:, word].prod(axis=1).sum()) == len(design)]
    aliased[factors] = len(words) > 0
    print(f"{factors} factors, {len(design)} runs: {len(words)} defining words of length 4")
if aliased != {6: False, 7: True, 8: True, 9: True, 10: True, 11: True}:
    sys.exit("This has changed: only the design for 6 factors had resolution V.")
PY
env/bin/python check.py
# 6 factors, 32 runs: 0 defining words of length 4
# 7 factors, 32 runs: 1 defining words of length 4
# 8 factors, 32 runs: 3 defining words of length 4
# 9 factors, 32 runs: 6 defining words of length 4
# 10 factors, 32 runs: 10 defining words of length 4
# 11 factors, 64 runs: 9 defining words of length 4
