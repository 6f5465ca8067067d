#!/usr/bin/env bash
# In lifelines 0.30.3, `restricted_mean_survival_time` returns a negative variance when the time limit is generous.
#
# Four events at times 1 to 4 have a mean of 2.5 and a variance of 1.25 under any limit of 4 or more. For a Kaplan-Meier
# fit, the mean is summed exactly, but the second moment is integrated numerically from 0 to the limit. With a limit of
# 10,000, the integrator samples only points where survival is 0, so the variance is -(2.5^2). No warning is issued.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  python=3.13 numpy=2.5.4 scipy=1.18.1 pandas=2.3.3 lifelines=0.30.3 >/dev/null

cat >check.py <<'PY'
import sys
import warnings

from lifelines import KaplanMeierFitter
from lifelines.utils import restricted_mean_survival_time

fit = KaplanMeierFitter().fit([1, 2, 3, 4])
warnings.simplefilter("error")  # A warning would be a change.

print("lifelines 0.30.3, events at times 1, 2, 3, and 4:")
unchanged = True
for limit, recorded in ((4, (2.5, 1.25)), (10, (2.5, 1.25)), (10_000, (2.5, -6.25))):
    mean, variance = restricted_mean_survival_time(fit, t=limit, return_variance=True)
    print(f"  limit {limit}: mean {mean:.2f}, variance {variance:.2f}")
    if (round(mean, 2), round(variance, 2)) != recorded:
        print(f"This has changed: the recorded mean and variance are {recorded}.")
        unchanged = False
sys.exit(0 if unchanged else 1)
PY
env/bin/python check.py
# Observed output:
# lifelines 0.30.3, events at times 1, 2, 3, and 4:
#   limit 4: mean 2.50, variance 1.25
#   limit 10: mean 2.50, variance 1.25
#   limit 10000: mean 2.50, variance -6.25
