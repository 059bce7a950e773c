configuration: {}
statuses:
  - object: Gateway infra/edge
    generation: 1
    shape: gateway
    conditions:
      - 'Accepted False InvalidParameters: GatewayClass bad-keys has invalid parameters: ConfigMap infra/bad-keys: addressing: "everywhere" is not one of shared, service, pool; allow_mixed_routes: "yes" is not one of true, false; authenticator_name: "staff" is not defined in authenticators of the configuration file; cache_name: "tiny" is not defined in caches of the configuration file; frobnicate: unknown key; negative_cache_name: "tiny" is not defined in negative_caches of the configuration file; routing_mod: unknown key, did you mean routing_mode?; timeout: "5" is not a duration with a unit, such as 30s'
      - "Programmed False Invalid: The Gateway is not served; see its Accepted condition"
      - "ResolvedRefs True ResolvedRefs: All references of the Gateway are resolved"
    addresses: []
    listeners:
      - name: http
        supportedKinds: GRPCRoute, HTTPRoute
        attachedRoutes: 0
        conditions:
          - "Accepted True Accepted: The listener is accepted"
          - "Conflicted False NoConflicts: The listener has no conflicts"
          - "ResolvedRefs True ResolvedRefs: All references of the listener are resolved"
          - "Programmed False Invalid: The listener is not served because the Gateway is not accepted"
        sockets: []
    attachedListenerSets: 0
  - object: GatewayClass bad-keys
    generation: 1
    conditions:
      - 'Accepted False InvalidParameters: ConfigMap infra/bad-keys: addressing: "everywhere" is not one of shared, service, pool; allow_mixed_routes: "yes" is not one of true, false; authenticator_name: "staff" is not defined in authenticators of the configuration file; cache_name: "tiny" is not defined in caches of the configuration file; frobnicate: unknown key; negative_cache_name: "tiny" is not defined in negative_caches of the configuration file; routing_mod: unknown key, did you mean routing_mode?; timeout: "5" is not a duration with a unit, such as 30s'
  - object: GatewayClass plain
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
  - object: GatewayClass ref-missing
    generation: 1
    conditions:
      - "Accepted False InvalidParameters: spec.parametersRef: ConfigMap infra/ghost does not exist"
  - object: GatewayClass ref-of-other-kind
    generation: 1
    conditions:
      - 'Accepted False InvalidParameters: spec.parametersRef: Settings of group "example.net" is not supported; use a core ConfigMap'
  - object: GatewayClass ref-without-namespace
    generation: 1
    conditions:
      - "Accepted False InvalidParameters: spec.parametersRef: ConfigMap x needs a namespace"
  - object: GatewayClass tuned
    generation: 1
    conditions:
      - "Accepted True Accepted: The GatewayClass is accepted by this controller"
events:
  - 'Warning Gateway infra/edge Rejected: GatewayClass bad-keys has invalid parameters: ConfigMap infra/bad-keys: addressing: "everywhere" is not one of shared, service, pool; allow_mixed_routes: "yes" is not one of true, false; authenticator_name: "staff" is not defined in authenticators of the configuration file; cache_name: "tiny" is not defined in caches of the configuration file; frobnicate: unknown key; negative_cache_name: "tiny" is not defined in negative_caches of the configuration file; routing_mod: unknown key, did you mean routing_mode?; timeout: "5" is not a duration with a unit, such as 30s'
  - 'Warning GatewayClass /bad-keys InvalidParameters: ConfigMap infra/bad-keys: addressing: "everywhere" is not one of shared, service, pool; allow_mixed_routes: "yes" is not one of true, false; authenticator_name: "staff" is not defined in authenticators of the configuration file; cache_name: "tiny" is not defined in caches of the configuration file; frobnicate: unknown key; negative_cache_name: "tiny" is not defined in negative_caches of the configuration file; routing_mod: unknown key, did you mean routing_mode?; timeout: "5" is not a duration with a unit, such as 30s'
  - "Normal GatewayClass /plain Accepted: The GatewayClass is accepted by this controller"
  - "Warning GatewayClass /ref-missing InvalidParameters: spec.parametersRef: ConfigMap infra/ghost does not exist"
  - 'Warning GatewayClass /ref-of-other-kind InvalidParameters: spec.parametersRef: Settings of group "example.net" is not supported; use a core ConfigMap'
  - "Warning GatewayClass /ref-without-namespace InvalidParameters: spec.parametersRef: ConfigMap x needs a namespace"
  - "Normal GatewayClass /tuned Accepted: The GatewayClass is accepted by this controller"
