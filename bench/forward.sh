#!/usr/bin/env bash
# Compares the CPU time per forwarded HTTP request with nginx. Both run on one core, and wrk and the upstream server on
# another. See README.md.
# shellcheck source=common.sh
source "$(dirname "${BASH_SOURCE[0]}")/common.sh"

usage() {
    cat <<'USAGE'
Usage: forward.sh [OPTION]...

  --router DIR      the unpacked distribution    (distribution/target/patchbay-*)
  --seconds S       duration of each measurement (4)
  --warmup S        warm-up of the router        (90)
  --repetitions N   measurements of each server  (5)
USAGE
}

seconds=4 warmup=90 repetitions=5
parse_options "$@"
[ ${#operands[@]} -eq 0 ] || die "unexpected argument ${operands[0]}; see --help"
{ command -v nginx && command -v wrk; } >/dev/null || die "install nginx and wrk"
initialize

# Starts nginx as a single process, so that the process accounts for all of its CPU time.
start_nginx() { # NAME HTTP_BLOCK
    local dir=$work_dir/$1
    mkdir "$dir"
    cat >"$dir/conf" <<END
daemon off; master_process off; pid $dir/pid; error_log stderr notice;
events {}
http {
    access_log off; keepalive_requests 100000000;
    $(printf "%s_temp_path $dir; " client_body proxy fastcgi uwsgi scgi)
    $2
}
END
    start_process "$1" getrlimit nginx -e stderr -c "$dir/conf"
}

# Prints the microseconds of CPU time per request.
measure() { # PID PORT SECONDS
    local result
    result=$("$bench_dir/http.sh" "$1" "http://127.0.0.1:$2/api/items/7?full=1" "$3")
    [[ $result == *", 0 failed" ]] || die "$result"
    sed 's/.*: \([0-9.]*\) us.*/\1/' <<<"$result"
}

allocate_ports upstream_port nginx_port router_port
server_cores=$driver_cores start_nginx upstream "server {
    listen 127.0.0.1:$upstream_port; default_type application/json; return 200 '\"$(printf %01022d 0)\"'; }"
start_nginx nginx "upstream api { server 127.0.0.1:$upstream_port; keepalive 256; keepalive_requests 100000000; }
server { listen 127.0.0.1:$nginx_port; location / {
    proxy_pass http://api; proxy_http_version 1.1; proxy_set_header Connection '';
    proxy_set_header X-Forwarded-For \$remote_addr; proxy_set_header X-Forwarded-Proto \$scheme;
    proxy_set_header X-Forwarded-Host \$http_host; proxy_set_header X-Forwarded-Port \$server_port;
    proxy_set_header X-Request-Id \$request_id; } }"
nginx_pid=${pids[-1]}

create_base router "$router"
cat >"$work_dir/router/etc/apis.json" <<END
[{"id": "bench", "realm_uri": "realm1", "versions": {"1": {"base_path": "/api", "paths": {"/[...]": {
    "provides": ["*/*"], "get": {"action": {"type": "forward", "host": "http://127.0.0.1:$upstream_port"}}}}}}}]
END
start_router router "$router" PATCHBAY_PUBLIC_PORT="$router_port"
router_pid=${pids[-1]}

measure "$router_pid" "$router_port" "$warmup" >/dev/null
for _ in $(seq "$repetitions"); do
    measure "$nginx_pid" "$nginx_port" "$seconds" >>"$work_dir/nginx.us"
    measure "$router_pid" "$router_port" "$seconds" >>"$work_dir/router.us"
done
paste "$work_dir/router.us" "$work_dir/nginx.us" | awk '{ print $1 / $2 }' >"$work_dir/ratios"
echo "nginx, us of CPU per request:    $(median "$work_dir/nginx.us")"
echo "Patchbay, us of CPU per request: $(median "$work_dir/router.us")"
echo "ratio:                           $(median "$work_dir/ratios")"
