#!/usr/bin/env bash
# In the R package km.ci 0.5-6, the confidence interval is [1, 1] where the Kaplan-Meier estimate reaches 0.
#
# This happens with the default method, Rothman's, whenever the longest observation is an event. Greenwood's variance
# is undefined there, and the package replaces both undefined limits with 1. The interval excludes the estimate and
# claims that survival is certain after every subject has failed. The survival package reports NA for these limits.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.5.3 r-km.ci=0.5_6 r-survival=3.8_12 >/dev/null

cat >check.R <<'R'
fit <- km.ci::km.ci(survival::survfit(survival::Surv(1:10, rep(1, 10)) ~ 1))
found <- sprintf("%.1f in [%.3f, %.3f]", fit$surv, fit$lower, fit$upper)[8:10]
cat("km.ci 0.5-6, one event at each time from 1 to 10:\n")
cat(sprintf("  survival at time %d: %s\n", 8:10, found), sep = "")
recorded <- c("0.2 in [0.057, 0.510]", "0.1 in [0.018, 0.404]", "0.0 in [1.000, 1.000]")
unchanged <- identical(found, recorded)
if (!unchanged) cat("This has changed: the recorded values are", toString(recorded), "\n")
quit(status = if (unchanged) 0 else 1)
R
env/bin/Rscript check.R
# Observed output:
# km.ci 0.5-6, one event at each time from 1 to 10:
#   survival at time 8: 0.2 in [0.057, 0.510]
#   survival at time 9: 0.1 in [0.018, 0.404]
#   survival at time 10: 0.0 in [1.000, 1.000]
