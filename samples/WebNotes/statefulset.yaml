# Three replicas of the image notes:1. See docs/embedding/replication.md.
apiVersion: v1
kind: Service
metadata: {name: notes}
spec:
  selector: {app: notes}
  ports: [{port: 80, targetPort: 8080}]
---
apiVersion: v1
kind: Service
metadata: {name: notes-peers}
spec:
  selector: {app: notes}
  clusterIP: None
  publishNotReadyAddresses: true  # A replica is ready only after it has found the others.
---
# Without certificates, whoever reaches port 2380 may join.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: notes}
spec:
  podSelector: {matchLabels: {app: notes}}
  ingress:
    - ports: [{port: 8080}]
    - from: [{podSelector: {matchLabels: {app: notes}}}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: notes}
spec:
  selector: {matchLabels: {app: notes}}
  maxUnavailable: 1
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: notes}
spec:
  replicas: 3
  serviceName: notes-peers
  podManagementPolicy: Parallel  # The first pod does not become ready alone.
  selector: {matchLabels: {app: notes}}
  template:
    metadata: {labels: {app: notes}}
    spec:
      securityContext: {runAsUser: 1654, fsGroup: 1654, fsGroupChangePolicy: OnRootMismatch}
      containers:
        - name: notes
          image: notes:1
          env:
            - name: ConnectionStrings__Keelson
              value: Directory=/data/store;Replicas=3;Address=http://notes-{n}.notes-peers:2380
            - {name: ASPNETCORE_HTTP_PORTS, value: "8080"}
          readinessProbe: {tcpSocket: {port: 8080}, periodSeconds: 2}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: 2Gi}}
