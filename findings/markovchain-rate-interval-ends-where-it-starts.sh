#!/usr/bin/env bash
# In the R package markovchain 0.10.3, the confidence interval for a fitted rate is one point, below the estimate.
#
# A server goes down 10 times in 1,000 hours of uptime. `ctmcFit` estimates the failure rate correctly as 0.01 per hour,
# but the upper limit of its 95% interval equals the lower limit, 0.0048. Asking for 99% lowers the upper limit further.
# The exact 95% interval for ten exponential lifetimes reaches 0.0171.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.5.3 r-markovchain=0.10.3 >/dev/null

cat >check.R <<'CHECK'
history <- list(c(rep(c("up", "down"), 10), "up"), cumsum(c(0, rep(c(100, 2), 10))))
seen <- character()
cat("markovchain 0.10.3, failures per hour:\n")
for (level in c(0.95, 0.99)) {
  fit <- markovchain::ctmcFit(history, confidencelevel = level)
  up <- match("up", fit$estimate@states)
  limits <- fit$errors$lambdaConfidenceInterval
  found <- sprintf("%.4f (%.4f to %.4f)", -fit$estimate@generator[up, up], limits$lowerEndpointVector[up], limits$upperEndpointVector[up])
  exact <- qgamma(c(1 - level, 1 + level) / 2, shape = 10, rate = 1000)
  cat(sprintf("  %.0f%%: %s, exact interval %.4f to %.4f\n", 100 * level, found, exact[1], exact[2]))
  seen <- c(seen, found)
}
stopifnot(seen == c("0.0100 (0.0048 to 0.0048)", "0.0100 (0.0026 to 0.0026)"))
CHECK
env/bin/Rscript check.R
# Observed output:
# markovchain 0.10.3, failures per hour:
#   95%: 0.0100 (0.0048 to 0.0048), exact interval 0.0048 to 0.0171
#   99%: 0.0100 (0.0026 to 0.0026), exact interval 0.0037 to 0.0200
