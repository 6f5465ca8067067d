#!/usr/bin/env bash
# In the Python package ddsketch 2.0.4, weights that sum to 1 make every quantile equal the minimum, and weights that
# sum to less than 1 give negative quantiles for positive data.
#
# `add` accepts any positive floating-point weight, but the quantile query uses the rank q * (total weight - 1), which
# assumes whole counts. A negative rank is looked up in the empty store for negative values. Normalized importance
# weights and durations in seconds can both have such totals. The weighted mean is correct at every scale.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  python=3.13 ddsketch=2.0.4 >/dev/null

cat >check.py <<'PY'
import sys

from ddsketch import DDSketch

print("ddsketch 2.0.4, the values 1 to 128 with equal weights:")
unchanged = True
for total, recorded in ((128, [64, 115, 126]), (1, [1, 1, 1]), (0.5, [-1, -1, -1])):
    sketch = DDSketch(relative_accuracy=0.001)
    for value in range(1, 129):
        sketch.add(value, total / 128)
    quantiles = [round(sketch.get_quantile_value(q)) for q in (0.5, 0.9, 0.99)]
    print(f"  total weight {total}: mean {sketch.avg}, p50, p90, p99 = {quantiles}")
    if (sketch.avg, quantiles) != (64.5, recorded):
        print(f"This has changed: the recorded mean is 64.5, and the quantiles are {recorded}.")
        unchanged = False
sys.exit(0 if unchanged else 1)
PY
env/bin/python check.py
# Observed output:
# ddsketch 2.0.4, the values 1 to 128 with equal weights:
#   total weight 128: mean 64.5, p50, p90, p99 = [64, 115, 126]
#   total weight 1: mean 64.5, p50, p90, p99 = [1, 1, 1]
#   total weight 0.5: mean 64.5, p50, p90, p99 = [-1, -1, -1]
