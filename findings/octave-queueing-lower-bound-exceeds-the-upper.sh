#!/usr/bin/env bash
# In octave-queueing 1.2.7, the lower bound that `qnosbsb` gives for the response time can exceed its upper bound.
#
# Three M/M/1 queues in series, each with a mean service time of 1, have a mean response time of 3 / (1 - rate). The
# network is balanced, so both balanced system bounds should equal that value. At a rate of 0.3, the lower bound is
# seven times too high. At 0.5, it is negative. The function uses the total service demand instead of the mean.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq octave-queueing=1.2.7-5 2>/dev/null
dpkg-deb -x octave-queueing_*.deb package
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge octave=10.3.0 >/dev/null

cat >check.m <<'M'
addpath("package/usr/share/octave/packages/queueing-1.2.7");
seen = [];
for rate = [0.1 0.3 0.5]
  [~, ~, low, high] = qnosbsb(rate, [1 1 1]);
  exact = 3 / (1 - rate);
  printf("rate %.1f: lower bound %.2f, upper bound %.2f, exact %.2f\n", rate, low, high, exact);
  assert(high, exact, 1e-9);
  seen(end + 1) = low;
endfor
assert(seen, [30 / 7, 30, -6], 1e-9);
M
OCTAVE_HOME=$folder/env env/bin/octave-cli --quiet check.m
# rate 0.1: lower bound 4.29, upper bound 3.33, exact 3.33
# rate 0.3: lower bound 30.00, upper bound 4.29, exact 4.29
# rate 0.5: lower bound -6.00, upper bound 6.00, exact 6.00
