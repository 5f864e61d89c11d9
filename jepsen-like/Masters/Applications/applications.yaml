# nginx, and PostgreSQL under Patroni, which keeps its leader lock in Endpoints. Every commit needs a second copy.
apiVersion: v1
kind: ConfigMap
metadata: {name: page}
data: {index.html: first}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  replicas: 3
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers:
      - name: nginx
        image: localhost/applications:1
        command: [/usr/sbin/nginx, -g, daemon off;]
        readinessProbe: {httpGet: {port: 80}, periodSeconds: 2}
        volumeMounts: [{name: page, mountPath: /var/www/html}]
      volumes: [{name: page, configMap: {name: page}}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  type: NodePort
  selector: {app: web}
  ports: [{port: 80, nodePort: 30080}]
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: db}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: db}
rules:
- apiGroups: [""]
  resources: [endpoints, pods, services]
  verbs: [get, list, watch, create, update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: db}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: db}
subjects: [{kind: ServiceAccount, name: db}]
---
# Patroni writes the primary's address into this Service's Endpoints.
apiVersion: v1
kind: Service
metadata: {name: db}
spec:
  type: NodePort
  ports: [{port: 5432, nodePort: 30432}]
---
apiVersion: v1
kind: ConfigMap
metadata: {name: db}
data:
  patroni.yaml: |
    scope: db
    kubernetes: {labels: {app: db}, use_endpoints: true}
    restapi: {listen: "0.0.0.0:8008"}
    bootstrap:
      initdb: [data-checksums]
      dcs:
        ttl: 20
        loop_wait: 3
        retry_timeout: 8
        synchronous_mode: true
        synchronous_mode_strict: true
        postgresql: {use_pg_rewind: true, parameters: {jit: "off", shared_buffers: 32MB}}
    postgresql:
      listen: 0.0.0.0:5432
      data_dir: /data/postgres
      pgpass: /tmp/pgpass
      remove_data_directory_on_rewind_failure: true
      pg_hba: [local all all trust, host all all all trust, host replication all all trust]
      authentication: {superuser: {username: postgres}, replication: {username: standby}}
  start: |
    export PATH=$(echo /usr/lib/postgresql/*/bin):/usr/bin
    install -d -o postgres -m 700 /data/postgres /run/postgresql
    exec setpriv --reuid postgres --regid postgres --init-groups patroni /config/patroni.yaml
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db, cluster-name: db}}
    spec:
      serviceAccountName: db
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - {labelSelector: {matchLabels: {app: db}}, topologyKey: kubernetes.io/hostname}
      containers:
      - name: patroni
        image: localhost/applications:1
        command: [/bin/sh, /config/start]
        env:
        - {name: PATRONI_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: PATRONI_KUBERNETES_POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: PATRONI_RESTAPI_CONNECT_ADDRESS, value: "$(PATRONI_KUBERNETES_POD_IP):8008"}
        - {name: PATRONI_POSTGRESQL_CONNECT_ADDRESS, value: "$(PATRONI_KUBERNETES_POD_IP):5432"}
        readinessProbe: {httpGet: {path: /readiness, port: 8008}, periodSeconds: 2, timeoutSeconds: 3}
        volumeMounts: [{name: data, mountPath: /data}, {name: config, mountPath: /config}]
      volumes: [{name: config, configMap: {name: db}}]
  volumeClaimTemplates:
  - metadata: {name: data}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
