#!/usr/bin/env bash
# In chaospy 4.3.20, the expected value of a `TruncNormal` with a nonzero `mu` differs from the mean of its samples.
#
# For a service time of 10 ms with a standard deviation of 5 ms, truncated to 0 to 100 ms, `E` gives 13.99 ms.
# The samples, SciPy and the equivalent `Trunc(Normal(...))` all give 10.28 ms.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  python=3.10 chaospy=4.3.20 numpoly=1.3.9 numpy=2.2.6 scipy=1.15.2 >/dev/null

cat >check.py <<'CHECK'
import chaospy
from scipy.stats import truncnorm

service_time = chaospy.TruncNormal(lower=0, upper=100, mu=10, sigma=5)
means = {
    "E": chaospy.E(service_time),
    "samples": service_time.sample(20000, rule="latin_hypercube", seed=1).mean(),
    "Trunc": chaospy.E(chaospy.Trunc(chaospy.Normal(10, 5), 0, 100)),
    "SciPy": truncnorm(-2, 18, loc=10, scale=5).mean(),
}
seen = {name: round(float(mean), 2) for name, mean in means.items()}
print("chaospy 4.3.20:", seen)
assert seen == {"E": 13.99, "samples": 10.28, "Trunc": 10.28, "SciPy": 10.28}
CHECK
env/bin/python check.py
# Observed output:
# chaospy 4.3.20: {'E': 13.99, 'samples': 10.28, 'Trunc': 10.28, 'SciPy': 10.28}
