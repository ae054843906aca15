# Alerts for Prometheus. Page an operator for the first group; docs/reference/metrics.md explains each metric.
groups:
  - name: milepost-now
    rules:
      - alert: MilepostContradiction
        expr: increase(milepost_refused_heads_total[10m]) > 0 or max by (peer) (milepost_peer_silent{code="root_mismatch"}) > 0
        annotations: {summary: "conflicting trees: a node is dishonest or has lost data; preserve the evidence directory and read docs/design/threat-model.md"}
      - alert: MilepostNoQuorum
        expr: max(milepost_quorum_wait_seconds) > 30
        annotations: {summary: "records are not being acknowledged: run milepost cluster status"}
      - alert: MilepostNoLeader
        expr: max(milepost_leader_known) == 0
        for: 30s
        annotations: {summary: "the cluster has no leader: check that a majority of voters is running"}
      - alert: MilepostNoReserve
        expr: min(milepost_nodes_may_fail) == 0 and max(milepost_nodes_may_fail_at_best) > 0
        for: 2m
        annotations: {summary: "one more node failure will stop the log: start the nodes that are down"}
      - alert: MilepostDiskNearlyFull
        expr: milepost_disk_free_bytes < 1073741824 or predict_linear(milepost_disk_free_bytes[6h], 86400) < 0 or milepost_disk_short == 1
        for: 10m
        annotations: {summary: "free some disk space: a node rejects records below --min-free, and stops when the disk is full"}
      - alert: MilepostFork
        expr: milepost_monitor_fork == 1
        annotations: {summary: "the monitor has proved a fork: preserve its evidence directory and inform the governors"}
      - alert: MilepostUnverifiedCheckpoint
        expr: milepost_monitor_node_status{status="unverified"} == 1
        for: 10m
        annotations: {summary: "a signed checkpoint from {{ $labels.node }} cannot be compared with the log, and may hide a fork"}
  - name: milepost-today
    rules:
      - alert: MilepostMonitorRollback
        expr: max_over_time(milepost_monitor_node_status{status="rolled_back"}[10m]) == 1
        annotations: {summary: "{{ $labels.node }} served an older checkpoint than before: it was restored or is dishonest"}
      - alert: MilepostMonitorNode
        expr: milepost_monitor_node_status{status="ok"} == 0
        for: 10m
        annotations: {summary: "the monitor cannot confirm that {{ $labels.node }} is up to date: read its diagnostic log"}
      - alert: MilepostMonitorImpaired
        expr: >-
          up{job="milepost-monitor"} == 0 or time() - milepost_monitor_round_timestamp_seconds > 900
          or milepost_monitor_storage_failed == 1 or milepost_monitor_nodes_known == 0
        for: 5m
        annotations: {summary: "the monitor is down, cannot save its state or does not know every node: a fork may go unnoticed"}
      - alert: MilepostNodeDead
        expr: up{job="milepost"} == 0 or (up == 0 and on (job, instance) last_over_time(milepost_ready[7d]))
        for: 2m
        annotations: {summary: "the node at {{ $labels.instance }} does not respond to Prometheus: check its service and its machine"}
      - alert: MilepostNodeDown
        expr: max by (peer) (milepost_peer_up) == 0
        for: 5m
        annotations: {summary: "no node can reach {{ $labels.peer }}"}
      - alert: MilepostNodeNotReady
        expr: milepost_ready == 0
        for: 5m
        annotations: {summary: "a node is not ready: see GET /readyz?format=text"}
      - alert: MilepostBehind
        expr: milepost_lag_leaves > 1000 or max by (peer) (milepost_peer_lag_leaves) > 1000
        for: 5m
        annotations: {summary: "a node is not catching up"}
      - alert: MilepostClock
        expr: abs(quantile by (peer) (0.5, milepost_peer_clock_offset_seconds)) > 2
        for: 5m
        annotations: {summary: "the clock of {{ $labels.peer }} is wrong"}
      - alert: MilepostRefusedEntries
        expr: increase(milepost_refused_entries_total[10m]) > 0
        annotations: {summary: "a node is rejecting the leader's entries: check both clocks"}
      - alert: MilepostSlowCosigning
        expr: histogram_quantile(0.99, sum by (le) (rate(milepost_cosign_round_seconds_bucket[10m]))) > 2
        for: 10m
        annotations: {summary: "cosigning is slow: use milepost_cosignature_seconds to find the peer with a slow disk or connection"}
      - alert: MilepostSlowDisk
        expr: histogram_quantile(0.99, sum by (le, instance) (rate(milepost_store_seconds_bucket{file="raft.db"}[10m]))) > 0.2
        for: 10m
        annotations: {summary: "disk latency is high enough to disrupt elections: measure it with milepost doctor"}
      - alert: MilepostOutbox
        expr: milepost_outbox_oldest_seconds > 3600
        annotations: {summary: "workshop records are queued and exist only on this machine: run milepost outbox list"}
      - alert: MilepostKeys
        expr: milepost_node_key_registered == 0
        for: 10m
        annotations: {summary: "the node does not hold its registered key: run milepost doctor"}
      - alert: MilepostNoBackup
        expr: milepost_backup_failed == 1
        for: 1h
        annotations: {summary: "backups are failing: see the node's diagnostic log"}
      - alert: MilepostDamage
        expr: milepost_damage_found_total > 0
        annotations: {summary: "corruption found, so the disk or memory may be failing: see docs/guides/operator/operations.md"}
      - alert: MilepostDamageStays
        expr: milepost_damaged_entries > 0
        for: 1h
        annotations: {summary: "corrupt entries have not been repaired: check that the other nodes are running"}
      - alert: MilepostSilent
        expr: max by (peer, code) (milepost_peer_silent) == 1
        for: 5m
        annotations: {summary: "{{ $labels.peer }} is not cosigning: {{ $labels.code }}"}
      - alert: MilepostRefusedNode
        # A series appears with its first refusal, which increase() cannot detect.
        expr: >-
          increase(milepost_peer_refusals_total{code=~"root_mismatch|cosignature|cosigner_bad|ledger_rewrite"}[10m]) > 0
          or (milepost_peer_refusals_total{code=~"root_mismatch|cosignature|cosigner_bad|ledger_rewrite"} > 0
          unless milepost_peer_refusals_total offset 10m)
        annotations: {summary: "{{ $labels.peer }} is dishonest, is faulty or has lost data: check both nodes' diagnostic logs"}
      - alert: MilepostFlood
        expr: >-
          increase(milepost_peer_refusals_total{code="overloaded"}[10m]) > 300
          or (milepost_peer_refusals_total{code="overloaded"} > 300 unless milepost_peer_refusals_total offset 10m)
        annotations: {summary: "{{ $labels.peer }} is sending too many concurrent requests"}
      - alert: MilepostOldHead
        expr: time() - milepost_published_timestamp_seconds > 7200
        annotations: {summary: "the checkpoint is stale, although even an idle log is signed hourly: run milepost cluster status"}
      - alert: MilepostElections
        expr: delta(milepost_raft_term[1h]) > 5
        annotations: {summary: "the leader changes too often: check for a slow disk or an unreliable network"}
      - alert: MilepostOutsideDown
        expr: milepost_outside_up == 0
        for: 30m
        annotations: {summary: "the {{ $labels.kind }} {{ $labels.name }} is failing: see docs/guides/operator/witnesses.md"}
      - alert: MilepostWitnessConflict
        expr: increase(milepost_outside_failures_total{code="witness_conflict"}[1h]) > 0
        annotations: {summary: "the witness {{ $labels.name }} reports a checkpoint that is not in this node's log"}
      - alert: MilepostAnchorExpires
        expr: min by (name) (milepost_outside_anchor_expiry_timestamp_seconds) - time() < 60 * 86400
        annotations: {summary: "the certificate of the timestamp authority {{ $labels.name }} expires within 60 days"}
      - alert: MilepostMonitorWitness
        expr: milepost_monitor_witness_status{status=~"conflict|unverified|invalid"} == 1
        for: 15m
        annotations: {summary: "the witness {{ $labels.name }} serves a checkpoint that the monitor cannot find in the log"}
      - alert: MilepostOutboxRefused
        expr: milepost_outbox_refused > (milepost_outbox_refused offset 1h)
        annotations: {summary: "the log has rejected workshop records: run milepost outbox list"}
      - alert: MilepostStolenKeys
        expr: sum by (instance) (milepost_member_keys{state="compromised"}) > (sum by (instance) (milepost_member_keys{state="compromised"} offset 1h) or 0 * sum by (instance) (milepost_member_keys))
        annotations: {summary: "a member's key has been reported as compromised"}
  - name: milepost-this-week
    rules:
      - alert: MilepostVersions
        expr: count(count by (version) (milepost_build_info)) > 1
        for: 1d
        annotations: {summary: "the nodes run different versions"}
      - alert: MilepostNextKey
        expr: milepost_node_key_next == 1
        for: 7d
        annotations: {summary: "a new {{ $labels.use }} key awaits registration: complete the rotation"}
      - alert: MilepostScrub
        expr: milepost_scrub_last_pass_timestamp_seconds > 0 and time() - milepost_scrub_last_pass_timestamp_seconds > 3 * 86400
        annotations: {summary: "no scrub has completed in three days; raise this threshold if --scrub is longer"}
