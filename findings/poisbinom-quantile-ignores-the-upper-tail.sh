#!/usr/bin/env bash
# In poisbinom 1.0.2, qpoisbinom returns the same quantile with and without lower_tail = FALSE.
#
# Of ten replicas that each fail with probability 0.3, more than 7 fail with at most 1% probability. The function answers 0.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge r-base=4.5.3 r-poisbinom=1.0.2 >/dev/null

cat >check.R <<'R'
library(poisbinom)

failure <- rep(0.3, 10)
upper <- qpoisbinom(0.01, failure, lower_tail = FALSE)
lower <- qpoisbinom(0.01, failure)
expected <- qbinom(0.01, 10, 0.3, lower.tail = FALSE)
cat("upper:", upper, "lower:", lower, "qbinom, upper:", expected, "\n")
if (upper != lower || expected != 7) stop("This has changed: both tails gave the same quantile.")
R
env/bin/Rscript check.R
# upper: 0 lower: 0 qbinom, upper: 7
