# GET http://portal.corp.test/hr/me -> 200 hr /intranet/hr/me
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: hr
  namespace: hr
  annotations:
    nginx.ingress.kubernetes.io/rewrite-target: /intranet/hr/$2
    nginx.ingress.kubernetes.io/proxy-cookie-path: /intranet/hr /hr
    nginx.ingress.kubernetes.io/proxy-cookie-domain: intranet.corp.test portal.corp.test
    nginx.ingress.kubernetes.io/proxy-redirect-from: http://intranet.corp.test/
    nginx.ingress.kubernetes.io/proxy-redirect-to: http://portal.corp.test/
spec:
  ingressClassName: nginx
  rules:
    - host: portal.corp.test
      http:
        {
          paths:
            [
              {
                path: /hr(/|$)(.*),
                pathType: ImplementationSpecific,
                backend: { service: { name: hr, port: { number: 80 } } },
              },
            ],
        }
