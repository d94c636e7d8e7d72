#!/usr/bin/env bash
# Records what the programs of a build write, for the tests of later ones: a fleet of one orchestrator and one robot does what
# the files here say.
#
#     bash record.sh PROGRAMS FOLDER    # the folder of the programs, and a new one for what they write
set -euo pipefail
here="$(cd "$(dirname "$0")" && pwd)"
programs="$(cd "$1" && pwd)"
mkdir "$2"
cd "$2"

port="$(python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')"
export FLEET_ID=recorded FLEET_CONNECT="tcp/127.0.0.1:$port" FLEET_DATA_DIR=data
# Reports have nowhere to go, and wait.
touch nowhere
printf 'reports = { to = "nowhere/site", every = 0.1 }\n' >fleet.toml
export FLEET_CONFIG=fleet.toml
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf nowhere fleet.toml' EXIT

ctl() { "$programs/fleetctl" --timeout 20 "$@"; }

done_are() { # so many tasks
  for _ in $(seq 600); do
    if [ "$(ctl list --phase done --json | grep -o '"id"' | wc -l)" -ge "$1" ]; then return; fi
    sleep 0.1
  done
  echo "error: not done in time" >&2
  return 1
}

"$programs/orchestrator" --id orchestrator-1 --listen "tcp/127.0.0.1:$port" &
orchestrator=$!
"$programs/robot" --id robot-1 --speed 50 --log robot-1.jsonl &
robot=$!
ctl submit "$here/tasks.csv"
ctl submit "$here/tasks.json"
done_are 4
ctl cancel called-off
ctl drain robot-1 --wait
kill -TERM "$robot"
wait "$robot"
ctl list --json >list.json
kill -TERM "$orchestrator"
wait "$orchestrator"

certs() { ctl certs "$@"; }
certs init
certs issue orchestrator orchestrator-1 --host 127.0.0.1 --days 3000 --into certs/orchestrator-1
certs issue robot robot-1 --days 3000 --into certs/robot-1
certs rotate robot robot-1 --days 3000 --into certs/robot-1-again
certs issue operator anna --days 3000 --into certs/anna
certs issue observer bob --days 3000 --into certs/bob
certs revoke observer bob
for holder in orchestrator-1 robot-1 robot-1-again anna; do cp authority/access.json "certs/$holder"; done
rm -f authority/lock
