# What differs for Argo CD.

prepare_tool() {
  kubectl apply --server-side -f build/argo-cd
  eventually kubectl wait --for condition=Established -f build/argo-cd
  kubectl create namespace argocd
  kubectl -n argocd apply -f - <<YAML
apiVersion: v1
kind: ConfigMap
metadata: { name: argocd-cm, labels: { app.kubernetes.io/part-of: argocd } }
data:
$(printed docs/guides/gitops.md Health yml | sed 's/^/  /')
  # No controller of the test cluster writes this status.
  resource.customizations.health.policy_PodDisruptionBudget: 'return { status = "Healthy" }'
---
apiVersion: v1
kind: Secret
metadata: { name: argocd-secret, labels: { app.kubernetes.io/part-of: argocd } }
stringData: { server.secretkey: unused }
---
apiVersion: argoproj.io/v1alpha1
kind: AppProject
metadata: { name: default }
spec:
  sourceRepos: ['*']
  destinations: [{ server: '*', namespace: '*' }]
  clusterResourceWhitelist: [{ group: '*', kind: '*' }]
YAML
}

start_controllers() {
  local program
  for program in $(hack/install-tool.sh argocd kustomize helm3); do PATH=${program%/*}:$PATH; done
  export ARGOCD_FAKE_IN_CLUSTER=true ARGOCD_GPG_ENABLED=false ARGOCD_ASK_PASS_SOCK=@argocd-ask-pass
  export ARGOCD_SSH_DATA_PATH=$TMPDIR ARGOCD_TLS_DATA_PATH=$TMPDIR ARGOCD_PLUGINSOCKFILEPATH=$TMPDIR
  start redis redis-server --bind 127.0.0.1 --save ''
  ARGOCD_BINARY_NAME=argocd-repo-server start repo-server argocd --address 127.0.0.1 --redis 127.0.0.1:6379 --disable-tls
  ARGOCD_BINARY_NAME=argocd-application-controller start application-controller argocd -n argocd --redis 127.0.0.1:6379 \
    --repo-server 127.0.0.1:8081 --repo-server-plaintext --persist-resource-health --app-resync 20 --app-resync-jitter 0
}

folder_objects() { printed docs/guides/gitops.md 'Argo CD' yaml; }
chart_objects() { printed docs/guides/gitops.md 'Argo CD' yaml 2; }
route_objects() { folder_objects | sed "/^metadata:/a \\  annotations: { $(printed docs/guides/gitops.md 'Policies and routes' yml) }"; }

# refresh: does what a webhook of the Git server would.
refresh() { kubectl -n argocd annotate applications --all --overwrite argocd.argoproj.io/refresh=normal; }

# report NAME: the commit, the sync and the health of an Application, and then the details.
report() {
  kubectl -n argocd get application "$1" -o jsonpath='{.status.sync.revision}{.status.sync.revisions[0]} {.status.sync.status} {.status.health.status} {.status.operationState.phase}
{.status.operationState.message} {.status.conditions}
{range .status.resources[*]}{.kind}/{.name} {.status} {.health.status} {.health.message}{"\n"}{end}'
}

is_current() { report "$1" | matches "^$2 Synced Healthy Succeeded"; }
is_applied() { report "$1" | matches "^$2 Synced \w+ Succeeded"; }
is_unhealthy() { report "$1" | matches "^$2 \w+ Degraded"; }

# switch_workload OLD NEW: Argo CD needs no manual step.
switch_workload() { release "$2"; }

# The purge is deleted as if it had expired. Argo CD would create it again if it were missing from the Application.
expect_no_repeated_purge() {
  kubectl -n shop delete cachepurge release-42
  git -C ~/shop commit --quiet --allow-empty --message unchanged
  refresh
  synced shop shop
  [ -z "$(kubectl -n shop get cachepurges -o name)" ]
}
