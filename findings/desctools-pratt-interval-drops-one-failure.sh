#!/usr/bin/env bash
# In the R package DescTools 0.99.60, the Pratt interval for one failure has the upper limit for no failures.
#
# Pratt's method approximates the Clopper-Pearson interval, and `BinomCI` matches it within 0.1% for two or three failures
# in 1,000 runs. For one failure, the upper limit is a third too low: it equals the Clopper-Pearson limit for zero failures.
# The 95% interval therefore covers a true failure rate of 0.37% with a probability of only 87%.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.5.3 r-desctools=0.99.60 >/dev/null

cat >check.R <<'R'
runs <- 1000
pratt <- DescTools::BinomCI(0:runs, runs, method = "pratt")
cat("DescTools 0.99.60, upper 95% limit for 1,000 runs:\n")
for (failures in 0:3) {
  exact <- binom.test(failures, runs)$conf.int[2]
  cat(sprintf("  %d failed: Pratt %.5f, binom.test %.5f\n", failures, pratt[failures + 1, "upr.ci"], exact))
}
rate <- 0.0037
covers <- pratt[, "lwr.ci"] <= rate & rate <= pratt[, "upr.ci"]
coverage <- sum(dbinom(0:runs, runs, rate)[covers])
cat(sprintf("  coverage at a rate of 0.37%%: %.3f\n", coverage))
recorded <- c("0.00368", "0.871")
unchanged <- identical(c(sprintf("%.5f", pratt[2, "upr.ci"]), sprintf("%.3f", coverage)), recorded)
if (!unchanged) cat("This has changed: the recorded values are", recorded, "\n")
quit(status = if (unchanged) 0 else 1)
R
env/bin/Rscript check.R
# Observed output:
# DescTools 0.99.60, upper 95% limit for 1,000 runs:
#   0 failed: Pratt 0.00299, binom.test 0.00368
#   1 failed: Pratt 0.00368, binom.test 0.00556
#   2 failed: Pratt 0.00720, binom.test 0.00721
#   3 failed: Pratt 0.00874, binom.test 0.00874
#   coverage at a rate of 0.37%: 0.871
