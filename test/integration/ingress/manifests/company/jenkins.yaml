# GET https://ci.corp.test/jenkins/job/build -> 200 jenkins /jenkins/job/build
# GET https://ci.corp.test/ -> 302 https://ci.corp.test/jenkins
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: jenkins
  namespace: ci
  annotations:
    nginx.ingress.kubernetes.io/app-root: /jenkins
    nginx.ingress.kubernetes.io/proxy-body-size: 50m
    nginx.ingress.kubernetes.io/proxy-request-buffering: 'off'
    nginx.ingress.kubernetes.io/proxy-read-timeout: '1800'
spec:
  ingressClassName: nginx
  tls: [{ hosts: [ci.corp.test], secretName: ci-tls }]
  rules:
    - host: ci.corp.test
      http:
        {
          paths:
            [{ path: /, pathType: Prefix, backend: { service: { name: jenkins, port: { number: 8080 } } } }],
        }
