#!/usr/bin/env bash
# In the R package gsDesign 3.9.0, a sequential probability ratio test has a power of 104%.
#
# `binomialSPRT` designs a test of a 1% failure rate against 50%, with all other arguments at their defaults. Its bounds at
# the first look, after 10 requests, are adjacent, so every run stops there. The package still carries runs on to later
# looks and counts them again: the power exceeds one, and the expected sample size is below the minimum of 10.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.5.3 r-gsdesign=3.9.0 >/dev/null

cat >check.R <<'CHECK'
design <- gsDesign::binomialSPRT(p0 = 0.01, p1 = 0.5)
stopifnot(design$n.I[1] == 10, design$lower$bound[1] == 1, design$upper$bound[1] == 2)
exact <- pbinom(1, 10, 0.5, lower.tail = FALSE)
seen <- sprintf("power %.3f, expected sample size %.2f", sum(design$upper$prob[, 2]), design$en[2])
cat(sprintf("gsDesign 3.9.0 at a 50%% failure rate: %s\n", seen))
cat(sprintf("From its own bounds: power %.3f, sample size 10\n", exact))
stopifnot(seen == "power 1.038, expected sample size 8.75")
CHECK
env/bin/Rscript check.R
# Observed output:
# gsDesign 3.9.0 at a 50% failure rate: power 1.038, expected sample size 8.75
# From its own bounds: power 0.989, sample size 10
