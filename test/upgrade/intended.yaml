# The intended differences from the previous release. Empty this list after a release.
#
# `site`, `request` (optional) and `change` are regular expressions for the parts of a reported line:
#   FAIL site | request | change
# `corrects` states the wrong result of the previous release, or the upgrade step that announces the difference.
