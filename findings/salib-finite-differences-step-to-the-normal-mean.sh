#!/usr/bin/env bash
# In SALib 1.5.2, `finite_diff.sample` moves a normally distributed input to its mean instead of taking a 1% step.
#
# For a normal distribution, `bounds` holds the mean and standard deviation. The sampler draws its base points correctly,
# then clamps each perturbed point as if those two numbers were lower and upper limits. When the mean exceeds the standard
# deviation, every perturbed point equals the mean, so the DGSM analyzer measures long secants instead of derivatives.
#
# Here, load is N(100, 10), and backlog is the load above 110. The exact mean squared derivative is P(load > 110) = 0.159.
# Specifying practically the same distribution as a normal truncated at six standard deviations gives 0.168.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  python=3.13 numpy=2.5.4 scipy=1.18.1 pandas=3.0.6 salib=1.5.2 >/dev/null

cat >check.py <<'PY'
import sys

import numpy as np
from SALib.analyze import dgsm
from SALib.sample import finite_diff

print("SALib 1.5.2:")
results = []
for distribution, bounds in (("truncnorm", [40, 160, 100, 10]), ("norm", [100, 10])):
    problem = {"num_vars": 1, "names": ["load"], "bounds": [bounds], "dists": [distribution]}
    inputs = finite_diff.sample(problem, 1024)
    load = inputs[:, 0]
    estimate = dgsm.analyze(problem, inputs, np.maximum(load - 110, 0), seed=1)["vi"][0]
    at_mean = int(np.sum(load[1::2] == 100))
    print(f"  {distribution}: first step {load[0]:.2f} -> {load[1]:.2f}, {at_mean} of 1024 steps end at the mean")
    print(f"    mean squared derivative: {estimate:.3f}")
    results.append((at_mean, round(float(estimate), 2)))
if results != [(0, 0.17), (1024, 0.02)]:
    sys.exit("This has changed: the recorded results are 0 steps and 0.17 for truncnorm, 1024 steps and 0.02 for norm.")
PY
env/bin/python check.py
# Observed output:
# SALib 1.5.2:
#   truncnorm: first step 70.25 -> 70.95, 0 of 1024 steps end at the mean
#     mean squared derivative: 0.168
#   norm: first step 70.25 -> 100.00, 1024 of 1024 steps end at the mean
#     mean squared derivative: 0.019
