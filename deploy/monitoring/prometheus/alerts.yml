# Alerts for coordinators and proxies. The rules of etcd's own mixin work as well.
# `coordctl doctor` finds the same problems, and says what to do.
groups:
  - name: coordinator
    rules:
      - alert: CoordinatorsAreDown
        expr: sum by (job) (up and on (job, instance) last_over_time(etcd_server_has_leader[1d])) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No member of {{ $labels.job }} responds."
          description: "Start the members. If they do not start, see docs/runbooks/lost-majority.md."
      - alert: CoordinatorHasNoLeader
        expr: etcd_server_has_leader == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has no leader, so it cannot write."
          description: "Check that most members are running and can connect to each other: coordctl members."
      - alert: CoordinatorMemberDisconnected
        expr: min by (job, Remote) (etcd_network_active_peers) == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Member {{ $labels.Remote }} of {{ $labels.job }} is not connected to all other members."
          description: "If it is down, start or replace it: docs/operations/members.md. If it is running, check the network between the members."
      - alert: CoordinatorChangesLeaderOften
        expr: increase(etcd_server_leader_changes_seen_total[15m]) >= 4
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has seen {{ $value | printf "%.0f" }} leader changes in 15 minutes.'
          description: "Check the members' disks, processors and network. Each of them can delay heartbeats."
      - alert: CoordinatorRefusesWrites
        expr: max by (job, partition, alarm) (coordination_partition_alarm) == 1
        labels: { severity: critical }
        annotations:
          summary: "Partition {{ $labels.partition }} of {{ $labels.job }} refuses writes: alarm {{ $labels.alarm }}."
          description: "NOSPACE: delete keys, compact and defragment the store. CORRUPT: replace the damaged member. Then run 'etcdctl alarm disarm': docs/operations/nodes.md."
      - alert: CoordinatorDiskIsFull
        expr: coordination_disk_full == 1
        labels: { severity: critical }
        annotations:
          summary: "The disk of {{ $labels.instance }} is full."
          description: "If the disks of a majority are full, the cluster refuses writes. Free some space: docs/runbooks/full-disk.md."
      - alert: CoordinatorStoreIsNearlyFull
        expr: etcd_mvcc_db_total_size_in_bytes / (etcd_server_quota_backend_bytes > 0) > 0.8
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "The store of {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its quota."
          description: "At 100%, the cluster refuses writes. Compact and defragment the store, or raise --quota-backend-bytes."
      - alert: CoordinatorPartitionIsNearlyFull
        expr: |
          coordination_partition_size_bytes{partition!="0"}
            / on (job, instance) group_left () (etcd_server_quota_backend_bytes > 0) > 0.8
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "Partition {{ $labels.partition }} on {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its quota."
          description: "At 100%, it refuses writes. Run 'coordctl partitions compact {{ $labels.partition }}' and 'etcdctl defrag --cluster', or raise --quota-backend-bytes."
      - alert: CoordinatorMemoryIsNearlyFull
        expr: coordination_state_memory_bytes / coordination_state_memory_limit_bytes > 0.8
        for: 10m
        labels: { severity: critical }
        annotations:
          summary: "The keys of {{ $labels.instance }} use {{ $value | humanizePercentage }} of the memory that it has for them."
          description: "At 100%, the cluster refuses writes. Delete keys, compact their history, or give the member more memory: docs/operations/nodes.md."
      - alert: CoordinatorWillBeFull
        expr: coordination_full_in_seconds < 3 * 24 * 3600
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "At today's rate, the {{ $labels.resource }} of {{ $labels.instance }} is full in {{ $value | humanizeDuration }}."
          description: "Find what grows, or add space: docs/runbooks/full-disk.md."
      - alert: CoordinatorMemberIsSlow
        expr: |
          histogram_quantile(0.5, sum by (job, instance, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))) > 0.02
            > on (job) group_left () 5 * quantile by (job) (
              0.5, histogram_quantile(0.5, sum by (job, instance, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))) > 0)
            or max by (job, To) (coordination_partition_lag_entries) > 10000
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Member {{ $labels.instance }}{{ $labels.To }} of {{ $labels.job }} is much slower than the others."
          description: "Clients notice it when another member fails. Check its disk, processors and network: coordctl doctor."
      - alert: CoordinatorClockDiffers
        expr: |
          abs(coordination_clock_seconds - timestamp(coordination_clock_seconds)
            - on (job) group_left () quantile by (job) (0.5, coordination_clock_seconds - timestamp(coordination_clock_seconds))) > 2
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from the others by {{ $value | humanizeDuration }}."
          description: "Certificates and tokens can be rejected because of it. Set the clock: docs/runbooks/wrong-clock.md."
      - alert: CoordinatorDiskIsSlow
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The slowest 1% of the log writes of {{ $labels.instance }} take more than {{ $value | humanizeDuration }}."
          description: "Writes of clients wait for them. Find what else uses the disk, or move the log to a faster one: --wal-dir."
      - alert: CoordinatorRequestsFail
        expr: |
          sum by (job, instance, grpc_method) (
            rate(grpc_server_handled_total{grpc_service=~"etcdserverpb.+",grpc_code=~"Unknown|Internal|Unavailable|DataLoss|DeadlineExceeded"}[5m]))
            / sum by (job, instance, grpc_method) (rate(grpc_server_handled_total{grpc_service=~"etcdserverpb.+"}[5m])) > 0.05
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the {{ $labels.grpc_method }} calls on {{ $labels.instance }} fail."
          description: "The dashboard of the cluster shows their status codes. Check the leader, the disks and the log of the member."
      - alert: CoordinatorPartitionHasNoLeader
        # The second part finds partitions whose replicas are all on members that are down.
        expr: |
          max by (job, partition) (coordination_partition_has_leader) == 0
            or max by (job, partition) (last_over_time(coordination_partition_has_leader[1h]) unless on (job, instance) up == 1)
              unless max by (job, partition) (coordination_partition_has_leader)
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "Partition {{ $labels.partition }} of {{ $labels.job }} has no leader, so its keys cannot be changed."
          description: "Start the members that have its replicas: coordctl partitions."
      - alert: CoordinatorCertificateExpires
        expr: coordination_certificate_expiry_seconds - time() < 14 * 24 * 3600
        labels: { severity: warning }
        annotations:
          summary: "The certificate {{ $labels.file }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          description: "Replace the file. The member loads it without a restart."
      - alert: CoordinatorAuthorityExpires
        expr: coordination_authority_expiry_seconds - time() < 60 * 24 * 3600
        labels: { severity: warning }
        annotations:
          summary: "The authority {{ $labels.subject }} that {{ $labels.instance }} trusts expires in {{ $value | humanizeDuration }}."
          description: "All its certificates end with it. Change to a new authority: docs/runbooks/new-authority.md."
      - alert: CoordinatorBackupIsOld
        # Backups without --every are expected once a day.
        expr: |
          min by (job) (coordination_backup_age_seconds)
            > 600 + 1.5 * (max by (job) (coordination_backup_interval_seconds) or min by (job) (coordination_backup_age_seconds) * 0 + 86400)
        labels: { severity: critical }
        annotations:
          summary: "The last good backup of {{ $labels.job }} is {{ $value | humanizeDuration }} old."
          description: "Check that 'coordctl backup save' runs, and read its log: docs/operations/backups.md."
      - alert: CoordinatorBackupsFail
        expr: min by (job) (coordination_backup_failing) == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Backups or changes of {{ $labels.job }} cannot be saved."
          description: "'coordctl backup list' shows the error: docs/operations/backups.md."
      - alert: CoordinatorSignInsFail
        expr: rate(coordination_failed_sign_ins_total[5m]) > 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} rejects {{ $value | printf "%.0f" }} sign-ins per second.'
          description: "A program has an old password, or someone is guessing passwords. The audit log shows names and addresses."
      - alert: CoordinatorAuditLogIsIncomplete
        expr: increase(coordination_audit_lost_total[15m]) > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot write its audit log."
          description: "Check the free space and the permissions of its directory. Requests are served without an entry."

  - name: coordination-workload
    rules:
      - alert: ServiceHasNoInstance
        expr: sum by (job) (coordination_services_without_instance) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} services in {{ $labels.job }} have no instance that accepts work."
          description: "'coordctl doctor' and the console's overview name them."
      - alert: ServiceHasNoLeader
        expr: sum by (job) (coordination_services_without_leader) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} services in {{ $labels.job }} have no healthy leader."
          description: "'coordctl doctor' and the console's overview name them: docs/guides/leaders.md."
      - alert: JobFails
        expr: sum by (job) (coordination_jobs_failing) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The last run of {{ $value }} scheduled jobs in {{ $labels.job }} failed."
          description: "'coordctl doctor' and the console's overview show the jobs and their errors."

  - name: coordination-proxy
    rules:
      - alert: ProxyRequestsFail
        expr: |
          max by (job, service) (
            sum by (job, instance, service) (
              rate(coordination_proxy_requests_total{code=~"5.."}[5m]) or rate(coordination_proxy_other_failures_total[5m]))
            / sum by (job, instance, service) (
              rate(coordination_proxy_requests_total[5m]) or rate(coordination_proxy_tcp_connections_total[5m])
                or rate(coordination_proxy_other_failures_total{kind="tcp"}[5m]))) > 0.05
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests for {{ $labels.service }} fail at a proxy."
          description: "'coordctl doctor' shows the last error. The service's page in the console shows which instances and versions fail."
      - alert: ProxyRegistryLostInstances
        expr: coordination_proxy_kept_instances > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} still uses {{ $value }} instances that the registry {{ $labels.registry }} has lost."
          description: "The registry lost its data. Let the services register again: the proxy drops these instances after --keep-forgotten."
      - alert: ProxyCertificateExpires
        expr: coordination_proxy_certificate_expiry_seconds - time() < 14 * 24 * 3600
        labels: { severity: warning }
        annotations:
          summary: "The certificate {{ $labels.certificate }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          description: "Replace the file. The proxy loads it without a restart."
      - alert: ProxyCertificateIsNotRenewed
        expr: min by (job, host) (coordination_proxy_acme_lifetime_left_ratio) < 0.15
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "The certificate of {{ $labels.host }} is missing or about to expire: {{ $value | humanizePercentage }} of its lifetime is left."
          description: "The console's page Proxy and the page /admin of a proxy show the error: docs/operations/certificates.md."
      - alert: ProxyCertificateOrderFails
        expr: max by (job, host) (coordination_proxy_acme_failures) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The proxies cannot get or use a new certificate for {{ $labels.host }}."
          description: "The console's page Proxy and the page /admin of a proxy show the error: docs/operations/certificates.md."
      - alert: ProxyRejectsDeclaration
        expr: max by (job) (coordination_proxy_rejected_declarations) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The proxies reject {{ $value }} routes, settings or documents."
          description: "'coordctl doctor' and the console's overview show the errors."
      - alert: ProxyIssuerFails
        expr: max by (job, issuer) (coordination_proxy_issuer_failing) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The proxies refuse the tokens of the issuer {{ $labels.issuer }}."
          description: "Check its spelling in the access rule, and that the proxies can reach it. 'coordctl doctor' shows the reason."
      - alert: ProxySiteIsStale
        expr: max by (job, site) (coordination_proxy_site_stale{site!=""}) > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The registry of the site {{ $labels.site }} does not respond."
          description: "Failover to it can fail. Check its cluster, and the network to it: docs/operations/far-sites.md."
