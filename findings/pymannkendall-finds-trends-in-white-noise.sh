#!/usr/bin/env bash
# With default arguments, the Yue-Wang test in pymannkendall 1.4.3 reports a trend in about half of all white-noise series.
#
# At a significance level of 0.05, about 5% of trendless series should be flagged. The test scales the Mann-Kendall variance
# to account for autocorrelation, so the factor should be near 1 for independent values. By default, it sums the sample
# autocorrelations of the detrended series over all lags. That sum is biased negative, which shrinks the variance, and longer
# series do not help. The docstring offers `lag=1`, which is far closer to 5%, but gives no warning about the default.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  python=3.14 numpy=2.5.5 scipy=1.18.1 pymannkendall=1.4.3 >/dev/null

cat >check.py <<'PY'
import sys

import numpy as np
import pymannkendall as mk

print("pymannkendall 1.4.3, trends reported in 200 series of independent uniform values:")
random = np.random.RandomState(1)
unchanged = True
for length in (30, 100, 300):
    series = random.rand(200, length)
    original = [mk.original_test(values) for values in series]
    default = [mk.yue_wang_modification_test(values) for values in series]
    one_lag = [mk.yue_wang_modification_test(values, lag=1) for values in series]
    rates = [np.mean([result.h for result in results]) for results in (original, default, one_lag)]
    factor = np.median([scaled.var_s / plain.var_s for scaled, plain in zip(default, original)])
    print(
        f"  length {length}: original {rates[0]:.1%}, Yue-Wang {rates[1]:.1%} "
        f"(median variance factor {factor:.2f}), Yue-Wang with lag=1 {rates[2]:.1%}"
    )
    unchanged = unchanged and rates[0] < 0.08 and 0.4 < rates[1] < 0.6 and rates[2] < 0.12
if not unchanged:
    print("This has changed: only the default Yue-Wang test flagged 40% to 60% of the series.")
sys.exit(0 if unchanged else 1)
PY
env/bin/python check.py
# Observed output:
# pymannkendall 1.4.3, trends reported in 200 series of independent uniform values:
#   length 30: original 4.0%, Yue-Wang 46.5% (median variance factor 0.13), Yue-Wang with lag=1 10.0%
#   length 100: original 4.0%, Yue-Wang 44.5% (median variance factor 0.11), Yue-Wang with lag=1 5.5%
#   length 300: original 5.5%, Yue-Wang 57.0% (median variance factor 0.11), Yue-Wang with lag=1 7.0%
