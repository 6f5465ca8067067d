#!/usr/bin/env bash
# In the R package LaplacesDemon 16.1.8, the default standard error of a correlated mean is over a third too large.
#
# The manual says that `MCSE` is the initial monotone sequence estimator of Geyer, which adds up autocovariances in disjoint
# pairs. The package uses overlapping pairs, so it counts nearly every lag twice, and a longer run does not help. For an
# AR(1) series with coefficient 0.8 and unit noise, the true standard error is 5 / sqrt(n), and double counting gives
# sqrt(17 / 9) = 1.37 times that. The other two methods of the same function agree with the true value.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.4.3 r-laplacesdemon=16.1.8 >/dev/null

cat >check.R <<'CHECK'
set.seed(1)
n <- 1e6
series <- as.numeric(stats::filter(rnorm(n), 0.8, "recursive"))
error <- function(...) LaplacesDemon::MCSE(series, ...)
ratios <- c(error(), error("batch.means")$se, error("sample.variance")) / (5 / sqrt(n))
cat("LaplacesDemon 16.1.8, standard error as a multiple of the true value:\n")
cat(sprintf("  %s: %.2f\n", c("default", "batch means", "sample variance"), ratios), sep = "")
stopifnot(abs(ratios - c(sqrt(17 / 9), 1, 1)) < 0.06)
CHECK
env/bin/Rscript check.R
# Observed output:
# LaplacesDemon 16.1.8, standard error as a multiple of the true value:
#   default: 1.37
#   batch means: 0.97
#   sample variance: 1.00
