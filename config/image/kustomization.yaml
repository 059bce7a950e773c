# The image of the gateway and of the sample's origin. No image is published yet: `make image` builds one, and newName
# says where your cluster finds it, such as registry.example.com/team/trickster-gateway.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
images:
  - name: trickster-gateway
    newName: trickster-gateway
    newTag: 0.15.0-rc.1
