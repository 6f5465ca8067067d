#!/usr/bin/env bash
# In lifelines 0.30.3, the fixed-time survival test on parametric fits rejects a true null hypothesis far too often.
#
# `survival_difference_at_fixed_point_in_time_test` is documented to accept parametric fitters. Its log(-log) statistic
# needs the variance of log S, but for these fitters it uses the variance of S. The statistic is therefore too large by
# about 1 / S^2, a factor of 100 at the 90th percentile. Both samples below come from the same exponential distribution,
# so about 5 of 100 tests should be significant at the 5% level. Kaplan-Meier fits of the same samples stay near that.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  python=3.13 numpy=2.5.4 scipy=1.18.1 pandas=2.3.3 lifelines=0.30.3 >/dev/null

cat >check.py <<'PY'
import sys

import numpy as np
from lifelines import ExponentialFitter, KaplanMeierFitter
from lifelines.statistics import survival_difference_at_fixed_point_in_time_test as compare

pairs = np.random.default_rng(1).exponential(1, (100, 2, 200))
times = -np.log([0.9, 0.5, 0.1])

print("lifelines 0.30.3, significant results in 100 tests where the true survival is 0.9, 0.5, and 0.1:")
unchanged = True
for fitter, recorded in ((ExponentialFitter, [7, 33, 88]), (KaplanMeierFitter, [5, 5, 5])):
    fits = [(fitter().fit(a), fitter().fit(b)) for a, b in pairs]
    found = [sum(bool(compare(time, a, b).p_value < 0.05) for a, b in fits) for time in times]
    print(f"  {fitter.__name__}: {found}")
    if found != recorded:
        print(f"This has changed: the recorded counts are {recorded}.")
        unchanged = False
sys.exit(0 if unchanged else 1)
PY
env/bin/python check.py
# Observed output:
# lifelines 0.30.3, significant results in 100 tests where the true survival is 0.9, 0.5, and 0.1:
#   ExponentialFitter: [7, 33, 88]
#   KaplanMeierFitter: [5, 5, 5]
