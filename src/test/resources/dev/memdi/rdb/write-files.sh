#!/bin/bash
# write-files.sh NAME BIN: has BIN/redis-server write NAME.rdb here, with the keys of data.txt.
# POLICY=allkeys-lru (used for Redis 6.2) or allkeys-lfu (7.0) adds idle times or frequencies.
# Redis 8.8 also writes NAME-extras.rdb, with what memdi does not have.
set -euo pipefail
cd "$(dirname "$0")"
name=$1 bin=$2 work=$(mktemp -d)
"$bin/redis-server" --port 0 --unixsocket "$work/socket" --dir "$work" --save '' \
  --maxmemory-policy "${POLICY:-noeviction}" --list-max-ziplist-size 8 --stream-node-max-entries 4 \
  --hash-max-ziplist-entries 12 --zset-max-ziplist-entries 12 > "$work/log" &
server=$!
trap 'kill $server; wait $server; rm -r "$work"' EXIT
cli() { "$bin/redis-cli" -s "$work/socket" "$@"; }
until cli ping > /dev/null 2>&1; do kill -0 $server; sleep 0.1; done
save() { cli save > /dev/null; cp "$work/dump.rdb" "$1.rdb"; }

save "$name"
version=$((10#$(head -c 9 "$name.rdb" | tail -c 3)))
awk -v version=$version '/^[0-9]/ && $1 <= version {
  for (i = 2; i <= NF; i++) {
    word = $i
    if (word ~ /^\*/) {
      size = substr(word, 2) + 0
      for (word = "abcdefg"; length(word) < size; ) word = word word
      word = substr(word, 1, size)
    }
    printf "%s%s", word, i < NF ? " " : "\n"
  }
}' data.txt | cli > "$work/replies"
if grep '^ERR' "$work/replies"; then exit 1; fi
if ((version >= 10)); then
  cli function load $'#!lua name=greeter\nredis.register_function("hi", function() return 1 end)'
fi
save "$name"

if ((version == 14)); then
  cli > /dev/null <<'END'
FLUSHALL
VADD vectors VALUES 2 0.5 1 point
ARSET array 5 x 12 1.5 a-longer-string
ARINSERT array y
XADD jobs 1-1 a 1
XADD jobs IDMP producer call * a 2
XGROUP CREATE jobs workers 0
XREADGROUP GROUP workers ann STREAMS jobs >
XNACK jobs workers FAIL IDS 1 1-1
END
  save "$name-extras"
fi
