# Tests of the alert rules, for `promtool test rules`.
rule_files: [../../../../packaging/prometheus/rules.yml]
evaluation_interval: 1m
tests:
  # One of three nodes is down: the next one that fails stops the cluster.
  - interval: 1m
    input_series:
      - {series: 'milepost_nodes_may_fail{instance="lyon"}', values: "1 1 0x10"}
      - {series: 'milepost_nodes_may_fail_at_best{instance="lyon"}', values: "1x12"}
    alert_rule_test:
      - {eval_time: 1m, alertname: MilepostNoReserve}
      - eval_time: 6m
        alertname: MilepostNoReserve
        exp_alerts: [{exp_annotations: {summary: "one more node failure will stop the log: start the nodes that are down"}}]
  # A log of one node never has a spare node.
  - interval: 1m
    input_series:
      - {series: 'milepost_nodes_may_fail{instance="lyon"}', values: "0x12"}
      - {series: 'milepost_nodes_may_fail_at_best{instance="lyon"}', values: "0x12"}
    alert_rule_test:
      - {eval_time: 6m, alertname: MilepostNoReserve}
  # A node dies, and no other node reports it. Its job may have any name; other programs' targets are ignored.
  - interval: 1m
    input_series:
      - {series: 'up{job="milepost",instance="lyon"}', values: "1 1 0x20 1x5"}
      - {series: 'up{job="nodes",instance="turin"}', values: "1 1 0x20 1x5"}
      - {series: 'milepost_ready{job="nodes",instance="turin"}', values: "1 1 stale"}
      - {series: 'up{job="printers",instance="office"}', values: "0x30"}
    alert_rule_test:
      - {eval_time: 3m, alertname: MilepostNodeDead}
      - eval_time: 20m
        alertname: MilepostNodeDead
        exp_alerts:
          - exp_labels: {job: milepost, instance: lyon}
            exp_annotations: {summary: "the node at lyon does not respond to Prometheus: check its service and its machine"}
          - exp_labels: {job: nodes, instance: turin}
            exp_annotations: {summary: "the node at turin does not respond to Prometheus: check its service and its machine"}
      - {eval_time: 25m, alertname: MilepostNodeDead}
  # The first refusal creates the series. The alert clears after ten minutes and fires again for the second refusal.
  - interval: 1m
    input_series:
      - {series: 'milepost_peer_refusals_total{peer="turin",code="cosignature"}', values: "_x15 1x20 2x5"}
      - {series: 'milepost_peer_refusals_total{peer="leeds",code="overloaded"}', values: "_x15 400x25"}
    alert_rule_test:
      - {eval_time: 14m, alertname: MilepostRefusedNode}
      - eval_time: 15m
        alertname: MilepostRefusedNode
        exp_alerts: &refused
          - exp_labels: {peer: turin, code: cosignature}
            exp_annotations: {summary: "turin is dishonest, is faulty or has lost data: check both nodes' diagnostic logs"}
      - {eval_time: 30m, alertname: MilepostRefusedNode}
      - {eval_time: 37m, alertname: MilepostRefusedNode, exp_alerts: *refused}
      - eval_time: 15m
        alertname: MilepostFlood
        exp_alerts:
          - exp_labels: {peer: leeds, code: overloaded}
            exp_annotations: {summary: "leeds is sending too many concurrent requests"}
  # The monitor sees a brief rollback, then a fork, and then stops.
  - interval: 1m
    input_series:
      - {series: 'milepost_monitor_fork', values: "0x9 1x10"}
      - {series: 'milepost_monitor_node_status{node="lyon",status="rolled_back"}', values: "0 0 1 0x20"}
      - {series: 'milepost_monitor_node_status{node="lyon",status="ok"}', values: "1 1 0 1x20"}
      - {series: 'milepost_monitor_node_status{node="turin",status="unverified"}', values: "1x20"}
      - {series: 'milepost_monitor_node_status{node="turin",status="ok"}', values: "0x20"}
      - {series: 'up{job="milepost-monitor"}', values: "1x20 0x10"}
    alert_rule_test:
      - {eval_time: 9m, alertname: MilepostFork}
      - eval_time: 10m
        alertname: MilepostFork
        exp_alerts:
          - exp_annotations: {summary: "the monitor has proved a fork: preserve its evidence directory and inform the governors"}
      - eval_time: 5m
        alertname: MilepostMonitorRollback
        exp_alerts:
          - exp_labels: {node: lyon, status: rolled_back}
            exp_annotations: {summary: "lyon served an older checkpoint than before: it was restored or is dishonest"}
      - {eval_time: 5m, alertname: MilepostUnverifiedCheckpoint}
      - eval_time: 12m
        alertname: MilepostUnverifiedCheckpoint
        exp_alerts:
          - exp_labels: {node: turin, status: unverified}
            exp_annotations: {summary: "a signed checkpoint from turin cannot be compared with the log, and may hide a fork"}
      - eval_time: 12m
        alertname: MilepostMonitorNode
        exp_alerts:
          - exp_labels: {node: turin, status: ok}
            exp_annotations: {summary: "the monitor cannot confirm that turin is up to date: read its diagnostic log"}
      - {eval_time: 20m, alertname: MilepostMonitorImpaired}
      - eval_time: 28m
        alertname: MilepostMonitorImpaired
        exp_alerts:
          - exp_labels: {job: milepost-monitor}
            exp_annotations: {summary: "the monitor is down, cannot save its state or does not know every node: a fork may go unnoticed"}
  # One witness is down for 40 minutes. Another reports a conflict every minute, and a third only once.
  - interval: 1m
    input_series:
      - {series: 'milepost_outside_up{kind="witness",name="down.example"}', values: "0x39 1x5"}
      - {series: 'milepost_outside_failures_total{name="down.example",code="unreachable"}', values: "1+1x39"}
      - {series: 'milepost_outside_failures_total{name="forked.example",code="witness_conflict"}', values: "1+1x39"}
      - {series: 'milepost_outside_failures_total{name="raced.example",code="witness_conflict"}', values: "1x39"}
    alert_rule_test:
      - {eval_time: 29m, alertname: MilepostOutsideDown}
      - eval_time: 30m
        alertname: MilepostOutsideDown
        exp_alerts:
          - exp_labels: {kind: witness, name: down.example}
            exp_annotations: {summary: "the witness down.example is failing: see docs/guides/operator/witnesses.md"}
      - {eval_time: 40m, alertname: MilepostOutsideDown}
      - eval_time: 5m
        alertname: MilepostWitnessConflict
        exp_alerts:
          - exp_labels: {name: forked.example, code: witness_conflict}
            exp_annotations: {summary: "the witness forked.example reports a checkpoint that is not in this node's log"}
