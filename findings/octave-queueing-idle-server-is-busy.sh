#!/usr/bin/env bash
# A server with a load of 50 % is idle for 61 % of the time in octave-queueing, if its queue is asked for as M/G/1.
#
# An M/G/1 queue is empty with probability 1 - load, whatever the distribution of service times. The package answers exp(-load), which is right for
# infinitely many servers. With exponential service times it is the same queue as M/M/1, for which the package gives 50 %.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq octave-queueing=1.2.7-5 2>/dev/null
dpkg-deb -x octave-queueing_*.deb package
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge octave=8.2.0 >/dev/null

cat >check.m <<'M'
addpath("package/usr/share/octave/packages/queueing-1.2.7");
right = true;
for load = [0.1 0.5 0.9]
  [~, ~, ~, ~, mm1] = qsmm1(load, 1);
  [~, ~, ~, ~, mg1] = qsmg1(load, 1, 2);
  printf("load %g: empty with probability %.3f as M/M/1, %.3f as M/G/1\n", load, mm1, mg1);
  right = right && abs(mm1 - (1 - load)) < 1e-9 && abs(mg1 - exp(-load)) < 1e-9;
endfor
if (!right) printf("This has changed: M/M/1 gave 1 - load, M/G/1 exp(-load).\n"); endif
exit(!right);
M
OCTAVE_HOME=$folder/env env/bin/octave-cli --quiet check.m
# load 0.1: empty with probability 0.900 as M/M/1, 0.905 as M/G/1
# load 0.5: empty with probability 0.500 as M/M/1, 0.607 as M/G/1
# load 0.9: empty with probability 0.100 as M/M/1, 0.407 as M/G/1
