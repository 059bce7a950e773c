apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: staff }
status:
  ancestors:
    - ancestorRef: { kind: HTTPRoute, name: shop, sectionName: staff }
      conditions:
        - { type: Accepted, status: 'True' }
        - { type: Effective, status: 'True' }
---
apiVersion: trickstercache.org/v1alpha1
kind: TricksterTrafficPolicy
metadata: { name: broken }
status:
  ancestors:
    - conditions:
        - { type: Accepted, status: 'False', reason: Invalid }
        - { type: Effective, status: 'False', reason: Closed }
        - { type: ResolvedRefs, status: 'False', reason: RefNotFound }
---
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: 'e2e-${CASE}' }
status:
  conditions:
    - {
        type: Accepted,
        status: 'False',
        reason: InvalidParameters,
        message: '~ ip_acl_name.*nobody-has-this.*ip_acls',
      }
