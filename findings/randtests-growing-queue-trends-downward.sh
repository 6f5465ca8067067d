#!/usr/bin/env bash
# In the R package randtests 1.0.2, the Mann-Kendall test finds a downward trend in a queue length that never decreases.
#
# The queue is empty for 150 samples and holds one item for 50 more. `rank.test` counts increasing pairs and compares the
# count with half of all pairs, so every tie counts as a decrease. Its help page does not mention ties. R's own Kendall
# test corrects for ties and finds the upward trend.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.4.3 r-randtests=1.0.2 >/dev/null

cat >check.R <<'R'
options(warn = 2) # A warning would be a change, so make it an error.
queue <- rep(0:1, c(150, 50))
actual <- randtests::rank.test(queue)
reference <- cor.test(seq_along(queue), queue, method = "kendall")
found <- sprintf("z = %.2f, p = %.0e", c(actual$statistic, reference$statistic), c(actual$p.value, reference$p.value))
cat("randtests 1.0.2, 150 zeros followed by 50 ones:\n  rank.test:", found[1], "\n  cor.test: ", found[2], "\n")
unchanged <- round(actual$statistic, 2) == -5.18 && reference$statistic > 0
if (!unchanged) cat("This has changed: the recorded statistic of rank.test is -5.18\n")
quit(status = if (unchanged) 0 else 1)
R
env/bin/Rscript check.R
# Observed output:
# randtests 1.0.2, 150 zeros followed by 50 ones:
#   rank.test: z = -5.18, p = 2e-07
#   cor.test:  z = 10.58, p = 4e-26
