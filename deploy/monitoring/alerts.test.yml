# Tests of alerts.yml: which alerts fire. Run them with: promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: a healthy cluster has no alerts
    interval: 1m
    input_series:
      - {series: 'up{job="metroon", instance="a"}', values: '1x30'}
      - {series: 'up{job="metroon", instance="b"}', values: '1x30'}
      - {series: 'up{job="metroon", instance="c"}', values: '1x30'}
      - {series: 'up{job="other", instance="d"}', values: '0x30'}
      - {series: 'metroon_leader{job="metroon", instance="a"}', values: '1x30'}
      - {series: 'metroon_leader{job="metroon", instance="b"}', values: '0x30'}
      - {series: 'metroon_applied_slot{job="metroon", instance="a"}', values: '1000+5000x30'}
      - {series: 'metroon_applied_slot{job="metroon", instance="b"}', values: '900+5000x30'}
      - {series: 'metroon_alarms{job="metroon", instance="a"}', values: '0x30'}
      - {series: 'metroon_disk_room{job="metroon", instance="a"}', values: '0x30'}
      - {series: 'metroon_log_sync_seconds_sum{job="metroon", instance="a"}', values: '0+3x30'}
      - {series: 'metroon_log_sync_seconds_count{job="metroon", instance="a"}', values: '0+600x30'}
      - {series: 'metroon_commit_seconds{job="metroon", instance="a", quantile="0.99"}', values: '0.02x30'}
      - {series: 'metroon_certificate_left_seconds{job="metroon", instance="a"}', values: '8000000-60x30'}
      - {series: 'metroon_content_at_risk{job="metroon", instance="a"}', values: '0x30'}
      - {series: 'metroon_http_requests_seconds_count{job="metroon", route="/v1/fs", status="200"}', values: '0+600x30'}
      - {series: 'metroon_http_requests_seconds_count{job="metroon", route="/v1/fs", status="503"}', values: '0+6x30'}
    promql_expr_test:
      - {eval_time: 30m, expr: 'ALERTS', exp_samples: []}

  - name: one node refills, and another is stuck
    interval: 1m
    input_series:
      - {series: 'up{job="metroon", instance="a"}', values: '1x30'}
      - {series: 'up{job="metroon", instance="b"}', values: '1x30'}
      - {series: 'up{job="metroon", instance="c"}', values: '1x30'}
      - {series: 'metroon_disks_may_be_lost{job="metroon", instance="a"}', values: '0x30'}
      - {series: 'metroon_alarms{job="metroon", instance="b"}', values: '1x30'}
      - {series: 'metroon_alarms{job="metroon", instance="c"}', values: '1x30'}
      - {series: 'metroon_content_lacking_bytes{job="metroon", instance="b"}', values: '9000-100x30'}
      - {series: 'metroon_content_lacking_bytes{job="metroon", instance="c"}', values: '9000x30'}
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing", alertname=~"MetroonNoDiskToSpare|MetroonCopyingStalls"})
        exp_samples:
          - {labels: '{alertname="MetroonCopyingStalls", instance="c"}', value: 1}
          - {labels: '{alertname="MetroonNoDiskToSpare", instance="a"}', value: 1}

  - name: one of three nodes is down
    interval: 1m
    input_series:
      - {series: 'up{job="metroon", instance="a"}', values: '1x10'}
      - {series: 'up{job="metroon", instance="b"}', values: '1x10'}
      - {series: 'up{job="metroon", instance="c"}', values: '1x4 0x5'}
      - {series: 'metroon_leader{job="metroon", instance="a"}', values: '1x10'}
    promql_expr_test:
      - {eval_time: 6m, expr: 'count by (alertname) (ALERTS{alertstate="firing"})', exp_samples: []}
      - eval_time: 10m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="MetroonNodeDown"}', value: 1}

  - name: pods stay pending, one after the other, and so have no target
    interval: 1m
    input_series:
      - {series: 'up{job="metroon", instance="a"}', values: '1x39 stale'}
      - {series: 'up{job="metroon", instance="b"}', values: '1x19 stale'}
      - {series: 'up{job="metroon", instance="c"}', values: '1 stale'}
      - {series: 'metroon_voter{job="metroon", instance="a"}', values: '1x39 stale'}
      - {series: 'metroon_voters{job="metroon", instance="a"}', values: '3x39 stale'}
      - {series: 'metroon_disks_may_be_lost{job="metroon", instance="a"}', values: '0x19 stale'}
    promql_expr_test:
      - eval_time: 19m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="MetroonNoDiskToSpare"}', value: 1}
          - {labels: '{alertname="MetroonNodeMissing"}', value: 1}
      - eval_time: 30m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="MetroonNodeMissing"}', value: 1}
          - {labels: '{alertname="MetroonQuorumLost"}', value: 1}
      - eval_time: 50m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="MetroonClusterMissing"}', value: 1}

  - name: a quarantined node refuses the scrape, and a certificate lives for a day
    interval: 1m
    input_series:
      - {series: 'up{job="metroon", instance="a"}', values: '1x10'}
      - {series: 'up{job="metroon", instance="b"}', values: '1x10'}
      - {series: 'up{job="metroon", instance="c"}', values: '0x10'}
      - {series: 'metroon_peers_quarantined{job="metroon", instance="a"}', values: '1x10'}
      - {series: 'metroon_alarms{job="metroon", instance="a"}', values: '0x10'}
      - {series: 'metroon_certificate_left_seconds{job="metroon", instance="a"}', values: '80000-60x10'}
    promql_expr_test:
      - eval_time: 10m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="MetroonNodeDown", instance="c"}', value: 1}
          - {labels: '{alertname="MetroonPeerQuarantined"}', value: 1}

  - name: learners count in no quorum, whether they answer or not
    interval: 1m
    input_series:
      - {series: 'up{job="metroon", instance="a"}', values: '1x30'}
      - {series: 'up{job="metroon", instance="b"}', values: '1 0x29'}
      - {series: 'up{job="metroon", instance="c"}', values: '1 0x29'}
      - {series: 'metroon_voter{job="metroon", instance="a"}', values: '1x30'}
      - {series: 'metroon_voter{job="metroon", instance="b"}', values: '0 stale'}
      - {series: 'metroon_voter{job="metroon", instance="c"}', values: '0 stale'}
      - {series: 'metroon_disks_may_be_lost{job="metroon", instance="a"}', values: '0x30'}
    promql_expr_test:
      - eval_time: 30m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="MetroonNodeDown"}', value: 2}

  - name: two of three nodes are down, and the third has no leader
    interval: 1m
    input_series:
      - {series: 'up{job="metroon", instance="a"}', values: '1x10'}
      - {series: 'up{job="metroon", instance="b"}', values: '0x10'}
      - {series: 'up{job="metroon", instance="c"}', values: '0x10'}
      - {series: 'metroon_leader{job="metroon", instance="a"}', values: '0x10'}
    promql_expr_test:
      - eval_time: 5m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="MetroonNoLeader"}', value: 1}
          - {labels: '{alertname="MetroonNodeDown"}', value: 2}
          - {labels: '{alertname="MetroonQuorumLost"}', value: 1}

  - name: everything else is wrong with a node
    interval: 1m
    input_series:
      - {series: 'metroon_alarms{job="metroon", instance="a"}', values: '2x500'}
      - {series: 'metroon_quarantined{job="metroon", instance="a"}', values: '1x500'}
      - {series: 'metroon_state_differences_total{job="metroon", instance="a"}', values: '0x480 1x20'}
      - {series: 'metroon_disk_room{job="metroon", instance="a"}', values: '1x500'}
      - {series: 'metroon_disk_free_bytes{job="metroon", instance="a"}', values: '1000000000-1000000x500'}
      - {series: 'metroon_log_sync_seconds_sum{job="metroon", instance="a"}', values: '0+60x500'}
      - {series: 'metroon_log_sync_seconds_count{job="metroon", instance="a"}', values: '0+200x500'}
      - {series: 'metroon_applied_slot{job="metroon", instance="a"}', values: '1000x500'}
      - {series: 'metroon_applied_slot{job="metroon", instance="b"}', values: '1000+1000x500'}
      - {series: 'metroon_applied_slot{job="metroon-2", instance="c"}', values: '5x500'}
      - {series: 'metroon_certificate_left_seconds{job="metroon", instance="a"}', values: '200000-60x500'}
      - {series: 'metroon_content_at_risk{job="metroon", instance="a"}', values: '1x500'}
      - {series: 'metroon_content_missing{job="metroon", instance="a"}', values: '3x500'}
      - {series: 'metroon_commit_seconds{job="metroon", instance="a", quantile="0.99"}', values: '2x500'}
      - {series: 'metroon_http_requests_seconds_count{job="metroon", route="/v1/fs", status="200"}', values: '0+600x500'}
      - {series: 'metroon_http_requests_seconds_count{job="metroon", route="/v1/fs", status="503"}', values: '0+60x500'}
    promql_expr_test:
      - eval_time: 490m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="MetroonAlarm"}', value: 1}
          - {labels: '{alertname="MetroonCertificateRunsOut"}', value: 1}
          - {labels: '{alertname="MetroonChangesSlow"}', value: 1}
          - {labels: '{alertname="MetroonContentAtRisk"}', value: 1}
          - {labels: '{alertname="MetroonContentLost"}', value: 1}
          - {labels: '{alertname="MetroonDiskFillsUp"}', value: 1}
          - {labels: '{alertname="MetroonDiskFull"}', value: 1}
          - {labels: '{alertname="MetroonDiskSlow"}', value: 1}
          - {labels: '{alertname="MetroonErrors"}', value: 1}
          - {labels: '{alertname="MetroonNodeLags"}', value: 1}
          - {labels: '{alertname="MetroonQuarantined"}', value: 1}
          - {labels: '{alertname="MetroonStatesDiffer"}', value: 1}

  - name: one archive is in trouble, and another only has an old gap
    interval: 1m
    input_series:
      - {series: 'metroon_archive_lag_seconds{job="metroon"}', values: '0+60x60'}
      - {series: 'metroon_archive_gaps{job="metroon"}', values: '1x60'}
      - {series: 'metroon_archive_unbroken_since_seconds{job="metroon"}', values: '0x60'}
      - {series: 'metroon_archive_drill_passed_seconds{job="metroon"}', values: '-200000x60'}
      - {series: 'metroon_archive_lag_seconds{job="metroon-2"}', values: '3x60'}
      - {series: 'metroon_archive_gaps{job="metroon-2"}', values: '1x60'}
      - {series: 'metroon_archive_unbroken_since_seconds{job="metroon-2"}', values: '-90000x60'}
      - {series: 'metroon_archive_drill_passed_seconds{job="metroon-2"}', values: '1x60'}
    promql_expr_test:
      - eval_time: 50m
        expr: count by (alertname, job) (ALERTS{alertstate="firing", alertname=~"Metroon(Archive|Drill).*"})
        exp_samples:
          - {labels: '{alertname="MetroonArchiveLags", job="metroon"}', value: 1}
          - {labels: '{alertname="MetroonArchiveGap", job="metroon"}', value: 1}
          - {labels: '{alertname="MetroonDrillOverdue", job="metroon"}', value: 1}

  - name: a quota fills up
    interval: 1m
    input_series:
      - {series: 'metroon_quota_fullest_ratio{job="metroon", instance="a"}', values: '0.5x10 0.95x20'}
    promql_expr_test:
      - {eval_time: 10m, expr: 'ALERTS', exp_samples: []}
      - eval_time: 30m
        expr: 'count by (alertname) (ALERTS{alertstate="firing"})'
        exp_samples: [{labels: '{alertname="MetroonQuotaNearlyFull"}', value: 1}]

  - name: a disk fails, and a learner falls behind
    interval: 1m
    input_series:
      - {series: 'metroon_disk_state{job="metroon", instance="a", path="/srv/metroon/1"}', values: 0 1 3x5}
      - {series: 'metroon_learner_lag_seconds{job="metroon", instance="a"}', values: 0 1 61+60x5}
    alert_rule_test:
      - {eval_time: 1m, alertname: MetroonDiskFailed}
      - eval_time: 2m
        alertname: MetroonDiskFailed
        exp_alerts:
          - exp_labels: {severity: critical, job: metroon, instance: a, path: /srv/metroon/1}
            exp_annotations:
              summary: The disk /srv/metroon/1 of a fails, hangs or is not mounted
              runbook: docs/operations/runbooks.md#a-disk-has-failed
      - {eval_time: 3m, alertname: MetroonLearnerLags}
      - eval_time: 4m
        alertname: MetroonLearnerLags
        exp_alerts:
          - exp_labels: {severity: warning, job: metroon, instance: a}
            exp_annotations:
              summary: A learner of metroon lacks the changes of more than a minute
              runbook: docs/operations/runbooks.md#a-learner-lags
