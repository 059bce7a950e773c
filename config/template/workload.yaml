# Your changes to the pods, such as their resources. They also apply to a StatefulSet or DaemonSet.
# Repeat no key: kustomize ignores one of the two without a warning.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: trickster-gateway
