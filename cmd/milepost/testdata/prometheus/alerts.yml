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
