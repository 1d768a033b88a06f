# promtool test rules deploy/prometheus/rules.test.yaml
rule_files: [rules.yaml]
evaluation_interval: 1m

tests:
  # A pod that is deleted or cannot be scheduled is no target, so its series ends.
  - name: all pods are deleted, and one of each returns
    interval: 1m
    input_series:
      - {series: 'up{job="actors-silo", instance="a"}', values: 1+0x9 stale}
      - {series: 'up{job="actors-silo", instance="b"}', values: 1+0x19 stale _x79 1+0x9}
      - {series: 'up{job="actors-client", instance="c"}', values: 1+0x19 stale _x79 1+0x9}
      - {series: 'up{job="orders", instance="d"}', values: 1+0x110}
    alert_rule_test:
      - {eval_time: 19m, alertname: ActorsNoSilo}
      - {eval_time: 19m, alertname: ActorsNoClient}
      - eval_time: 21m
        alertname: ActorsNoSilo
        exp_alerts: &no-silo
          - exp_labels: {severity: page}
            exp_annotations:
              summary: No silo responds.
              description: Nothing is served. Check that the silos are scheduled and can start, and that Prometheus finds them as the job actors-silo.
      - {eval_time: 90m, alertname: ActorsNoSilo, exp_alerts: *no-silo}
      - eval_time: 90m
        alertname: ActorsNoClient
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: No front end responds.
              description: Check that the front ends are scheduled and can start. If you removed them on purpose, silence this alert for a day.
      - {eval_time: 101m, alertname: ActorsNoSilo}
      - {eval_time: 101m, alertname: ActorsNoClient}

  # The web server closes early in a stop, while jobs can run for another 100 s.
  - name: one silo stops in an orderly way, and another stays down
    interval: 1m
    input_series:
      - {series: 'up{job="actors-silo", instance="a"}', values: 1+0x4 0+0x2 1+0x9}
      - {series: 'up{job="actors-silo", instance="b"}', values: 1+0x9 0+0x9}
    alert_rule_test:
      - {eval_time: 6m, alertname: ActorsSiloDown}
      - {eval_time: 7m, alertname: ActorsSiloDown}
      - eval_time: 13m
        alertname: ActorsSiloDown
        exp_alerts:
          - exp_labels: {severity: page, job: actors-silo, instance: b}
            exp_annotations:
              summary: Silo b does not respond.
              description: The other silos have taken over its grains. Find out why it stopped, and restart it.

  - name: the only silo is down, in a cluster without front ends
    interval: 1m
    input_series:
      - {series: 'up{job="actors-silo", instance="a"}', values: 1+0x4 0+0x9}
    alert_rule_test:
      - {eval_time: 10m, alertname: ActorsNoSilo, exp_alerts: *no-silo}
      - {eval_time: 10m, alertname: ActorsNoClient}

  - name: a message fails in two instances of an application, and is dropped
    interval: 1m
    input_series:
      - {series: 'actors_outbox_failed{context="AppDb", instance="a"}', values: 0 2+0x9 0+0x4}
      - {series: 'actors_outbox_failed{context="AppDb", instance="b"}', values: 0 2+0x9 0+0x4}
      - {series: 'actors_problems{problem="outbox", instance="s"}', values: 0 1+0x9 0+0x4}
      - {series: 'actors_problems{problem="vacant-role", instance="s"}', values: 0+0x15}
    alert_rule_test:
      - {eval_time: 3m, alertname: ActorsOutboxFailed}
      - eval_time: 8m
        alertname: ActorsOutboxFailed
        exp_alerts:
          - exp_labels: {severity: page, context: AppDb}
            exp_annotations:
              summary: 2 messages in the outbox of AppDb have failed.
              description: &retry Their jobs and sagas have not started. Run 'actors outbox list', then retry or drop each.
      - eval_time: 8m
        alertname: ActorsOutboxNeedsOperator
        exp_alerts:
          - exp_labels: {severity: page}
            exp_annotations:
              summary: An outbox has failed messages, had some when its application last answered, or cannot read a tenant's database.
              description: *retry
      - {eval_time: 8m, alertname: ActorsRoleVacant}
      - {eval_time: 12m, alertname: ActorsOutboxFailed}

  - name: one class of jobs falls behind and is paused, and another is old only for a moment
    interval: 1m
    input_series:
      - {series: 'actors_job_age_seconds{definition="letter", instance="a"}', values: 3600+60x20 0+0x5}
      - {series: 'actors_job_age_seconds{definition="letter", instance="b"}', values: 3590+60x20 0+0x5}
      - {series: 'actors_job_age_seconds{definition="import", instance="a"}', values: 0+0x25 90000+60x5 0+0x5}
      - {series: 'actors_problems{problem="jobs-behind", instance="a"}', values: 0 1+0x19 0+0x4 1+0x5 0+0x5}
    alert_rule_test:
      - {eval_time: 10m, alertname: ActorsJobsBehind}
      - eval_time: 20m
        alertname: ActorsJobsBehind
        exp_alerts:
          - exp_labels: {severity: warn}
            exp_annotations:
              summary: A job has been due for 1h 20m 0s, and has not begun.
              description: "'actors job classes' shows the backlog. Raise the limits of the class, or add silos that have it."
      - {eval_time: 22m, alertname: ActorsJobsBehind}
      - {eval_time: 31m, alertname: ActorsJobsBehind}
