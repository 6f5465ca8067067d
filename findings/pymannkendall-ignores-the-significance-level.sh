#!/usr/bin/env bash
# In pymannkendall 1.4.3, `regional_test` and `correlated_seasonal_test` ignore their `alpha` argument.
#
# Both document `alpha` as the significance level, but neither passes it to the test it wraps, so the verdict always uses
# 0.05. A p-value of 0.024 counts as a trend at alpha = 0.001, and a p-value of 0.052 does not count at alpha = 0.1. The
# wrapped tests return the same p-values and apply `alpha` correctly.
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

# Five observations each of two sites or two seasons.
table = np.array([[1, 2], [2, 1], [3, 4], [5, 3], [4, 5]])

print("pymannkendall 1.4.3:")
unchanged = True
for test, data, options, recorded in (
    (mk.multivariate_test, table, {"alpha": 0.001}, (0.024, "no trend")),
    (mk.regional_test, table, {"alpha": 0.001}, (0.024, "increasing")),
    (mk.correlated_multivariate_test, table, {"alpha": 0.1}, (0.052, "increasing")),
    (mk.correlated_seasonal_test, table.flatten(), {"alpha": 0.1, "period": 2}, (0.052, "no trend")),
):
    result = test(data, **options)
    print(f"  {test.__name__}, alpha = {options['alpha']}: p = {result.p:.3f}, {result.trend}")
    if (round(float(result.p), 3), result.trend) != recorded:
        print(f"This has changed: the recorded result is p = {recorded[0]}, {recorded[1]}.")
        unchanged = False
sys.exit(0 if unchanged else 1)
PY
env/bin/python check.py
# Observed output:
# pymannkendall 1.4.3:
#   multivariate_test, alpha = 0.001: p = 0.024, no trend
#   regional_test, alpha = 0.001: p = 0.024, increasing
#   correlated_multivariate_test, alpha = 0.1: p = 0.052, increasing
#   correlated_seasonal_test, alpha = 0.1: p = 0.052, no trend
