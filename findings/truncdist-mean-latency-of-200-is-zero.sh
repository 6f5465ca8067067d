#!/usr/bin/env bash
# In the R package truncdist 1.0-2, a normal latency of 200 ms ± 20 ms, truncated at zero, has a mean of about 0 ms.
#
# The bound is ten standard deviations away, so the mean should be 200. The same distribution in seconds has the right
# mean, and so do its quantiles in milliseconds. `extrunc` gives no warning.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge \
  r-base=4.4.3 r-truncdist=1.0_2 >/dev/null

cat >check.R <<'R'
suppressMessages(library(truncdist))
options(warn = 2) # A warning would be a change, so make it an error.
milliseconds <- extrunc("norm", a = 0, mean = 200, sd = 20)
seconds <- extrunc("norm", a = 0, mean = 0.2, sd = 0.02)
median <- qtrunc(0.5, "norm", a = 0, mean = 200, sd = 20)
cat(sprintf("truncdist 1.0-2: mean %.1e ms, mean %.3f s, median %.0f ms\n", milliseconds, seconds, median))
unchanged <- milliseconds < 1e-5 && abs(seconds - 0.2) < 1e-4 && abs(median - 200) < 1e-6
if (!unchanged) cat("This has changed: the recorded mean is 1.1e-06 ms\n")
quit(status = if (unchanged) 0 else 1)
R
env/bin/Rscript check.R
# Observed output:
# truncdist 1.0-2: mean 1.1e-06 ms, mean 0.200 s, median 200 ms
