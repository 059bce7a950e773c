replicas: 0
controllerName: example.com/helm
gatewayClass: { name: helm, parameters: { max_query_points: 1000000 } }
ingressClass: { name: helm }
