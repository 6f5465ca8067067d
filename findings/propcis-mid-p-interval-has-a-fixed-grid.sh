#!/usr/bin/env bash
# In the R package PropCIs 0.3-0, the mid-P interval can only end at 0.01%, 0.06%, 0.11% and so on.
#
# `midPci` picks both limits from a fixed grid, whatever the sample size. For three failures in 10,000 requests, the upper
# limit is a quarter too low. In 100,000 requests, the lower limit is above the observed rate and the upper limit is missing;
# the only notice is a warning from `max`.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.5.3 r-propcis=0.3_0 >/dev/null

cat >check.R <<'R'
cat("PropCIs 0.3-0, 95% mid-P interval for three failures:\n")
found <- character()
for (requests in c(1e3, 1e4, 1e5)) {
  mid_p <- function(rate) pbinom(2, requests, rate) + dbinom(3, requests, rate) / 2
  limit <- function(tail) uniroot(function(rate) mid_p(rate) - tail, c(0, 1), tol = 1e-14)$root
  interval <- suppressWarnings(PropCIs::midPci(3, requests, 0.95)$conf.int)
  found <- c(found, sprintf("%.6f to %.6f", interval[1], interval[2]))
  cat(sprintf("  %.0f requests: midPci %s, by definition %.6f to %.6f\n", requests, tail(found, 1), limit(0.975), limit(0.025)))
}
recorded <- c("0.001100 to 0.008100", "0.000100 to 0.000600", "0.000100 to NA")
unchanged <- identical(found, recorded)
if (!unchanged) cat("This has changed: the recorded values are", recorded, "\n")
quit(status = if (unchanged) 0 else 1)
R
env/bin/Rscript check.R
# Observed output:
# PropCIs 0.3-0, 95% mid-P interval for three failures:
#   1000 requests: midPci 0.001100 to 0.008100, by definition 0.000764 to 0.008142
#   10000 requests: midPci 0.000100 to 0.000600, by definition 0.000076 to 0.000816
#   100000 requests: midPci 0.000100 to NA, by definition 0.000008 to 0.000082
