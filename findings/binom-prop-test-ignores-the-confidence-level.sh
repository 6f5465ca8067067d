#!/usr/bin/env bash
# In the R package binom 1.1-1.1, `binom.confint(methods = "prop.test")` returns a 95% interval at every `conf.level`.
#
# The manual defines this method as a call to `prop.test` with the requested level, but the level is not passed on.
# The result still carries the requested level as an attribute, so a 99.9% interval is too narrow and nothing shows it.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.5.3 r-binom=1.1_1.1 >/dev/null

cat >check.R <<'R'
cat("binom 1.1-1.1, 5 failures in 100 trials:\n")
interval <- function(limits) sprintf("[%.4f, %.4f]", limits[1], limits[2])
unchanged <- TRUE
for (level in c(0.8, 0.95, 0.999)) {
  result <- binom::binom.confint(5, 100, conf.level = level, methods = "prop.test")
  found <- interval(c(result$lower, result$upper))
  direct <- interval(prop.test(5, 100, conf.level = level)$conf.int)
  cat(sprintf("  level %g: binom.confint %s, prop.test %s\n", attr(result, "conf.level"), found, direct))
  unchanged <- unchanged && found == "[0.0186, 0.1183]" && (found == direct) == (level == 0.95)
}
if (!unchanged) cat("This has changed: binom.confint returned the 95% interval, [0.0186, 0.1183], at every level.\n")
quit(status = if (unchanged) 0 else 1)
R
env/bin/Rscript check.R
# Observed output:
# binom 1.1-1.1, 5 failures in 100 trials:
#   level 0.8: binom.confint [0.0186, 0.1183], prop.test [0.0250, 0.0920]
#   level 0.95: binom.confint [0.0186, 0.1183], prop.test [0.0186, 0.1183]
#   level 0.999: binom.confint [0.0186, 0.1183], prop.test [0.0109, 0.1819]
