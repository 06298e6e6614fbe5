# shellcheck shell=bash
# Checks the .deb against Debian's policy.

lintian --allow-root --fail-on error "$deb"
