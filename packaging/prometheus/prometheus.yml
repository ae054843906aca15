# Scrapes a local node started with --metrics 127.0.0.1:7491.
# Remote scraping requires a member's TLS key; see docs/guides/operator/watching.md.
rule_files: [rules.yml]
scrape_configs:
  - job_name: milepost
    static_configs:
      - targets: ["127.0.0.1:7491"]
