commands:
  - run: |
      . "$REPOSITORY/test/e2e/cases/44-older-crds/policies.sh"
      apply_policies 'ipACL: { allow: [192.0.2.0/24] }'
      both_get 403
    retry: true
    timeout: 90
  # A CRD without the field prunes it. The next write makes that permanent.
  - run: sed 's/ipACL/formerACL/g' "$REPOSITORY"/crds/trickstertrafficpolicies.* | kubectl apply -f -
  - run: |
      . "$REPOSITORY/test/e2e/cases/44-older-crds/policies.sh"
      k label ttpol --all --overwrite written=$RANDOM
      both_get 500
    retry: true
    timeout: 90
  - run: kubectl apply -k "$REPOSITORY/config/crd"
  - run: k describe ttpol client
    expect: ['spec.ipACL was dropped by an older CRD']
    retry: true
    timeout: 30
  - run: |
      . "$REPOSITORY/test/e2e/cases/44-older-crds/policies.sh"
      both_get 500
    retry: true
    timeout: 90
  - run: |
      . "$REPOSITORY/test/e2e/cases/44-older-crds/policies.sh"
      apply_policies 'ipACL: { allow: [192.0.2.0/24] }'
      both_get 403
    retry: true
    timeout: 90
  # Mutating admission also leaves a field in managedFields that the policy lacks.
  - run: sed "s/CASE_NAMESPACE/$NAMESPACE/" "$REPOSITORY/test/e2e/cases/44-older-crds/admission.yaml" | kubectl apply -f -
  - run: |
      . "$REPOSITORY/test/e2e/cases/44-older-crds/policies.sh"
      apply_policies "ipACL: { allow: [192.0.2.$((RANDOM % 256))/32], deny: [198.51.100.0/24] }, rateLimits: [{ limit: 1, window: 1h }]"
      [ "$(k get ttpol -o jsonpath='{.items[*].spec.ipACL.deny}{.items[*].spec.rateLimits}')" = '' ]
    retry: true
    timeout: 30
  - run: |
      . "$REPOSITORY/test/e2e/cases/44-older-crds/policies.sh"
      for side in client server; do
        k get ttpol $side -o json --show-managed-fields | grep '"f:rateLimits"'
        k get ttpol $side -o jsonpath='{.metadata.generation} {.status.ancestors[0].conditions[?(@.type=="Accepted")]['"'observedGeneration','status'"']}' |
          grep -Ex '([0-9]+) \1 True'
      done
      both_get 403
    retry: true
    timeout: 30
  - run: kubectl delete mutatingadmissionpolicy,mutatingadmissionpolicybinding "$NAMESPACE"
  # Removing the field on purpose is no pruning.
  - run: |
      . "$REPOSITORY/test/e2e/cases/44-older-crds/policies.sh"
      k patch ttpol client server --type merge -p '{"spec":{"ipACL":null}}'
      both_get 200
    retry: true
    timeout: 90
