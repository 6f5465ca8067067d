#!/usr/bin/env bash
# In beorn7/perks 1.0.1, one slow first request makes the histogram put all later requests in a single bin.
#
# Guess, from reading the source: the result depends on whether the slowest request comes first. It held.
#
# A value gets its own bin only if it exceeds the mean of every bin. Otherwise it joins the next higher bin, even if most of the allowed bins
# are unused. With a limit of 10 bins, 50 requests of 10 ms, 49 of 20 ms, and then one of 1,000 ms give three exact bins. If the slow request
# comes first, as with a cold cache, the result is one bin of 100 requests at 24.8 ms. The package describes itself as experimental.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq golang-github-beorn7-perks-dev=1.0.1-1 2>/dev/null
dpkg-deb -x golang-*.deb package
go=$(command -v go || true)
if [ -z "$go" ]; then
  micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge go >/dev/null
  go=$folder/env/bin/go
fi

cat >check.go <<'GO'
package main

import (
	"fmt"
	"os"

	"github.com/beorn7/perks/histogram"
)

func bins(latencies []float64) (text string) {
	sketch := histogram.New(10)
	for _, latency := range latencies {
		sketch.Insert(latency)
	}
	for _, bin := range sketch.Bins() {
		text += fmt.Sprintf("[%d at %.1f]", bin.Count, bin.Mean())
	}
	return text
}

func main() {
	var fast []float64
	for i := 0; i < 99; i++ {
		fast = append(fast, float64(10+i%2*10))
	}
	last, first := bins(append(fast, 1000)), bins(append([]float64{1000}, fast...))
	fmt.Println("perks 1.0.1, slow request last: ", last)
	fmt.Println("perks 1.0.1, slow request first:", first)
	if last != "[50 at 10.0][49 at 20.0][1 at 1000.0]" || first != "[100 at 24.8]" {
		fmt.Println("This has changed: there were three bins and one bin.")
		os.Exit(1)
	}
}
GO
GO111MODULE=off GOPATH=$folder/package/usr/share/gocode GOCACHE=$folder/cache GOTOOLCHAIN=local "$go" run check.go
