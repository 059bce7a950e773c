# GET https://shop.corp.test/cart?item=7 -> 308 https://www.shop.corp.test/cart?item=7
# GET https://www.shop.corp.test/cart?item=7 -> 200 storefront /cart?item=7
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: storefront
  namespace: shop
  annotations:
    nginx.ingress.kubernetes.io/from-to-www-redirect: 'true'
spec:
  ingressClassName: nginx
  tls:
    - hosts: [shop.corp.test, www.shop.corp.test]
      secretName: storefront-tls
  rules:
    - host: www.shop.corp.test
      http:
        {
          paths:
            [
              {
                path: /,
                pathType: Prefix,
                backend: { service: { name: storefront, port: { number: 8080 } } },
              },
            ],
        }
