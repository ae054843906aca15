# Prometheus alerts for the desk and the website. docs/guides/operator/desk-operations.md explains the metrics.
groups:
  - name: milepost-desk
    rules:
      - alert: MilepostDeskNotReady
        expr: milepost_desk_ready == 0 or up{job="milepost-desk"} == 0
        for: 2m
        annotations: {summary: "the desk is down or cannot write to its database"}
      - alert: MilepostDeskJobsFailed
        expr: milepost_desk_jobs{state="failed"} > 0
        annotations: {summary: "a desk job has failed; read the diagnostic log, then retry it on the Status page"}
      - alert: MilepostDeskTaskFailing
        expr: milepost_desk_task_failing > 0
        for: 15m
        annotations: {summary: "a periodic task of the desk keeps failing; see the Status page and the diagnostic log"}
      - alert: MilepostDeskBacklog
        expr: milepost_desk_oldest_job_age_seconds > 900
        annotations: {summary: "records or attachments have been queued for more than 15 minutes"}
      - alert: MilepostDeskRecordsRefused
        expr: milepost_desk_records{state="refused"} > 0
        for: 1d
        annotations: {summary: "the log refused a record; correct or discard it on the Today page"}
      - alert: MilepostDeskOutsideDown
        expr: milepost_desk_outside_up == 0
        for: 15m
        annotations: {summary: "the desk's outside service {{ $labels.service }} is failing; see the Status page"}
      - alert: MilepostDeskUndelivered
        expr: milepost_desk_mails{state="expired"} > 0 or milepost_desk_failed_webhooks > 0
        for: 1d
        annotations: {summary: "the desk has given up on mail or webhook messages; see the Today page"}
      - alert: MilepostWebNotReady
        expr: milepost_web_ready == 0 or up{job="milepost-web"} == 0
        for: 2m
        annotations: {summary: "the website is down or cannot reach a node, so buyers' links fail"}
