#!/bin/sh
# caucus-backup.service runs this. Only after a complete backup does it remove the
# old ones, so failures never take the last good backup away.
set -eu

name="auto-$(date -u +%Y-%m-%dT%H%M%SZ)"
mkdir -p "$BACKUP_DIR"
caucus admin backup --dir "$BACKUP_DIR/$name"
caucus admin erasures >"$BACKUP_DIR/$name/erasures.jsonl"

# By age and not by count: in a cluster, the timer of each machine makes a copy here.
find -H "$BACKUP_DIR" -mindepth 1 -maxdepth 1 -name 'auto-*' ! -name "$name" \
  -mmin "+$((BACKUP_DAYS * 24 * 60))" -printf 'removing %p\n' -exec rm -rf {} +
