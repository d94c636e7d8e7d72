# Kubernetes: restarts pods one by one, so that they take the image and the settings that were applied.
# usage: sh restart.sh POD...       WAIT is the longest wait for each step, in seconds
# A pod is evicted, not deleted: Kubernetes then refuses to stop an orchestrator while another one is down.
set -eu
namespace=@NAMESPACE@
[ $# -gt 0 ] || { echo "usage: sh restart.sh POD..." >&2 && exit 2; }

field() { kubectl --namespace "$namespace" get pod "$pod" --output "jsonpath={$1}"; }

evict() {
  printf '{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"%s"}}' "$pod" |
    kubectl create --raw "/api/v1/namespaces/$namespace/pods/$pod/eviction" --filename -
}

is_back() {
  new=$(field .metadata.uid) && [ "$new" != "$old" ] && [ "$(field '.status.conditions[?(@.type=="Ready")].status')" = True ]
}

patiently() { # command, and what to say if it never succeeds
  end=$(($(date +%s) + ${WAIT:-300}))
  until said=$("$1" 2>&1); do
    [ "$(date +%s)" -lt "$end" ] || { printf 'error: %s %s\n%s\n' "$pod" "$2" "$said" >&2 && exit 1; }
    sleep 1
  done
}

for pod in "$@"; do
  old=$(field .metadata.uid)
  if [ "$(field '.metadata.ownerReferences[0].kind')" != StatefulSet ]; then
    echo "error: $pod will come back under another name: restart it with kubectl delete pod" >&2 && exit 2
  fi
  patiently evict "was not stopped: first bring back the replica that is down"
  patiently is_back "is not ready again: mend it before you restart another pod"
  echo "$pod is ready"
done
