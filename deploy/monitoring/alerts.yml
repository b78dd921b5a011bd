# Alert rules for Prometheus. Each cluster is a job of its own, whose name begins with "metroon": see docs/operations/metrics.md.
# Check changes with: promtool test rules alerts.test.yml
groups:
  - name: metroon
    rules:
      - alert: MetroonNodeDown
        expr: up{job=~"metroon.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} does not answer'
          runbook: docs/operations/runbooks.md#a-node-does-not-answer

      # Service discovery has no target for a pod that is pending.
      - alert: MetroonNodeMissing
        expr: >-
          min by (job) (metroon_voters and metroon_voter == 1)
          > count by (job) (up{job=~"metroon.*"} unless on (job, instance) last_over_time(metroon_voter[7d]) == 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.job }} has {{ $value }} voters, and Prometheus finds fewer'
          runbook: docs/operations/runbooks.md#a-node-does-not-answer

      # It ends after an hour, since the cluster may have been removed on purpose.
      - alert: MetroonClusterMissing
        expr: group by (job) (last_over_time(metroon_voter[1h])) unless on (job) up
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: 'Prometheus finds no node of {{ $labels.job }}'
          runbook: docs/operations/runbooks.md#the-quorum-is-lost

      - alert: MetroonQuorumLost
        # A node counts unless it has last said that it doesn't vote.
        expr: >-
          sum by (job) (up{job=~"metroon.*"} unless on (job, instance) last_over_time(metroon_voter[7d]) == 0)
          <= (min by (job) (metroon_voters and metroon_voter == 1)
          or count by (job) (up{job=~"metroon.*"} unless on (job, instance) last_over_time(metroon_voter[7d]) == 0)) / 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Only {{ $value }} voters of {{ $labels.job }} answer, which is no majority'
          runbook: docs/operations/runbooks.md#the-quorum-is-lost

      - alert: MetroonNoLeader
        expr: sum by (job) (metroon_leader) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.job }} has no leader, so it accepts no changes'
          runbook: docs/operations/runbooks.md#the-quorum-is-lost

      - alert: MetroonAlarm
        expr: metroon_alarms > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has {{ $value }} alarms; metroon status shows them'
          runbook: docs/operations/runbooks.md#a-node-has-an-alarm

      - alert: MetroonQuarantined
        expr: metroon_quarantined == 1
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} answers no requests, because its state or directory is wrong'
          runbook: docs/operations/runbooks.md#a-node-is-quarantined

      # With users, a quarantined node refuses the scrape.
      - alert: MetroonPeerQuarantined
        expr: max by (job) (metroon_peers_quarantined) > 0 unless on (job) metroon_quarantined == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: 'A node of {{ $labels.job }} tells the others that its state is wrong or cannot be written; metroon status shows which'
          runbook: docs/operations/runbooks.md#a-node-is-quarantined

      - alert: MetroonStatesDiffer
        expr: increase(metroon_state_differences_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} found that nodes have different states'
          runbook: docs/operations/runbooks.md#a-node-is-quarantined

      - alert: MetroonDiskFull
        expr: metroon_disk_room > 0
        labels: {severity: critical}
        annotations:
          summary: 'The disk of {{ $labels.instance }} has less free space than its headroom'
          runbook: docs/operations/runbooks.md#a-disk-is-full

      - alert: MetroonDiskFailed
        expr: metroon_disk_state == 3
        labels: {severity: critical}
        annotations:
          summary: 'The disk {{ $labels.path }} of {{ $labels.instance }} fails, hangs or is not mounted'
          runbook: docs/operations/runbooks.md#a-disk-has-failed

      - alert: MetroonDiskErrors
        expr: delta(metroon_disk_errors[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: 'The disk {{ $labels.path }} of {{ $labels.instance }} has had errors in the last hour'
          runbook: docs/operations/runbooks.md#a-disk-has-failed

      - alert: MetroonNoRoomForContent
        expr: metroon_content_room_bytes == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'No disk of {{ $labels.instance }} takes the chunks of large files'
          runbook: docs/operations/runbooks.md#a-disk-is-full

      - alert: MetroonLearnerLags
        expr: metroon_learner_lag_seconds > 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: 'A learner of {{ $labels.job }} lacks the changes of more than a minute'
          runbook: docs/operations/runbooks.md#a-learner-lags

      - alert: MetroonDiskFillsUp
        expr: predict_linear(metroon_disk_free_bytes[6h], 24 * 3600) < 0 or predict_linear(metroon_content_room_bytes[6h], 24 * 3600) < 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: 'The disk of {{ $labels.instance }} will be full within a day'
          runbook: docs/operations/runbooks.md#a-disk-is-full

      - alert: MetroonDiskSlow
        expr: rate(metroon_log_sync_seconds_sum[5m]) / rate(metroon_log_sync_seconds_count[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'A sync of the log of {{ $labels.instance }} takes {{ $value | humanizeDuration }}'
          runbook: docs/operations/runbooks.md#a-disk-is-slow

      - alert: MetroonNodeLags
        expr: metroon_applied_slot < on (job) group_left () (max by (job) (metroon_applied_slot) - 10000)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} is more than 10,000 log entries behind'
          runbook: docs/operations/runbooks.md#a-node-lags

      # Nodes raise an alarm 30 days before, or when a fifth of the certificate's life is left. Until then a short-lived one is in order.
      - alert: MetroonCertificateRunsOut
        expr: metroon_certificate_left_seconds < 3 * 24 * 3600 and metroon_alarms > 0
        labels: {severity: critical}
        annotations:
          summary: 'A certificate of {{ $labels.instance }} runs out in {{ $value | humanizeDuration }}'
          runbook: docs/operations/runbooks.md#a-certificate-runs-out

      - alert: MetroonContentAtRisk
        expr: metroon_content_at_risk == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'Fewer than a majority of the nodes of {{ $labels.job }} have the content of every file'
          runbook: docs/operations/runbooks.md#content-is-missing-or-at-risk

      - alert: MetroonNoDiskToSpare
        expr: >-
          metroon_disks_may_be_lost == 0 and on (job)
          (metroon_voters >= 3 or count by (job) (up unless on (job, instance) last_over_time(metroon_voter[7d]) == 0) >= 3)
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The loss of another disk of {{ $labels.job }} may cost content or the quorum'
          runbook: docs/operations/runbooks.md#content-is-missing-or-at-risk

      - alert: MetroonCopyingStalls
        expr: min_over_time(metroon_content_lacking_bytes[10m]) > 0 and metroon_alarms > 0 and delta(metroon_content_lacking_bytes[10m]) >= 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has {{ $value | humanize1024 }}B left to copy, and gets no further'
          runbook: docs/operations/runbooks.md#content-is-missing-or-at-risk

      - alert: MetroonContentLost
        expr: metroon_content_missing > 0 or metroon_content_damaged > 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.instance }} found {{ $value }} chunks of files that no node can supply'
          runbook: docs/operations/runbooks.md#content-is-missing-or-at-risk

      - alert: MetroonArchiveLags
        expr: count by (job) (metroon_archive_lag_seconds) unless on (job) metroon_archive_lag_seconds < 120
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The newest changes of {{ $labels.job }} are not archived'
          runbook: docs/operations/runbooks.md#the-archive-lags-or-a-drill-fails

      - alert: MetroonArchiveGap
        expr: metroon_archive_gaps > 0 and time() - metroon_archive_unbroken_since_seconds < 86400
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'The archive of {{ $labels.job }} lacks some revisions of the last day'
          runbook: docs/operations/runbooks.md#the-archive-lags-or-a-drill-fails

      - alert: MetroonDrillOverdue
        expr: time() - max by (job) (metroon_archive_drill_passed_seconds) > 2 * 86400
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: 'The last drill of {{ $labels.job }} failed, or none ran for two days'
          runbook: docs/operations/runbooks.md#the-archive-lags-or-a-drill-fails

      - alert: MetroonErrors
        expr: |
          sum by (job) (rate(metroon_http_requests_seconds_count{status=~"5..", route!="/health/ready"}[5m]))
            > 0.05 * sum by (job) (rate(metroon_http_requests_seconds_count[5m]))
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'More than 5 % of the requests to {{ $labels.job }} fail'
          runbook: docs/operations/runbooks.md#requests-fail-or-are-slow

      - alert: MetroonChangesSlow
        expr: metroon_commit_seconds{quantile="0.99"} > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'One change in a hundred takes more than {{ $value | humanizeDuration }} at {{ $labels.instance }}'
          runbook: docs/operations/runbooks.md#requests-fail-or-are-slow

      - alert: MetroonQuotaNearlyFull
        expr: max by (job) (metroon_quota_fullest_ratio) > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'A quota of {{ $labels.job }} is {{ $value | humanizePercentage }} full; metroon quota list shows which'
          runbook: docs/operations/runbooks.md#a-quota-is-nearly-full
