#!/usr/bin/env bash
# In octave-queueing 1.2.7, an M/M/1/K queue is always full if its load differs from one by a rounding error.
#
# Two clients send 0.1 and 0.2 requests per second to a server that handles 0.3. At a load of one, all queue lengths from 0 to
# K are equally likely, so the mean is K / 2. `qsmm1k` answers K, without a warning: it tests for a load of exactly one, and
# otherwise subtracts two huge, nearly equal numbers. `qsmmmk` with one server gives the right mean for the same input.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq octave-queueing=1.2.7-5 2>/dev/null
dpkg-deb -x octave-queueing_*.deb package
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge octave=10.3.0 >/dev/null

cat >check.m <<'CHECK'
addpath("package/usr/share/octave/packages/queueing-1.2.7");
disp("octave-queueing 1.2.7, mean number of requests in the system:");
for capacity = [10 100]
  [~, ~, summed] = qsmm1k(0.1 + 0.2, 0.3, capacity);
  [~, ~, literal] = qsmm1k(0.3, 0.3, capacity);
  [~, ~, general] = qsmmmk(0.1 + 0.2, 0.3, 1, capacity);
  printf("  K = %d: %g at a rate of 0.1 + 0.2, %g at 0.3, %g from qsmmmk\n", capacity, summed, literal, general);
  assert([summed literal general], capacity * [1 0.5 0.5], 1e-6);
endfor
CHECK
OCTAVE_HOME=$folder/env env/bin/octave-cli --quiet --no-history check.m
# Observed output:
# octave-queueing 1.2.7, mean number of requests in the system:
#   K = 10: 10 at a rate of 0.1 + 0.2, 5 at 0.3, 5 from qsmmmk
#   K = 100: 100 at a rate of 0.1 + 0.2, 50 at 0.3, 50 from qsmmmk
