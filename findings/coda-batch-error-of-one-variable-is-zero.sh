#!/usr/bin/env bash
# In the R package coda 0.19-4.1, the batch-means standard error of a chain with one column is a vector of zeros.
#
# `batchSE` is documented to return one standard error per column. With one column, its table of batch means is
# transposed, so it treats each batch as a variable with a single value and returns one zero per batch. The same
# 10,000 standard normal samples in a two-column chain give about 0.01, which is correct.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.5.3 r-coda=0.19_4.1 >/dev/null

cat >check.R <<'R'
set.seed(1)
latency <- rnorm(10000)
describe <- function(columns) {
  errors <- coda::batchSE(coda::mcmc(columns))
  sprintf("%d standard errors, the largest %.4f", length(errors), max(errors))
}
found <- c(describe(cbind(latency)), describe(cbind(latency, copy = latency)))
cat("coda 0.19-4.1, 100 batches of 100 samples:\n")
cat(sprintf("  %s: %s\n", c("one column", "two identical columns"), found), sep = "")
recorded <- c("100 standard errors, the largest 0.0000", "2 standard errors, the largest 0.0098")
unchanged <- identical(found, recorded)
if (!unchanged) cat("This has changed: the recorded results are", paste(recorded, collapse = "; "), "\n")
quit(status = if (unchanged) 0 else 1)
R
env/bin/Rscript check.R
# Observed output:
# coda 0.19-4.1, 100 batches of 100 samples:
#   one column: 100 standard errors, the largest 0.0000
#   two identical columns: 2 standard errors, the largest 0.0098
