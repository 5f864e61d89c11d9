- name: Overview
  href: ../../../README.md
- name: Embed the store
  items:
  - name: Embedding
    href: ../../../docs/embedding.md
  - name: Values in collections
    href: ../../../docs/values.md
  - name: Querying collections
    href: ../../../docs/queries.md
  - name: Transactions on collections
    href: ../../../docs/transactions.md
  - name: Changing a collection's type
    href: ../../../docs/migrations.md
  - name: Sharing a store among programs
    href: ../../../docs/sharing.md
  - name: A shared cache and SignalR
    href: ../../../docs/scale-out.md
  - name: Looking inside a store
    href: ../../../docs/inspecting.md
  - name: Moving from LiteDB or SQLite
    href: ../../../docs/embedding-moving.md
  - name: Windows and macOS
    href: ../../../docs/platforms.md
  - name: Samples
    href: ../../../samples/README.md
- name: Replace etcd
  items:
  - name: The store
    href: ../../../docs/operations/store.md
  - name: Containers
    href: ../../../docs/operations/containers.md
  - name: etcd compatibility
    href: ../../../docs/operations/etcd.md
  - name: Measuring and checking any etcd
    href: ../../../docs/verify.md
  - name: Moving from etcd
    href: ../../../docs/operations/moving.md
- name: Run Kubernetes
  items:
  - name: Tutorial
    href: ../../../docs/tutorial.md
  - name: Several machines
    href: ../../../docs/operations/machines.md
  - name: Offline nodes
    href: ../../../docs/operations/offline.md
  - name: Configuration
    href: ../../../docs/operations/configuration.md
  - name: Workloads
    href: ../../../docs/operations/workloads.md
  - name: Networking
    href: ../../../docs/operations/networking.md
  - name: Devices and scheduling
    href: ../../../docs/operations/scheduling.md
  - name: API server
    href: ../../../docs/operations/apiserver.md
  - name: History and dashboard
    href: ../../../docs/operations/history.md
  - name: Recovery
    href: ../../../docs/operations/recovery.md
  - name: Kubernetes compatibility
    href: ../../../docs/operations/compatibility.md
  - name: Kubernetes versions
    href: ../../../docs/operations/kubernetes-versions.md
  - name: Writing an operator
    href: ../../../docs/operators.md
  - name: Testing with a cluster
    href: ../../../docs/testing.md
- name: Operate either server
  items:
  - name: Running
    href: ../../../docs/operations/running.md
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
    href: ../../../docs/operations/members.md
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
