#!/usr/bin/env bash
# In the R package prodlim 2026.03.11, a Kaplan-Meier quantile is missing if it falls on the last step of the curve.
#
# Ten requests finish, none censored: one after 10 ms, one after 20 ms, and eight after 1,000 ms. The guess was a median of
# 1,000, which the survival package reports. prodlim reports NA, as if half of the requests had never finished, because it
# skips the step at which the curve reaches zero. If one of the eight takes 1,001 ms, the median is 1,000.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.5.3 r-prodlim=2026.03.11 r-survival=3.8_12 >/dev/null

cat >check.R <<'CHECK'
library(prodlim)
library(survival)
medians <- function(slowest) {
  requests <- data.frame(latency = c(10, 20, rep(1000, 7), slowest), finished = 1)
  sprintf(
    "prodlim %g, survival %g",
    quantile(prodlim(Hist(latency, finished) ~ 1, requests), 0.5)$quantile,
    quantile(survfit(Surv(latency, finished) ~ 1, requests), 0.5)$quantile
  )
}
seen <- c(medians(1000), medians(1001))
cat(sprintf("prodlim 2026.03.11: slowest 1000: %s; slowest 1001: %s\n", seen[1], seen[2]))
stopifnot(seen == c("prodlim NA, survival 1000", "prodlim 1000, survival 1000"))
CHECK
env/bin/Rscript check.R
# Observed output:
# prodlim 2026.03.11: slowest 1000: prodlim NA, survival 1000; slowest 1001: prodlim 1000, survival 1000
