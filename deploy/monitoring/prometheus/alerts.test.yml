# Which alerts fire in which situation: promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  # All members run, except during an election. The quota of one cluster is nearly used up.
  - interval: 1m
    input_series:
      - { series: 'up{job="c",instance="a"}', values: 1x40 }
      - { series: 'etcd_server_has_leader{job="c",instance="a"}', values: 1x20 0 1x19 }
      - { series: 'coordination_partition_has_leader{job="c",instance="a",partition="0"}', values: 1x20 0 1x19 }
      - { series: 'coordination_audit_lost_total{job="c",instance="a"}', values: 0x40 }
      - { series: 'etcd_mvcc_db_total_size_in_bytes{job="c",instance="a"}', values: 90x40 }
      - { series: 'coordination_partition_size_bytes{job="c",instance="a",partition="0"}', values: 90x40 }
      - { series: 'coordination_partition_size_bytes{job="c",instance="a",partition="1"}', values: 81x40 }
      - { series: 'coordination_partition_size_bytes{job="c",instance="a",partition="2"}', values: 80x40 }
      - { series: 'etcd_server_quota_backend_bytes{job="c",instance="a"}', values: 100x40 }
      - { series: 'coordination_state_memory_bytes{job="c",instance="a"}', values: 81x40 }
      - { series: 'coordination_state_memory_limit_bytes{job="c",instance="a"}', values: 100x40 }
    promql_expr_test:
      - eval_time: 5m
        expr: ALERTS{alertstate="firing"}
      - eval_time: 21m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="CoordinatorStoreIsNearlyFull",alertstate="firing",job="c",instance="a",severity="critical"}', value: 1 }
          - { labels: 'ALERTS{alertname="CoordinatorMemoryIsNearlyFull",alertstate="firing",job="c",instance="a",severity="critical"}', value: 1 }
          - { labels: 'ALERTS{alertname="CoordinatorPartitionIsNearlyFull",alertstate="firing",job="c",instance="a",partition="1",severity="critical"}', value: 1 }

  # A quota is reached in the third minute, and a disk is full in the fifth. Both refuse writes, so the alerts do not wait.
  - interval: 1m
    input_series:
      - { series: 'up{job="c",instance="a"}', values: 1x20 }
      - { series: 'coordination_partition_alarm{job="c",instance="a",partition="0",alarm="NOSPACE"}', values: 0 0 1 1 1 0x15 }
      - { series: 'coordination_partition_alarm{job="c",instance="b",partition="0",alarm="NOSPACE"}', values: 0 0 1 1 1 0x15 }
      - { series: 'coordination_partition_alarm{job="c",instance="a",partition="0",alarm="CORRUPT"}', values: 0x20 }
      - { series: 'coordination_disk_full{job="c",instance="a"}', values: 0 0 0 0 0 1 0x14 }
    promql_expr_test:
      - eval_time: 1m
        expr: ALERTS{alertstate="firing"}
      - eval_time: 2m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="CoordinatorRefusesWrites",alertstate="firing",job="c",partition="0",alarm="NOSPACE",severity="critical"}', value: 1 }
      - eval_time: 5m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="CoordinatorDiskIsFull",alertstate="firing",job="c",instance="a",severity="critical"}', value: 1 }
      - eval_time: 6m
        expr: ALERTS{alertstate="firing"}

  # Two clusters get no more backups. One has a worker for hourly backups, which fails.
  - interval: 1m
    input_series:
      - { series: 'coordination_backup_age_seconds{job="hourly",instance="a"}', values: 0+60x2400 }
      - { series: 'coordination_backup_interval_seconds{job="hourly",instance="a"}', values: 3600x2400 }
      - { series: 'coordination_backup_failing{job="hourly",instance="a"}', values: 0x89 1x90 0x2220 }
      - { series: 'coordination_backup_age_seconds{job="cron",instance="a"}', values: 0+60x2400 }
    promql_expr_test:
      - eval_time: 95m
        expr: ALERTS{alertstate="firing"}
      - eval_time: 2h
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="CoordinatorBackupIsOld",alertstate="firing",job="hourly",severity="critical"}', value: 1 }
          - { labels: 'ALERTS{alertname="CoordinatorBackupsFail",alertstate="firing",job="hourly",severity="warning"}', value: 1 }
      - eval_time: 37h
        expr: ALERTS{alertstate="firing",job="cron"}
        exp_samples:
          - { labels: 'ALERTS{alertname="CoordinatorBackupIsOld",alertstate="firing",job="cron",severity="critical"}', value: 1 }

  # Member b has the only replica of partition 1, and stops in the third minute.
  - interval: 1m
    input_series:
      - { series: 'up{job="c",instance="a"}', values: 1x20 }
      - { series: 'up{job="c",instance="b"}', values: 1 1 0x18 }
      - { series: 'etcd_server_has_leader{job="c",instance="a"}', values: 1x20 }
      - { series: 'etcd_server_has_leader{job="c",instance="b"}', values: 1 1 stale }
      - { series: 'coordination_partition_has_leader{job="c",instance="a",partition="0"}', values: 1x20 }
      - { series: 'coordination_partition_has_leader{job="c",instance="b",partition="0"}', values: 1 1 stale }
      - { series: 'coordination_partition_has_leader{job="c",instance="b",partition="1"}', values: 1 1 stale }
      - { series: 'etcd_network_active_peers{job="c",instance="a",Local="1",Remote="2"}', values: 1 1 0x18 }
    promql_expr_test:
      - eval_time: 10m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="CoordinatorMemberDisconnected",alertstate="firing",job="c",Remote="2",severity="warning"}', value: 1 }
          - { labels: 'ALERTS{alertname="CoordinatorPartitionHasNoLeader",alertstate="firing",job="c",partition="1",severity="critical"}', value: 1 }

  # Partition 1 was dropped in the third minute, while all members run.
  - interval: 1m
    input_series:
      - { series: 'up{job="c",instance="a"}', values: 1x20 }
      - { series: 'coordination_partition_has_leader{job="c",instance="a",partition="1"}', values: 1 1 stale }
    promql_expr_test:
      - eval_time: 10m
        expr: ALERTS{alertstate="firing"}

  # All members stop in the third minute.
  - interval: 1m
    input_series:
      - { series: 'up{job="c",instance="a"}', values: 1 1 0x18 }
      - { series: 'etcd_server_has_leader{job="c",instance="a"}', values: 1 1 stale }
    promql_expr_test:
      - eval_time: 10m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="CoordinatorsAreDown",alertstate="firing",job="c",severity="critical"}', value: 1 }

  # The remaining member has no leader, and lost one entry of its audit log. Its certificate expires in a week.
  - interval: 1m
    input_series:
      - { series: 'up{job="c",instance="a"}', values: 1x20 }
      - { series: 'etcd_server_has_leader{job="c",instance="a"}', values: 1 1 0x18 }
      - { series: 'coordination_partition_has_leader{job="c",instance="a",partition="0"}', values: 1 1 0x18 }
      - { series: 'coordination_audit_lost_total{job="c",instance="a"}', values: 0 0 1x18 }
      - { series: 'coordination_certificate_expiry_seconds{job="c",instance="a",file="node.pem"}', values: 604800x20 }
    promql_expr_test:
      - eval_time: 10m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="CoordinatorHasNoLeader",alertstate="firing",job="c",instance="a",severity="critical"}', value: 1 }
          - { labels: 'ALERTS{alertname="CoordinatorPartitionHasNoLeader",alertstate="firing",job="c",partition="0",severity="critical"}', value: 1 }
          - { labels: 'ALERTS{alertname="CoordinatorAuditLogIsIncomplete",alertstate="firing",job="c",instance="a",severity="critical"}', value: 1 }
          - { labels: 'ALERTS{alertname="CoordinatorCertificateExpires",alertstate="firing",job="c",instance="a",file="node.pem",severity="warning"}', value: 1 }

  # The renewal of one of two automatic certificates fails, for changing reasons.
  - interval: 1m
    input_series:
      - { series: 'coordination_proxy_acme_lifetime_left_ratio{job="p",instance="a",host="shop"}', values: 0.1x20 }
      - { series: 'coordination_proxy_acme_lifetime_left_ratio{job="p",instance="a",host="blog"}', values: 0.3x20 }
      - { series: 'coordination_proxy_acme_failures{job="p",instance="a",host="shop",reason="timeout"}', values: 1x9 stale }
      - { series: 'coordination_proxy_acme_failures{job="p",instance="a",host="shop",reason="dns"}', values: _x10 2x10 }
    promql_expr_test:
      - eval_time: 18m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="ProxyCertificateIsNotRenewed",alertstate="firing",job="p",host="shop",severity="critical"}', value: 1 }
          - { labels: 'ALERTS{alertname="ProxyCertificateOrderFails",alertstate="firing",job="p",host="shop",severity="warning"}', value: 1 }

  # A tenth of the requests to one of two services fails.
  - interval: 1m
    input_series:
      - { series: 'coordination_proxy_requests_total{job="p",instance="a",service="shop",code="200"}', values: 0+90x20 }
      - { series: 'coordination_proxy_requests_total{job="p",instance="a",service="shop",code="502"}', values: 0+10x20 }
      - { series: 'coordination_proxy_requests_total{job="p",instance="a",service="mail",code="200"}', values: 0+90x20 }
    promql_expr_test:
      - eval_time: 10m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="ProxyRequestsFail",alertstate="firing",job="p",service="shop",severity="critical"}', value: 1 }

  # A tenth of the gRPC calls of one service fails, and all TCP connections of a second one. A third one loses 1 % of its connections.
  - interval: 1m
    input_series:
      - { series: 'coordination_proxy_requests_total{job="p",instance="a",service="shop",code="200"}', values: 0+100x20 }
      - { series: 'coordination_proxy_other_failures_total{job="p",instance="a",service="shop",kind="grpc"}', values: 0+10x20 }
      - { series: 'coordination_proxy_other_failures_total{job="p",instance="a",service="mail",kind="tcp"}', values: 0+10x20 }
      - { series: 'coordination_proxy_other_failures_total{job="p",instance="a",service="cache",kind="tcp"}', values: 0+1x20 }
      - { series: 'coordination_proxy_tcp_connections_total{job="p",instance="a",service="cache"}', values: 0+99x20 }
    promql_expr_test:
      - eval_time: 10m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="ProxyRequestsFail",alertstate="firing",job="p",service="shop",severity="critical"}', value: 1 }
          - { labels: 'ALERTS{alertname="ProxyRequestsFail",alertstate="firing",job="p",service="mail",severity="critical"}', value: 1 }

  # Services, a job, a route, an issuer and a site fail for ten minutes. Requests fail only at a proxy with little traffic.
  - interval: 1m
    input_series:
      - { series: 'coordination_services_without_instance{job="c",instance="a"}', values: 1x10 0x10 }
      - { series: 'coordination_services_without_leader{job="c",instance="a"}', values: 2x10 0x10 }
      - { series: 'coordination_jobs_failing{job="c",instance="a"}', values: 0x20 }
      - { series: 'coordination_jobs_failing{job="c",instance="b"}', values: 1x10 0x10 }
      - { series: 'coordination_proxy_rejected_declarations{job="p",instance="a"}', values: 1x10 0x10 }
      - { series: 'coordination_proxy_issuer_failing{job="p",instance="a",issuer="login"}', values: 1x10 stale }
      - { series: 'coordination_proxy_site_stale{job="p",instance="a",site="west"}', values: 1x10 0x10 }
      - { series: 'coordination_proxy_requests_total{job="p",instance="a",service="shop",code="503"}', values: 0+10x10 100x10 }
      - { series: 'coordination_proxy_requests_total{job="p",instance="b",service="shop",code="200"}', values: 0+900x20 }
    promql_expr_test:
      - eval_time: 10m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="ServiceHasNoInstance",alertstate="firing",job="c",severity="critical"}', value: 1 }
          - { labels: 'ALERTS{alertname="ServiceHasNoLeader",alertstate="firing",job="c",severity="critical"}', value: 1 }
          - { labels: 'ALERTS{alertname="JobFails",alertstate="firing",job="c",severity="warning"}', value: 1 }
          - { labels: 'ALERTS{alertname="ProxyRejectsDeclaration",alertstate="firing",job="p",severity="warning"}', value: 1 }
          - { labels: 'ALERTS{alertname="ProxyIssuerFails",alertstate="firing",job="p",issuer="login",severity="critical"}', value: 1 }
          - { labels: 'ALERTS{alertname="ProxySiteIsStale",alertstate="firing",job="p",site="west",severity="warning"}', value: 1 }
          - { labels: 'ALERTS{alertname="ProxyRequestsFail",alertstate="firing",job="p",service="shop",severity="critical"}', value: 1 }
      - eval_time: 20m
        expr: ALERTS
        exp_samples: []

  # The clock of one member is behind, the disk of another one is slow, and the third one runs out of space and trusts an old authority.
  - interval: 1m
    input_series:
      - { series: 'coordination_clock_seconds{job="c",instance="a"}', values: -30+60x20 }
      - { series: 'coordination_clock_seconds{job="c",instance="b"}', values: 1+60x20 }
      - { series: 'coordination_clock_seconds{job="c",instance="c"}', values: 0+60x20 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="c",instance="a",le="0.004"}', values: 0+60x20 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="c",instance="a",le="+Inf"}', values: 0+60x20 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="c",instance="b",le="0.128"}', values: 0+60x20 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="c",instance="b",le="+Inf"}', values: 0+60x20 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="c",instance="c",le="0.008"}', values: 0+60x20 }
      - { series: 'etcd_disk_wal_fsync_duration_seconds_bucket{job="c",instance="c",le="+Inf"}', values: 0+60x20 }
      - { series: 'coordination_full_in_seconds{job="c",instance="c",resource="disk"}', values: 200000x20 }
      - { series: 'coordination_full_in_seconds{job="c",instance="c",resource="memory"}', values: 300000x20 }
      - { series: 'coordination_authority_expiry_seconds{job="c",instance="c",subject="old"}', values: 5000000x20 }
      - { series: 'coordination_authority_expiry_seconds{job="c",instance="c",subject="new"}', values: 6000000x20 }
    promql_expr_test:
      - eval_time: 15m
        expr: ALERTS{alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="CoordinatorClockDiffers",alertstate="firing",job="c",instance="a",severity="warning"}', value: 1 }
          - { labels: 'ALERTS{alertname="CoordinatorMemberIsSlow",alertstate="firing",job="c",instance="b",severity="warning"}', value: 1 }
          - { labels: 'ALERTS{alertname="CoordinatorWillBeFull",alertstate="firing",job="c",instance="c",resource="disk",severity="warning"}', value: 1 }
          - { labels: 'ALERTS{alertname="CoordinatorAuthorityExpires",alertstate="firing",job="c",instance="c",subject="old",severity="warning"}', value: 1 }
