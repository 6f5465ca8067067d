#!/usr/bin/env bash
# In the R package changepoint 2.3, the single-change Poisson method never returns a segment whose counts are all zero.
#
# Throughput drops from 50 to 0 after interval 10. `method = "AMOC"` puts the change after interval 9 and reports a rate
# of 4.5 for the outage. If 18 idle intervals are followed by two with 90 requests each, it finds no change at all.
# `method = "PELT"` is correct in both cases.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.5.3 r-changepoint=2.3 >/dev/null

cat >check.R <<'CHECK'
changes <- function(counts, method) {
  fit <- changepoint::cpt.meanvar(counts, test.stat = "Poisson", method = method)
  paste0("[", toString(changepoint::cpts(fit)), "]")
}
outage <- c(rep(50, 10), rep(0, 10))
recovery <- c(rep(0, 18), 90, 90)
seen <- c(changes(outage, "AMOC"), changes(outage, "PELT"), changes(recovery, "AMOC"), changes(recovery, "PELT"))
cat(sprintf("changepoint 2.3: outage AMOC %s, PELT %s; recovery AMOC %s, PELT %s\n", seen[1], seen[2], seen[3], seen[4]))
stopifnot(seen == c("[9]", "[10]", "[]", "[18]"))
CHECK
env/bin/Rscript check.R
# Observed output:
# changepoint 2.3: outage AMOC [9], PELT [10]; recovery AMOC [], PELT [18]
