# Written by keelson for --ingress-controller traefik or --gateway-api, and replaced at each start.
# To change it, copy it into the manifests directory and drop those settings.
apiVersion: v1
kind: Namespace
metadata:
  name: ingress
  # The other levels forbid host ports.
  labels: {pod-security.kubernetes.io/enforce: privileged}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: traefik, namespace: ingress}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: "keelson:traefik"}
rules:
- {apiGroups: [""], resources: [services, secrets, nodes, namespaces], verbs: [get, list, watch]}
- {apiGroups: [discovery.k8s.io], resources: [endpointslices], verbs: [get, list, watch]}
- {apiGroups: [networking.k8s.io], resources: [ingresses, ingressclasses], verbs: [get, list, watch]}
- {apiGroups: [networking.k8s.io], resources: [ingresses/status], verbs: [update]}
#+- {apiGroups: [""], resources: [configmaps], verbs: [get, list, watch]}
#+- apiGroups: [gateway.networking.k8s.io]
#+  resources: [gatewayclasses, gateways, httproutes, grpcroutes, tlsroutes, backendtlspolicies, referencegrants]
#+  verbs: [get, list, watch]
#+- apiGroups: [gateway.networking.k8s.io]
#+  resources: [gatewayclasses/status, gateways/status, httproutes/status, grpcroutes/status, tlsroutes/status,
#+    backendtlspolicies/status]
#+  verbs: [update]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: "keelson:traefik"}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: "keelson:traefik"}
subjects: [{kind: ServiceAccount, name: traefik, namespace: ingress}]
---
apiVersion: networking.k8s.io/v1
kind: IngressClass
metadata:
  name: traefik
  annotations: {ingressclass.kubernetes.io/is-default-class: "true"}
spec: {controller: traefik.io/ingress-controller}
---
# One address that moves between the nodes. It becomes the address of every Ingress.
apiVersion: v1
kind: Service
metadata: {name: traefik, namespace: ingress}
spec:
  type: LoadBalancer
  ipFamilyPolicy: PreferDualStack
  externalTrafficPolicy: Local
  selector: {app.kubernetes.io/name: traefik}
  ports:
  - {name: http, port: 80, targetPort: http}
  - {name: https, port: 443, targetPort: https}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: traefik, namespace: ingress}
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: traefik}
  template:
    metadata:
      labels: {app.kubernetes.io/name: traefik}
    spec:
      serviceAccountName: traefik
      priorityClassName: system-cluster-critical
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
#+        # A Gateway's ports must be those on which Traefik listens in its pod.
#+        sysctls: [{name: net.ipv4.ip_unprivileged_port_start, value: "80"}]
      containers:
      - name: traefik
        image: docker.io/library/traefik:v3.7.1
        args:
        - --entrypoints.web.address=:$HTTP_PORT
        - --entrypoints.websecure.address=:$HTTPS_PORT
        - --entrypoints.websecure.http.tls=true
        - --entrypoints.web.asdefault=true
        - --entrypoints.websecure.asdefault=true
        - --entrypoints.traefik.address=:8080
        - --ping=true
        - --metrics.prometheus=true
        - --providers.kubernetesingress=true
        - --providers.kubernetesingress.ingressendpoint.publishedservice=ingress/traefik
#+        - --providers.kubernetesgateway=true
#+        - --providers.kubernetesgateway.statusaddress.service.namespace=ingress
#+        - --providers.kubernetesgateway.statusaddress.service.name=traefik
        - --global.checknewversion=false
        - --global.sendanonymoususage=false
        ports:
        - {name: http, containerPort: $HTTP_PORT, hostPort: 80}
        - {name: https, containerPort: $HTTPS_PORT, hostPort: 443}
        - {name: metrics, containerPort: 8080}
        readinessProbe:
          httpGet: {path: /ping, port: metrics}
          periodSeconds: 5
        livenessProbe:
          httpGet: {path: /ping, port: metrics}
          timeoutSeconds: 5
          failureThreshold: 6
        resources:
          requests: {cpu: 50m, memory: 64Mi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
