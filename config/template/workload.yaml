# Your changes to the pods, such as their resources. They also apply to a StatefulSet or DaemonSet.
apiVersion: apps/v1
kind: Deployment
metadata: { name: trickster-gateway }
