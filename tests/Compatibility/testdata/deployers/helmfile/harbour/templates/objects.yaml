apiVersion: v1
kind: ConfigMap
metadata: {name: pilot}
data:
  tide: {{ .Values.tide }}
  {{- if eq .Values.tide "low" }}
  warning: shallow
  {{- end }}
---
apiVersion: v1
kind: Secret
metadata: {name: pilot}
data:
  tide: {{ b64enc .Values.tide }}
---
apiVersion: v1
kind: Service
metadata: {name: pilot}
spec:
  selector: {app: pilot}
  ports: [{port: 80}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: pilot}
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: {app: pilot}
  template:
    metadata:
      labels: {app: pilot}
    spec:
      containers:
        - name: pilot
          image: localhost/pilot:{{ .Values.tide }}
---
apiVersion: harbour.example/v1
kind: Berth
metadata: {name: pilot}
spec:
  tide: {{ .Values.tide }}
