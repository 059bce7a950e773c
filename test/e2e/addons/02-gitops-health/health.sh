# Sourced by each step. `health` judges the object on standard input with kstatus and with the Argo CD check of the manual.
health() {
  "$REPOSITORY/build/addons/bin/health" <(sed -n '/^# data of argocd-cm/,/^```/{/^```/!p}' "$REPOSITORY/docs/guides/gitops.md")
}
health_of() { k get "$1" -o json | health; }
# The health of a new object with the same spec, as the API server would store it.
health_of_copy() { k get "$1" -o json | sed 's/"name": "valid"/"name": "copy"/' | k create --dry-run=server -o json -f - | health; }
