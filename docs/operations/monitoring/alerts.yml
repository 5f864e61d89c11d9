# Rules for Prometheus. The alerts that etcd's monitoring mixin has keep their names, so that what is routed and
# silenced by name still is. The scrape job's name must contain etcd or keelson.
groups:
  - name: etcd
    rules:
      - alert: etcdMembersDown
        expr: |
          max without (endpoint) (
            sum without (instance, pod) (up{job=~".*(etcd|keelson).*"} == bool 0)
          or
            count without (To) (
              sum without (instance, pod) (rate(etcd_network_peer_sent_failures_total{job=~".*(etcd|keelson).*"}[2m])) > 0.01
            )
          ) > 0
        for: 20m
        labels:
          severity: warning
        annotations:
          summary: Members do not answer.
          description: '{{ $labels.job }}: {{ $value }} members are down or cannot be reached by the others.'

      - alert: etcdInsufficientMembers
        expr: |
          sum without (instance, pod) (up{job=~".*(etcd|keelson).*"} == bool 1)
            < (count without (instance, pod) (up{job=~".*(etcd|keelson).*"}) + 1) / 2
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: There is no majority, so nothing can be written.
          description: '{{ $labels.job }}: only {{ $value }} members are up.'

      - alert: etcdNoLeader
        expr: etcd_server_has_leader{job=~".*(etcd|keelson).*"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A member knows no leader.
          description: '{{ $labels.instance }} is cut off, or no majority can talk to each other.'

      - alert: etcdHighNumberOfLeaderChanges
        expr: |
          increase((
            max without (instance, pod) (etcd_server_leader_changes_seen_total{job=~".*(etcd|keelson).*"})
            or 0 * absent(etcd_server_leader_changes_seen_total{job=~".*(etcd|keelson).*"})
          )[15m:1m]) >= 4
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The leader changes often.
          description: '{{ $labels.job }}: {{ $value }} changes in 15 minutes; the network or a processor is too slow for --election-timeout.'

      - alert: etcdHighNumberOfFailedGRPCRequests
        expr: |
          100 * sum without (grpc_type, grpc_code) (rate(grpc_server_handled_total{job=~".*(etcd|keelson).*", grpc_code=~"Unknown|FailedPrecondition|ResourceExhausted|Internal|Unavailable|DataLoss|DeadlineExceeded"}[5m]))
            / sum without (grpc_type, grpc_code) (rate(grpc_server_handled_total{job=~".*(etcd|keelson).*"}[5m]))
            > 5
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Many calls fail.
          description: '{{ $labels.instance }}: {{ $value }} % of {{ $labels.grpc_method }} fail.'

      - alert: etcdMemberCommunicationSlow
        expr: |
          histogram_quantile(0.99, rate(etcd_network_peer_round_trip_time_seconds_bucket{job=~".*(etcd|keelson).*"}[5m])) > 0.15
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The network between members is slow.
          description: '{{ $labels.instance }}: a round trip to {{ $labels.To }} takes {{ $value }} s.'

      - alert: etcdHighNumberOfFailedProposals
        expr: rate(etcd_server_proposals_failed_total{job=~".*(etcd|keelson).*"}[15m]) > 5
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Writes fail.
          description: '{{ $labels.instance }}: {{ $value }} writes fail each second.'

      - alert: etcdHighFsyncDurations
        expr: |
          histogram_quantile(0.99, rate(etcd_disk_wal_fsync_duration_seconds_bucket{job=~".*(etcd|keelson).*"}[5m])) > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The disk is slow, and so is every write.
          description: '{{ $labels.instance }}: a durable write takes {{ $value }} s.'

      - alert: etcdDatabaseQuotaLowSpace
        expr: |
          100 * last_over_time(etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*(etcd|keelson).*"}[5m])
            / (last_over_time(etcd_server_quota_backend_bytes{job=~".*(etcd|keelson).*"}[5m]) > 0)
            > 95
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: The quota is almost used up; writes are refused at 100 %.
          description: '{{ $labels.instance }}: {{ $value }} %. Compact, delete, or raise --quota-backend-bytes.'

      - alert: etcdExcessiveDatabaseGrowth
        expr: |
          predict_linear(etcd_mvcc_db_total_size_in_use_in_bytes{job=~".*(etcd|keelson).*"}[4h], 4 * 60 * 60)
            > (etcd_server_quota_backend_bytes{job=~".*(etcd|keelson).*"} > 0)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The quota will be used up within four hours.
          description: '{{ $labels.instance }}: does anybody compact the history (--auto-compaction-retention)?'

      - alert: keelsonMemberHasAnotherState
        expr: keelson_state_outvoted{job=~".*(etcd|keelson).*"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A member's state differs from the majority's, and it is not serving.
          description: '{{ $labels.instance }} fetches the state of the others. If it happens again, replace the machine.'

      - alert: keelsonWritesWereLost
        expr: keelson_lost_writes{job=~".*(etcd|keelson).*"} > 0
        labels:
          severity: critical
        annotations:
          summary: The cluster may have lost acknowledged writes, which a member has kept.
          description: '{{ $labels.instance }} has them in a folder lost-writes-* of its data directory. Look at them with `keelson store snapshot restore FOLDER --serve`; then run `keelson store acknowledge-loss DIRECTORY`.'

      - alert: keelsonClusterHasARival
        expr: keelson_rival_cluster{job=~".*(etcd|keelson).*"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: Two clusters share an address, and clients may reach either.
          description: 'The log of {{ $labels.instance }} names the address. Remove that machine from the cluster that it has left, or stop the cluster that you do not want.'

      - alert: keelsonDiskIsDamaged
        expr: keelson_disk_damaged{job=~".*(etcd|keelson).*"} == 1
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: A member has damaged data that is not repaired.
          description: '{{ $labels.instance }} needs a healthy member to fetch the data from, or a backup.'

      - alert: keelsonDiskWasRepaired
        expr: keelson_disk_recent_repairs{job=~".*(etcd|keelson).*"} > 0
        labels:
          severity: warning
        annotations:
          summary: A member has repaired itself.
          description: '{{ $labels.instance }}: {{ $value }} repairs in a day. Examine its disk; after three, the next damage keeps it out.'

      - alert: keelsonDiskIsNotScrubbed
        expr: time() - keelson_disk_last_scrub_timestamp_seconds{job=~".*(etcd|keelson).*"} > 2 * 24 * 60 * 60
        for: 1d
        labels:
          severity: warning
        annotations:
          summary: No check of a member's files has found them intact for days.
          description: '{{ $labels.instance }}: is --scrub-interval long or 0?'

      - alert: keelsonDiskIsFull
        expr: keelson_disk_full{job=~".*(etcd|keelson).*"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A member's disk is full, or has only its reserve left.
          description: '{{ $labels.instance }}: free space there. Puts fail once no majority has room.'

      - alert: keelsonDiskStalls
        expr: keelson_disk_stalled{job=~".*(etcd|keelson).*"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: A member's disk does not respond.
          description: '{{ $labels.instance }} serves again when it does.'

      - alert: keelsonDiskIsSlow
        expr: keelson_disk_slow{job=~".*(etcd|keelson).*"} == 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: A member's disk is slow.
          description: '{{ $labels.instance }}: writes to the log take 100 ms or more.'

      - alert: keelsonBackupIsBehind
        expr: keelson_backup_lag_seconds{job=~".*(etcd|keelson).*"} > 300
        labels:
          severity: warning
        annotations:
          summary: A member's continuous backup lacks the writes of several minutes.
          description: '{{ $labels.instance }} is {{ $value | humanizeDuration }} behind. Its log says why.'

      - alert: keelsonOpenFilesRunOut
        expr: os_fd_used{job=~".*(etcd|keelson).*"} / os_fd_limit{job=~".*(etcd|keelson).*"} > 0.8
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Open files run out; then new connections wait.
          description: '{{ $labels.instance }}: {{ $value | humanizePercentage }} are used. Raise the limit (LimitNOFILE).'

  # From the masters' API servers, under any job name.
  - name: keelson-status
    rules:
      - alert: keelsonStatusHasFault
        expr: max by (job, topic) (keelson_status_findings{severity="fault"}) > 0
        for: 3m
        labels:
          severity: critical
        annotations:
          summary: Something that users need does not work.
          description: '`keelson status` on a master shows the fault in "{{ $labels.topic }}", and what to do.'

      - alert: keelsonStatusHasWarning
        expr: max by (job, topic) (keelson_status_findings{severity="warning"}) > 0
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: The cluster works, but somebody should act.
          description: '`keelson status` on a master shows the warning in "{{ $labels.topic }}", and what to do.'

      - alert: keelsonStatusIsUnknown
        expr: time() - max by (job) (keelson_status_timestamp_seconds) > 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: No master has diagnosed the cluster for an hour.
          description: 'Run `keelson status` on a master.'
