package status

import (
	"context"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/milepost-log/milepost/desk/internal/platform/notify"
	"github.com/milepost-log/milepost/desk/internal/platform/store"
)

var (
	jobsMetric = prometheus.NewDesc("milepost_desk_jobs",
		"Unfinished background jobs, by state: queued or failed.", []string{"state"}, nil)
	oldestJobMetric = prometheus.NewDesc("milepost_desk_oldest_job_age_seconds",
		"Age of the oldest unfinished job, or 0 if there is none.", nil, nil)
	recordsMetric = prometheus.NewDesc("milepost_desk_records",
		"Signed records that are not on the log, by state: pending or refused.", []string{"state"}, nil)
	taskMetric = prometheus.NewDesc("milepost_desk_task_failing",
		"1 if the latest run of a periodic task failed, otherwise 0.", []string{"task"}, nil)
	outsideMetric = prometheus.NewDesc("milepost_desk_outside_up",
		"1 unless the latest request to the outside service failed.", []string{"service"}, nil)
	mailMetric = prometheus.NewDesc("milepost_desk_mails",
		"Undelivered mail, by state: waiting, rejected or expired.", []string{"state"}, nil)
	webhookMetric = prometheus.NewDesc("milepost_desk_failed_webhooks",
		"Webhook messages that are no longer retried automatically.", nil, nil)
	logUpMetric = prometheus.NewDesc("milepost_desk_log_up",
		"1 if a node responded to the last request, otherwise 0.", nil, nil)
)

// Describe implements prometheus.Collector.
func (s *Service) Describe(out chan<- *prometheus.Desc) {
	for _, metric := range []*prometheus.Desc{
		jobsMetric, oldestJobMetric, recordsMetric, taskMetric, logUpMetric, outsideMetric, mailMetric, webhookMetric,
	} {
		out <- metric
	}
}

// Collect implements prometheus.Collector.
func (s *Service) Collect(out chan<- prometheus.Metric) {
	backlog, err := s.backlog(context.Background())
	if err != nil {
		out <- prometheus.NewInvalidMetric(jobsMetric, err)
		return
	}
	services, err := store.Read(context.Background(), s.cfg.DB, s.outside)
	if err != nil {
		out <- prometheus.NewInvalidMetric(outsideMetric, err)
		return
	}
	var oldest, logUp float64
	if !backlog.Jobs.Oldest.IsZero() {
		oldest = s.cfg.DB.Now().Sub(backlog.Jobs.Oldest).Seconds()
	}
	if !s.cfg.Log.Offline() {
		logUp = 1
	}
	gauge := func(metric *prometheus.Desc, value float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(metric, prometheus.GaugeValue, value, labels...)
	}
	gauge(jobsMetric, float64(backlog.Jobs.Queued), "queued")
	gauge(jobsMetric, float64(backlog.Jobs.Failed), "failed")
	gauge(oldestJobMetric, oldest)
	gauge(recordsMetric, float64(backlog.PendingRecords), "pending")
	gauge(recordsMetric, float64(backlog.RefusedRecords), "refused")
	gauge(logUpMetric, logUp)
	gauge(mailMetric, float64(services.Mail.Waiting), string(notify.Waiting))
	gauge(mailMetric, float64(services.Mail.Rejected), string(notify.Rejected))
	gauge(mailMetric, float64(services.Mail.Expired), string(notify.Expired))
	gauge(webhookMetric, float64(services.FailedWebhooks))
	for _, service := range services.Working {
		gauge(outsideMetric, 1, string(service))
	}
	for _, outage := range services.Outages {
		gauge(outsideMetric, 0, string(outage.Service))
	}
	failing := map[string]float64{}
	for _, failure := range s.cfg.Scheduler.Failures() {
		failing[failure.Task] = 1
	}
	for _, task := range s.cfg.Scheduler.Tasks {
		gauge(taskMetric, failing[task.Name], task.Name)
	}
}
