#!/usr/bin/env bash
# Usage: backup.sh FOLDER KEEP
# Backs up the store into a new subfolder that is named after the time. Once that is verified, removes all but the newest KEEP.
set -euo pipefail
mkdir -p "$1"
cd "$1"
keep=$2
pattern='[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9]T[0-9][0-9][0-9][0-9][0-9][0-9]Z'

# The remains of killed pods. No job runs for a day.
find . -maxdepth 1 -name "$pattern.partial" -mtime +0 -exec rm -r {} +

name=$(date -u +%Y-%m-%dT%H%M%SZ)
mkdir -m 700 "$name.partial"
trap 'rm -rf "$name.partial"' EXIT
actors store backup "$name.partial"
actors store verify "$name.partial"
mv -T "$name.partial" "$name"
sync .
echo "The backup is in $PWD/$name"

find . -maxdepth 1 -name "$pattern" ! -name "$name" | sort -r | tail -n "+$keep" | xargs -r rm -r
