- name: Overview
  href: ../../../README.md
- name: All pages
  href: ../../../docs/README.md
- name: Glossary
  href: ../../../docs/glossary.md
- name: Embed the store
  items:
  - name: Quick start
    href: ../../../docs/embedding/quick-start.md
  - name: Read and write keys
    href: ../../../docs/embedding/keys.md
  - name: Watch for changes
    href: ../../../docs/embedding/watches.md
  - name: Leases, locks and leader election
    href: ../../../docs/embedding/locks.md
  - name: Collections
    href: ../../../docs/embedding/collections.md
  - name: Queries and indexes
    href: ../../../docs/embedding/queries.md
  - name: Transactions
    href: ../../../docs/embedding/transactions.md
  - name: Supported types
    href: ../../../docs/embedding/values.md
  - name: Schema migrations
    href: ../../../docs/embedding/migrations.md
  - name: Rolling upgrades
    href: ../../../docs/embedding/rolling-upgrades.md
  - name: ASP.NET Core and worker services
    href: ../../../docs/embedding/aspnet.md
  - name: Share a store
    href: ../../../docs/embedding/sharing.md
  - name: Replicate the store
    href: ../../../docs/embedding/replication.md
  - name: Connect to servers
    href: ../../../docs/embedding/remote.md
  - name: HybridCache and SignalR
    href: ../../../docs/embedding/scale-out.md
  - name: Back up and restore
    href: ../../../docs/embedding/backups.md
  - name: View, export and import keys
    href: ../../../docs/embedding/inspecting.md
  - name: Migrate from LiteDB or SQLite
    href: ../../../docs/embedding/moving.md
  - name: Windows and macOS
    href: ../../../docs/embedding/platforms.md
  - name: Frequently asked questions
    href: ../../../docs/embedding/faq.md
  - name: Reference
    href: ../../../docs/embedding/reference.md
  - name: Samples
    href: ../../../samples/README.md
- name: Replace etcd
  items:
  - name: Quick start
    href: ../../../docs/store/quick-start.md
  - name: Use etcdctl and curl
    href: ../../../docs/store/clients.md
  - name: Run a cluster
    href: ../../../docs/store/cluster.md
  - name: Add, remove and replace members
    href: ../../../docs/store/membership.md
  - name: Migrate from etcd
    href: ../../../docs/store/moving.md
  - name: Docker and Compose
    href: ../../../docs/store/containers.md
  - name: Run in Kubernetes
    href: ../../../docs/store/kubernetes.md
  - name: Compaction and quota
    href: ../../../docs/store/space.md
  - name: Benchmark and test under faults
    href: ../../../docs/store/verify.md
  - name: etcd compatibility
    href: ../../../docs/store/compatibility.md
  - name: Frequently asked questions
    href: ../../../docs/store/faq.md
  - name: Reference
    href: ../../../docs/store/reference.md
- name: Run Kubernetes
  items:
  - name: Quick start
    href: ../../../docs/kubernetes/quick-start.md
  - name: Install and uninstall
    href: ../../../docs/kubernetes/running.md
  - name: Configuration
    href: ../../../docs/kubernetes/configuration.md
  - name: Add and remove machines
    href: ../../../docs/kubernetes/machines.md
  - name: High availability
    href: ../../../docs/kubernetes/high-availability.md
  - name: Nodes behind NAT
    href: ../../../docs/kubernetes/remote-nodes.md
  - name: Offline and autonomous nodes
    href: ../../../docs/kubernetes/offline.md
  - name: Node settings
    href: ../../../docs/kubernetes/nodes.md
  - name: Cloud providers
    href: ../../../docs/kubernetes/clouds.md
  - name: Expose an application
    href: ../../../docs/kubernetes/exposing.md
  - name: Persistent volumes
    href: ../../../docs/kubernetes/volumes.md
  - name: Registries and air-gapped images
    href: ../../../docs/kubernetes/images.md
  - name: Apply manifests automatically
    href: ../../../docs/kubernetes/manifests.md
  - name: Workloads and autoscaling
    href: ../../../docs/kubernetes/workloads.md
  - name: GPUs, devices and scheduling
    href: ../../../docs/kubernetes/scheduling.md
  - name: See and undo changes
    href: ../../../docs/kubernetes/history.md
  - name: Web dashboard
    href: ../../../docs/kubernetes/dashboard.md
  - name: Pod network, Services and firewall
    href: ../../../docs/kubernetes/networking.md
  - name: Cluster DNS
    href: ../../../docs/kubernetes/dns.md
  - name: Network policies
    href: ../../../docs/kubernetes/network-policies.md
  - name: WireGuard
    href: ../../../docs/kubernetes/wireguard.md
  - name: Another CNI plugin
    href: ../../../docs/kubernetes/cni.md
  - name: API server
    href: ../../../docs/kubernetes/apiserver.md
  - name: Admission control and webhooks
    href: ../../../docs/kubernetes/admission.md
  - name: Priority and fairness
    href: ../../../docs/kubernetes/fairness.md
  - name: Replace kube-apiserver
    href: ../../../docs/kubernetes/kube-apiserver.md
  - name: Kubernetes compatibility
    href: ../../../docs/kubernetes/compatibility.md
  - name: Kubernetes versions
    href: ../../../docs/kubernetes/versions.md
  - name: History reference
    href: ../../../docs/kubernetes/history-reference.md
  - name: Frequently asked questions
    href: ../../../docs/kubernetes/faq.md
  - name: Commands, ports, files and limits
    href: ../../../docs/kubernetes/reference.md
