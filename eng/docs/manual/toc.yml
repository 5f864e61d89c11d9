- name: Overview
  href: ../../../README.md
- name: Embed the store
  items:
  - name: Embedding
    href: ../../../docs/embedding/quick-start.md
  - name: Values in collections
    href: ../../../docs/embedding/values.md
  - name: Querying collections
    href: ../../../docs/embedding/queries.md
  - name: Transactions on collections
    href: ../../../docs/embedding/transactions.md
  - name: Changing a collection's type
    href: ../../../docs/embedding/migrations.md
  - name: Sharing a store among programs
    href: ../../../docs/embedding/sharing.md
  - name: A shared cache and SignalR
    href: ../../../docs/embedding/scale-out.md
  - name: Looking inside a store
    href: ../../../docs/embedding/inspecting.md
  - name: Moving from LiteDB or SQLite
    href: ../../../docs/embedding/moving.md
  - name: Windows and macOS
    href: ../../../docs/embedding/platforms.md
  - name: Samples
    href: ../../../samples/README.md
- name: Replace etcd
  items:
  - name: The store
    href: ../../../docs/store/running.md
  - name: Containers
    href: ../../../docs/store/containers.md
  - name: etcd compatibility
    href: ../../../docs/store/compatibility.md
  - name: Measuring and checking any etcd
    href: ../../../docs/store/verify.md
  - name: Moving from etcd
    href: ../../../docs/store/moving.md
- name: Run Kubernetes
  items:
  - name: Tutorial
    href: ../../../docs/kubernetes/quick-start.md
  - name: Several machines
    href: ../../../docs/kubernetes/machines.md
  - name: Offline nodes
    href: ../../../docs/kubernetes/offline.md
  - name: Configuration
    href: ../../../docs/kubernetes/configuration.md
  - name: Workloads
    href: ../../../docs/kubernetes/workloads.md
  - name: Networking
    href: ../../../docs/kubernetes/networking.md
  - name: Devices and scheduling
    href: ../../../docs/kubernetes/scheduling.md
  - name: API server
    href: ../../../docs/kubernetes/apiserver.md
  - name: History and dashboard
    href: ../../../docs/kubernetes/history.md
  - name: Recovery
    href: ../../../docs/operations/recovery.md
  - name: Kubernetes compatibility
    href: ../../../docs/kubernetes/compatibility.md
  - name: Kubernetes versions
    href: ../../../docs/kubernetes/versions.md
  - name: Writing an operator
    href: ../../../docs/kubernetes/operators.md
  - name: Testing with a cluster
    href: ../../../docs/kubernetes/testing.md
- name: Operate either server
  items:
  - name: Running
    href: ../../../docs/kubernetes/running.md
  - name: Upgrading
    href: ../../../docs/operations/upgrading.md
  - name: Backups
    href: ../../../docs/operations/backups.md
  - name: Continuous backup
    href: ../../../docs/operations/continuous-backup.md
  - name: S3
    href: ../../../docs/operations/s3.md
  - name: Monitoring
    href: ../../../docs/operations/monitoring.md
  - name: Troubleshooting
    href: ../../../docs/operations/troubleshooting.md
  - name: Security
    href: ../../../docs/operations/security.md
  - name: Bad disks
    href: ../../../docs/operations/disks.md
  - name: How a member starts
    href: ../../../docs/members.md
  - name: Connections
    href: ../../../docs/operations/connections.md
  - name: Benchmarks
    href: ../../../docs/operations/benchmarks.md
- name: Work on Keelson
  items:
  - name: Contributing
    href: ../../../CONTRIBUTING.md
  - name: Architecture
    href: ../../../docs/ARCHITECTURE.md
  - name: Raft
    href: ../../../docs/raft.md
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
