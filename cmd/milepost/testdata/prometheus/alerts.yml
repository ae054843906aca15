# What wakes whom, as `promtool test rules` has it.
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
  # A log of one node never had a reserve.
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
