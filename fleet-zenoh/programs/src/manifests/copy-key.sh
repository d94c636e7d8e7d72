trap exit TERM
umask 027
while :; do
  for file in "$1/$ORCHESTRATOR_ID"/*; do
    own="$2/${file##*/}"
    cmp -s "$file" "$own" || { cat "$file" >"$2/.new" && mv "$2/.new" "$own"; } || exit 1
  done
  : >"$2/.ready"
  sleep 2 &
  wait
done
