#!/usr/bin/env bash
# In pyDOE3 1.6.2, the Doehlert shell design varies only the first two factors. All others are 0 in every run.
#
# The documentation promises k^2 + k points plus the center for k factors, which is enough to fit a quadratic response
# surface. The design has fewer points, and an experiment that uses it cannot detect any effect of a third factor.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  python=3.13 numpy=2.5.4 scipy=1.18.1 pydoe3=1.6.2 >/dev/null

cat >check.py <<'PY'
import sys

from pyDOE3 import doehlert_shell_design

seen = []
for factors in (3, 4, 5):
    design = doehlert_shell_design(factors)
    varied = int((design.std(axis=0) > 1e-9).sum())
    seen.append((len(design), varied))
    print(f"{factors} factors: {len(design)} runs (documented: {factors**2 + factors + 1}), {varied} factors vary")
if seen != [(10, 2), (15, 2), (21, 2)]:
    sys.exit("This has changed: the designs had 10, 15 and 21 runs and varied 2 factors.")
PY
env/bin/python check.py
# 3 factors: 10 runs (documented: 13), 2 factors vary
# 4 factors: 15 runs (documented: 21), 2 factors vary
# 5 factors: 21 runs (documented: 31), 2 factors vary
