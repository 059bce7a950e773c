commands:
  - run: |
      node -e '
        const service = JSON.parse(require("fs").readFileSync("${STATE}/e2e-service.json", "utf8"));
        const { name, namespace, labels } = service.metadata;
        const ports = service.spec.ports.map(({ nodePort, ...port }) => port);
        const spec = { type: "LoadBalancer", selector: service.spec.selector, ports };
        console.log(JSON.stringify({ apiVersion: "v1", kind: "Service", metadata: { name, namespace, labels }, spec }));' |
        kubectl create -f -
