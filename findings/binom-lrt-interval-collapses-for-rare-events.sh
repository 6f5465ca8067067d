#!/usr/bin/env bash
# In the R package binom 1.1-1.1, the likelihood-ratio interval for 5 failures in a million trials has zero width.
#
# The 95% interval consists of the probabilities whose deviance is below the chi-squared quantile, 3.84. Solving that
# equation gives 1.79 to 10.75 per million. `binom.lrt` returns the point estimate as both limits, without a warning.
# Its root search uses an absolute tolerance that is larger than the probability. For 5 in 100, it is accurate enough.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.5.3 r-binom=1.1_1.1 >/dev/null

cat >check.R <<'R'
options(warn = 2) # A warning would be a change, so make it an error.
reference <- function(n) {
  excess <- function(mean) 2 * (dbinom(5, n, 5 / n, log = TRUE) - dbinom(5, n, mean / n, log = TRUE)) - qchisq(0.95, 1)
  c(uniroot(excess, c(0.1, 5), tol = 1e-9)$root, uniroot(excess, c(5, 50), tol = 1e-9)$root)
}
interval <- function(limits) sprintf("[%.2f, %.2f]", limits[1], limits[2])

cat("binom 1.1-1.1, 95% limits for 5 failures, multiplied by the number of trials:\n")
found <- character()
for (n in c(100, 1e6)) {
  result <- binom::binom.lrt(5, n)
  found <- c(found, interval(n * c(result$lower, result$upper)))
  cat(sprintf("  %d trials: binom.lrt %s, deviance equation %s\n", n, tail(found, 1), interval(reference(n))))
}
recorded <- c("[1.83, 10.44]", "[5.00, 5.00]")
unchanged <- identical(found, recorded)
if (!unchanged) cat("This has changed: the recorded intervals are", recorded, "\n")
quit(status = if (unchanged) 0 else 1)
R
env/bin/Rscript check.R
# Observed output:
# binom 1.1-1.1, 95% limits for 5 failures, multiplied by the number of trials:
#   100 trials: binom.lrt [1.83, 10.44], deviance equation [1.82, 10.44]
#   1000000 trials: binom.lrt [5.00, 5.00], deviance equation [1.79, 10.75]