- name: Write operators
  items:
  - name: Write an operator in C#
    href: ../../../docs/kubernetes/operators.md
  - name: Test operators in .NET
    href: ../../../docs/kubernetes/testing.md
  - name: envtest for Go and Java
    href: ../../../docs/kubernetes/envtest.md
  - name: Operator and client reference
    href: ../../../docs/kubernetes/operators-reference.md
- name: Operate a store or a cluster
  items:
  - name: Troubleshooting
    href: ../../../docs/operations/troubleshooting.md
  - name: keelson status
    href: ../../../docs/operations/status.md
  - name: Logs and support bundles
    href: ../../../docs/operations/logs.md
  - name: Prometheus and alerts
    href: ../../../docs/operations/monitoring.md
  - name: Metrics reference
    href: ../../../docs/operations/metrics.md
  - name: Upgrade and roll back
    href: ../../../docs/operations/upgrading.md
  - name: Backups and snapshots
    href: ../../../docs/operations/backups.md
  - name: Continuous backup
    href: ../../../docs/operations/continuous-backup.md
  - name: Restore from a backup
    href: ../../../docs/operations/restore.md
  - name: S3
    href: ../../../docs/operations/s3.md
  - name: HTTP proxies and IPv6
    href: ../../../docs/operations/connections.md
  - name: Benchmarks
    href: ../../../docs/operations/benchmarks.md
  - name: Results of other projects' test suites and tools
    href: ../../../docs/other-projects.md
- name: Secure a store or a cluster
  items:
  - name: Security overview
    href: ../../../docs/operations/security.md
  - name: Secure the store
    href: ../../../docs/operations/securing-the-store.md
  - name: Access to the Kubernetes API
    href: ../../../docs/operations/api-access.md
  - name: Encrypt Secrets at rest
    href: ../../../docs/operations/encryption.md
  - name: Certificate expiry and CA rotation
    href: ../../../docs/operations/certificates.md
  - name: Audit logging
    href: ../../../docs/operations/audit-log.md
  - name: A stolen or compromised machine
    href: ../../../docs/operations/stolen-machines.md
- name: Work on Keelson
  items:
  - name: Contributing
    href: ../../../CONTRIBUTING.md
  - name: Architecture
    href: ../../../docs/ARCHITECTURE.md
  - name: Raft
    href: ../../../docs/raft.md
  - name: How a member starts
    href: ../../../docs/members.md
  - name: Internals of the store
    href: ../../../docs/internals/store.md
  - name: Internals of the libraries
    href: ../../../docs/internals/libraries.md
  - name: Internals of a cluster
    href: ../../../docs/internals/kubernetes.md
  - name: Extending
    href: ../../../docs/extending.md
  - name: Kind descriptions
    href: ../../../docs/kinds.md
  - name: Tests
    href: ../../../docs/tests.md
  - name: Decisions
    href: ../../../docs/decisions/README.md
  - name: Formats
    href: ../../../docs/formats/versions.md
