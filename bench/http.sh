#!/usr/bin/env bash
# Measures a server's CPU time per HTTP request and its latency, with wrk on one core. Usage: http.sh PID URL [SECONDS [CONNECTIONS]]
set -euo pipefail

pid=$1 url=$2 seconds=${3:-5} connections=${4:-32}

ticks() {
    sed 's/.*) //' "/proc/$pid/stat" | awk '{ print $12 + $13 }'
}

before=$(ticks)
result=$(taskset -c 1 wrk -t 1 -c "$connections" -d "${seconds}s" --latency "$url")
after=$(ticks)
awk -v url="$url" -v ticks=$((after - before)) -v hz="$(getconf CLK_TCK)" '
    $1 == "99%" { p99 = $2 }
    / requests in / { requests = $1 }
    /Non-2xx/ { failed = $NF }
    END {
        printf "%s: %.1f us of CPU per request, p99 %s, %d requests, %d failed\n",
            url, ticks * 1e6 / hz / requests, p99, requests, failed
    }' <<<"$result"
