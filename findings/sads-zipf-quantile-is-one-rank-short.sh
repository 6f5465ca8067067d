#!/usr/bin/env bash
# In the R package sads 0.6.5, the quantiles of a Zipf distribution can be one rank too low.
#
# With 100 keys and an exponent of 0.99, the 8 most popular keys are the fewest that receive half of the requests. `qzipf`
# returns 7, although `pzipf` says that 7 keys receive 49.3%. A cache sized by the quantile misses its target hit ratio.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.5.3 r-sads=0.6.5 >/dev/null

cat >check.R <<'R'
options(warn = 2) # A warning would be a change, so make it an error.
p <- c(0.5, 0.9, 0.99)
actual <- sads::qzipf(p, N = 100, s = 0.99)
weights <- (1:100)^-0.99
expected <- sapply(p, function(target) which(cumsum(weights) / sum(weights) >= target)[1])
covered <- sads::pzipf(actual, N = 100, s = 0.99)
cat("sads 0.6.5, p50, p90 and p99 of Zipf(100, 0.99)\n")
cat("  qzipf:", actual, "\n  pzipf of these:", sprintf("%.4f", covered), "\n  by summation:", expected, "\n")
unchanged <- all(actual == expected - 1) && all(covered < p)
if (!unchanged) cat("This has changed: the recorded quantiles are 7, 60 and 95\n")
quit(status = if (unchanged) 0 else 1)
R
env/bin/Rscript check.R
# Observed output:
# sads 0.6.5, p50, p90 and p99 of Zipf(100, 0.99)
#   qzipf: 7 60 95
#   pzipf of these: 0.4934 0.8999 0.9899
#   by summation: 8 61 96
