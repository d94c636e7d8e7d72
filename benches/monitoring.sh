#!/usr/bin/env bash
# The CPU time of health and metrics in each program of an idle fleet, on Linux. Every program is scraped every 5 s.
# Usage: bash benches/monitoring.sh [FOLDER OF THE PROGRAMS] [ROBOTS] [SECONDS] [FREE PORT]
set -euo pipefail
bin="${1:-target/release}" robots="${2:-50}" seconds="${3:-30}" endpoint="tcp/127.0.0.1:${4:-17447}"
folder="$(mktemp -d)"
declare -A pids
trap 'kill "${pids[@]}"; wait; rm -r "$folder"' EXIT

start() { # name, program, arguments
  "$bin/$2" "${@:3}" --data "$folder" --metrics 0 2>"$folder/$1.log" &
  pids[$1]=$!
  until grep -qs ': ready' "$folder/$1.log"; do
    kill -0 $! || { cat "$folder/$1.log"; exit 1; }
    sleep 0.1
  done
}

scrape() { grep -ho 'http://.*/metrics' "$folder"/*.log | xargs curl --noproxy '*' --fail --silent >/dev/null; }

sample() { # lines of: sample, program, thread, its name, nanoseconds
  local name task
  for name in orchestrator robot-1 router scheduler; do
    for task in /proc/"${pids[$name]}"/task/*; do
      # Threads of Zenoh come and go.
      echo "$1 $name $task $(cat "$task/comm" "$task/schedstat" 2>/dev/null | sed '1s/ //g' | xargs)"
    done
  done
}

start orchestrator orchestrator --id orchestrator-1 --listen "$endpoint"
start router router --connect "$endpoint" --listen tcp/127.0.0.1:0
start scheduler scheduler --connect "$endpoint"
for k in $(seq "$robots"); do start "robot-$k" robot --id "robot-$k" --connect "$endpoint"; done
scrape
sample first >"$folder/samples"
SECONDS=0
while [ "$SECONDS" -lt "$seconds" ]; do sleep 5 && scrape; done
sample last >>"$folder/samples"
"$bin/fleetctl" --connect "$endpoint" health | sed -n 1p
echo "% of a core   health threads  HTTP threads    all threads"
awk -v seconds="$SECONDS" '
  $1 == "first" { first[$3] = $5 }
  $1 == "first" || NF < 5 { next }
  { share = ($5 - first[$3]) / seconds / 1e7; all[$2] += share }
  $4 ~ /^health/ { health[$2] += share }
  $4 ~ /http|^tokio/ { http[$2] += share }
  END { for (name in all) printf "%-13s %14.2f %13.2f %14.2f\n", name, health[name], http[name], all[name] }' "$folder/samples"
