# Three members of the store, for any namespace. Pods of that namespace reach them at http://keelson-store:2379.
# The manual has the steps: docs/store/kubernetes.md.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: keelson-store
spec:
  # Members are added and removed with `etcdctl member`, so scaling alone does not change the cluster.
  replicas: 3
  serviceName: keelson-store-peers
  # A member is ready only with a majority, so the first must not be waited for.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: keelson-store}
  template:
    metadata:
      labels: {app.kubernetes.io/name: keelson-store}
    spec:
      automountServiceAccountToken: false
      # A Service named etcd would otherwise set ETCD_* variables, which the store reads as flags.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: keelson-store}
      containers:
        - name: store
          image: localhost/keelson:VERSION
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: PEERS
              value: keelson-store-peers.$(NAMESPACE).svc
          # Create this ConfigMap once all members are ready, with ETCD_INITIAL_CLUSTER_STATE=existing. Without it,
          # members that have lost their volumes could begin again as if they had never acknowledged a write.
          envFrom:
            - configMapRef: {name: keelson-store-formed, optional: true}
          args:
            - store
            - --name=$(POD)
            - --data-dir=/var/lib/keelson/store
            - --listen-client-urls=http://0.0.0.0:2379
            - --advertise-client-urls=http://$(POD).$(PEERS):2379
            - --listen-peer-urls=http://0.0.0.0:2380
            - --initial-advertise-peer-urls=http://$(POD).$(PEERS):2380
            - "--initial-cluster=keelson-store-0=http://keelson-store-0.$(PEERS):2380,\
              keelson-store-1=http://keelson-store-1.$(PEERS):2380,\
              keelson-store-2=http://keelson-store-2.$(PEERS):2380"
            - --listen-metrics-urls=http://0.0.0.0:2381
            - --auto-compaction-retention=1h
          ports:
            - {name: client, containerPort: 2379}
            - {name: peer, containerPort: 2380}
            - {name: metrics, containerPort: 2381}
          # A liveness probe would kill a starting member that waits for its majority, or for a snapshot.
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            periodSeconds: 2
            timeoutSeconds: 5
          resources:
            requests: {cpu: 100m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/keelson}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 8Gi}
---
apiVersion: v1
kind: Service
metadata:
  name: keelson-store
spec:
  selector: {app.kubernetes.io/name: keelson-store}
  ports:
    - {name: client, port: 2379}
---
apiVersion: v1
kind: Service
metadata:
  name: keelson-store-peers
spec:
  clusterIP: None
  # Members must find each other before any is ready.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: keelson-store}
  ports:
    - {name: peer, port: 2380}
    - {name: metrics, port: 2381}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: keelson-store
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: keelson-store}
---
# Without certificates and users, whoever reaches the client or peer port can change everything.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: keelson-store
spec:
  podSelector:
    matchLabels: {app.kubernetes.io/name: keelson-store}
  ingress:
    - ports: [{port: 2379}]
      from: [{podSelector: {}}]
    - ports: [{port: 2380}]
      from: [{podSelector: {matchLabels: {app.kubernetes.io/name: keelson-store}}}]
    - ports: [{port: 2381}]
