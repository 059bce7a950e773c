# Your changes to the published Service, such as spec.loadBalancerSourceRanges.
apiVersion: v1
kind: Service
metadata: { name: trickster-gateway }
