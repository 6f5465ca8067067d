#!/usr/bin/env bash
# In the R package coda 0.19-4.1, `heidel.diag` discards a small warm-up transient but accepts a large one as stationary.
#
# The first 200 of 1,000 samples are raised above a steady mean of 100. A shift of 1 standard deviation is detected and
# removed. With a shift of 3 or more, the test keeps every sample, and its p-value grows with the shift. At a shift of
# 10, the half-width test passes as well. The cause is `pcramer`, the Cramer-von Mises distribution function: it sums
# only four terms of a series, so it falls again for large statistics instead of approaching 1.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.5.3 r-coda=0.19_4.1 >/dev/null

cat >check.R <<'R'
set.seed(1)
steady <- 100 + rnorm(1000)
cat("coda 0.19-4.1:\n")
starts <- numeric()
for (shift in c(0, 1, 3, 10, 1000)) {
  result <- unclass(coda::heidel.diag(coda::mcmc(steady + shift * (1:1000 <= 200))))[1, ]
  starts <- c(starts, result[["start"]])
  cat(sprintf(
    "  shift %g: stationary from sample %d, p = %.2f, mean %.1f, half-width test %s\n",
    shift, result[["start"]], result[["pvalue"]], result[["mean"]], if (result[["htest"]]) "passed" else "failed"
  ))
}
probabilities <- sprintf("%.3f", coda::pcramer(c(2, 100, 1000)))
cat(sprintf("  pcramer at 2, 100, and 1000: %s\n", toString(probabilities)))
unchanged <- identical(starts, c(1, 201, 1, 1, 1)) && identical(probabilities, c("1.000", "0.818", "0.512"))
if (!unchanged) cat("This has changed: only the shift of 1 was removed, and pcramer fell from 1.000 to 0.512.\n")
quit(status = if (unchanged) 0 else 1)
R
env/bin/Rscript check.R
# Observed output:
# coda 0.19-4.1:
#   shift 0: stationary from sample 1, p = 0.26, mean 100.0, half-width test passed
#   shift 1: stationary from sample 201, p = 0.49, mean 100.0, half-width test passed
#   shift 3: stationary from sample 1, p = 0.21, mean 100.6, half-width test passed
#   shift 10: stationary from sample 1, p = 0.52, mean 102.0, half-width test passed
#   shift 1000: stationary from sample 1, p = 0.95, mean 300.0, half-width test failed
#   pcramer at 2, 100, and 1000: 1.000, 0.818, 0.512
