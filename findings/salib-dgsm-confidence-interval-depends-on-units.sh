#!/usr/bin/env bash
# In SALib 1.5.2, the confidence interval of the dimensionless DGSM sensitivity index depends on the output's unit.
#
# `dgsm` is the mean squared derivative, normalized by the input range and the output variance. `dgsm_conf` bootstraps
# the mean squared derivative without that normalization. Converting a latency from seconds to milliseconds leaves the
# index unchanged but makes its interval a million times wider. The Sobol analyzer's interval does not change.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  python=3.13 numpy=2.5.4 scipy=1.18.1 pandas=3.0.6 salib=1.5.2 >/dev/null

cat >check.py <<'PY'
import sys

from SALib.analyze import dgsm, sobol
from SALib.sample import finite_diff
from SALib.sample import sobol as sobol_sampler

problem = {"num_vars": 2, "names": ["utilization", "service time"], "bounds": [[0.1, 0.8], [0.01, 0.02]]}
steps = finite_diff.sample(problem, 1024)
points = sobol_sampler.sample(problem, 1024, seed=1)


def latency(inputs):
    """Mean M/M/1 response time in seconds."""
    return inputs[:, 1] / (1 - inputs[:, 0])


print("SALib 1.5.2, sensitivity of latency to utilization:")
rows = []
for unit, scale in (("seconds", 1), ("milliseconds", 1000)):
    derivative = dgsm.analyze(problem, steps, scale * latency(steps), seed=1)
    variance = sobol.analyze(problem, scale * latency(points), seed=1)
    row = [derivative["dgsm"][0], derivative["dgsm_conf"][0], variance["ST"][0], variance["ST_conf"][0]]
    print("  {}: DGSM {:.3f} +/- {:.4g}, Sobol total index {:.3f} +/- {:.3f}".format(unit, *row))
    rows.append(row)
if [round(after / before, 2) for before, after in zip(*rows)] != [1, 1_000_000, 1, 1]:
    sys.exit("This has changed: only the DGSM interval differed between the units, by a factor of 1,000,000.")
PY
env/bin/python check.py
# Observed output:
# SALib 1.5.2, sensitivity of latency to utilization:
#   seconds: DGSM 2.790 +/- 0.001976, Sobol total index 0.848 +/- 0.070
#   milliseconds: DGSM 2.790 +/- 1976, Sobol total index 0.848 +/- 0.070
