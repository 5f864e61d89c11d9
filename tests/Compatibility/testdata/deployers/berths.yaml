# The custom kind of which each tool manages one object. OpenTofu needs its schema before it can plan.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: berths.harbour.example
spec:
  group: harbour.example
  scope: Namespaced
  names: {kind: Berth, plural: berths}
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              properties:
                tide: {type: string, enum: [low, high]}
