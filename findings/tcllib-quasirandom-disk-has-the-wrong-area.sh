#!/usr/bin/env bash
# In tcllib 1.21, math::quasirandom gives 0.54 as the area of the unit disk and samples only a quarter of that disk.
#
# Integrating the constant 1 should return the measure of the region. For the circle, disk, sphere, and ball, the package
# uses cos(-1) in place of acos(-1) for pi, so each integral is 17.2% of the correct value. Separately, the disk generator,
# documented to cover the unit disk, rejects every point more than 0.5 from the center.
set -euo pipefail

folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
apt-get download -qq tcllib=1.21+dfsg-1 2>/dev/null
dpkg-deb -x tcllib_*.deb package
tclsh=$(command -v tclsh || true)
if [ -z "$tclsh" ]; then
  micromamba create --yes --quiet --prefix "$folder/env" --channel conda-forge tk >/dev/null
  tclsh=$folder/env/bin/tclsh
fi

cat >check.tcl <<'TCL'
set auto_path [linsert $auto_path 0 package/usr/share/tcltk/tcllib1.21]
puts "tcllib 1.21, math::quasirandom [package require math::quasirandom]:"

proc one {point} {return 1.0}
set pi [expr {acos(-1)}]
set changed 0
foreach {region multiple} [list circle 2 disk 1 sphere 4 ball [expr {4.0 / 3}]] {
    set generator [::math::quasirandom::qrpoints new $region]
    set integral [$generator integral one 1.0]
    puts [format "  integral of 1 over the unit %s: %.4f (exact: %.4f)" $region $integral [expr {$multiple * $pi}]]
    if {abs($integral - $multiple * cos(-1)) > 1e-9} {set changed 1}
}

set generator [::math::quasirandom::qrpoints new disk]
set radius 0
for {set i 0} {$i < 2000} {incr i} {
    lassign [$generator next] x y
    set radius [expr {max($radius, hypot($x, $y))}]
}
puts [format "  largest radius among 2,000 disk points: %.4f" $radius]
if {abs($radius - 0.5) > 0.001} {set changed 1}

if {$changed} {puts "This has changed: the integrals used cos(-1) for pi, and the largest radius was 0.5."}
exit $changed
TCL
"$tclsh" check.tcl
# Observed output:
# tcllib 1.21, math::quasirandom 1.0:
#   integral of 1 over the unit circle: 1.0806 (exact: 6.2832)
#   integral of 1 over the unit disk: 0.5403 (exact: 3.1416)
#   integral of 1 over the unit sphere: 2.1612 (exact: 12.5664)
#   integral of 1 over the unit ball: 0.7204 (exact: 4.1888)
#   largest radius among 2,000 disk points: 0.4999
