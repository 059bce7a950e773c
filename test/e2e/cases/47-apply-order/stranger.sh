# stranger.sh ADDRESS: records the statuses of the first and the last route until it is stopped.
trap 'exit 0' TERM
while sleep 0.02; do
  for name in r10 r49; do
    status=$(curl -s -o /dev/null -w '%{http_code}' -H "Host: $name.$CASE.test" "http://$1/")
    echo "$status" >>"$STATE/site/statuses"
  done
done
