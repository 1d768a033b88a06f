groups:
  - name: actors-cluster
    rules:
      - alert: ActorsSiloDown
        expr: up{job="actors-silo"} == 0
        # Longer than an orderly stop, in which the web server closes while jobs still run.
        for: 3m
        labels: {severity: page}
        annotations:
          summary: Silo {{ $labels.instance }} does not respond.
          description: The other silos have taken over its grains. Find out why it stopped, and restart it.
      - alert: ActorsClientDown
        expr: up{job="actors-client"} == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: Front end {{ $labels.instance }} does not respond.
          description: The load balancer sends no requests to it. Find out why it stopped, and restart it.
      # A pod that is deleted or cannot be scheduled is no target, so the two alerts above do not see it.
      - alert: ActorsNoSilo
        expr: absent(up{job="actors-silo"} == 1)
        for: 1m
        labels: {severity: page}
        annotations:
          summary: No silo responds.
          description: Nothing is served. Check that the silos are scheduled and can start, and that Prometheus finds them as the job actors-silo.
      # Front ends are optional, so this needs one that was seen in the last day.
      - alert: ActorsNoClient
        expr: absent(up{job="actors-client"} == 1) and on () count_over_time(up{job="actors-client"}[1d])
        for: 1m
        labels: {severity: page}
        annotations:
          summary: No front end responds.
          description: Check that the front ends are scheduled and can start. If you removed them on purpose, silence this alert for a day.
      - alert: ActorsTooFewSilos
        expr: max(actors_cluster_silos{status="active"}) < 3
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: Only {{ $value }} silos are active.
          description: Run at least three. Otherwise the loss of another silo can stop the service.
      - alert: ActorsMembershipDisagrees
        expr: max(actors_cluster_silos{status="active"}) != min(actors_cluster_silos{status="active"})
        for: 2m
        labels: {severity: page}
        annotations:
          summary: The silos see different members of the cluster.
          description: Check the membership table in Redis or PostgreSQL, and the network between the silos. State is safe, because every write is compare-and-set.
      - alert: ActorsHttpErrors
        expr: >-
          sum(rate(http_server_request_duration_seconds_count{job=~"actors-.*", http_response_status_code=~"5.."}[5m]))
          / sum(rate(http_server_request_duration_seconds_count{job=~"actors-.*"}[5m])) > 0.01
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the requests fail with 5xx."
          description: After 503 or 504 the outcome may be unknown. Callers should retry with the same Idempotency-Key. Check the dashboard of the store first.
      - alert: ActorsCallersRefused
        expr: sum by (reason) (rate(actors_requests_refused_total[5m])) > 1
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: "{{ $value | humanize }} requests per second are refused as '{{ $labels.reason }}'."
          description: A token has expired or lacks a right, or somebody tries to get in. The logs of the silos and front ends name the callers and their addresses.

  - name: actors-store
    rules:
      - alert: ActorsCommitsUnknown
        expr: sum by (instance) (increase(actors_store_writes_total{outcome="unknown"}[5m])) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: The outcome of commits of {{ $labels.instance }} is unknown.
          description: This is normal for a moment when the database fails over. If it continues, the database is down or cannot be reached.
      - alert: ActorsStoreRefuses
        expr: sum by (instance) (increase(actors_store_writes_total{outcome="failed"}[5m])) > 0
        labels: {severity: page}
        annotations:
          summary: Writes of {{ $labels.instance }} fail with a database error.
          description: The most common cause is a full disk. The log of the silo has the error.
      - alert: ActorsCommitsSlow
        expr: histogram_quantile(0.99, sum by (le, instance) (rate(actors_store_commit_duration_seconds_bucket[5m]))) > 0.5
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: 1 % of the commits of {{ $labels.instance }} take longer than {{ $value | humanizeDuration }}.
          description: Check the disk and the load of the database, and transactions that hold rows (panel "Held rows").
      - alert: ActorsQueueDeep
        expr: actors_store_queue_depth > 5000
        for: 2m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} writes wait for the database on {{ $labels.instance }}."
          description: The database is too slow for the load. Requests are refused with 503 before memory runs out.
      - alert: ActorsWritersFenced
        expr: sum(rate(actors_store_writes_total{outcome="conflict"}[10m])) > 1
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: "{{ $value | humanize }} writes per second are refused because of a conflict."
          description: Some grains are active on two silos. This is safe but slow. It ends when all silos see the same members again.
      - alert: ActorsBackupOld
        expr: min(actors_store_backup_age_seconds) and max(actors_problems{problem="backup-old"}) > 0
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: The last backup is {{ $value | humanizeDuration }} old.
          description: >-
            Check the job that runs 'actors store backup'. This alert never fires for a store that the command has not backed up yet.
            Remove it if you have changed to other tools, such as point-in-time recovery.
      - alert: ActorsStoreRecovered
        expr: max(max_over_time(actors_store_hold_seconds[15m])) > 0 unless max(actors_store_paused) > 0
        labels: {severity: page}
        annotations:
          summary: The store was recovered after a restore.
          description: >-
            All leases have ended, and none is granted until the hold is over. 'actors store show' has the time that is left. If nobody has
            restored the store, its database has failed over or was replaced, and the latest writes may be lost.
      - alert: ActorsStorePaused
        expr: max(actors_store_paused) > 0
        labels: {severity: page}
        annotations:
          summary: The store was restored and is paused.
          description: >-
            Timers, schedules, sagas, deliveries and leases wait, and nothing old is deleted. 'actors store resume --dry-run' lists what is
            due, and 'actors store resume' ends the pause.
      - alert: ActorsStoreUnwritable
        expr: max by (database) (actors_store_unwritable) > 0
        labels: {severity: page}
        annotations:
          summary: The database {{ $labels.database }} cannot be written.
          description: Its disk is full, or it is read-only. 'actors doctor' has the cause. The silos stay ready, and serve reads.
      - alert: ActorsStoreDiskLow
        expr: >-
          max(actors_problems{problem="store-disk-low"}) > 0
          or min(predict_linear(actors_store_disk_free_bytes[6h], 24 * 3600)) < 0
        for: 15m
        labels: {severity: warn}
        annotations:
          summary: The disk of a database is almost full, or will be full within a day.
          description: Free some space, or enlarge the disk. 'actors store show' has the free space and the sizes of each database.
      - alert: ActorsStoreGrowing
        expr: >-
          max by (database, table) (actors_store_size_bytes) > 10 * 1024 * 1024 * 1024
          and max by (database, table) (actors_store_size_bytes) > 1.5 * max by (database, table) (actors_store_size_bytes offset 1d)
        for: 1h
        labels: {severity: warn}
        annotations:
          summary: The {{ $labels.table }} of the database {{ $labels.database }} have grown by more than half in a day.
          description: >-
            Check the room on its disk. If the load has not grown, look for a subscription that keeps old events, for a long transaction,
            and at autovacuum.
      - alert: ActorsTransactionOld
        expr: max(actors_store_transaction_age_seconds) and max(actors_problems{problem="transaction-old"}) > 0
        labels: {severity: warn}
        annotations:
          summary: A transaction in a database has been open for {{ $value | humanizeDuration }}.
          description: >-
            PostgreSQL keeps every row version that it might see, so writes get slower and tables grow. Unless it is a backup, find it in
            pg_stat_activity or pg_prepared_xacts, and end it. 'actors doctor' names the database.
      - alert: ActorsStorePlanBlocked
        expr: max(actors_store_plan_obstacles) > 0
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: The plan to add or drain a database has an obstacle.
          description: >-
            'actors store show' names it, such as a full or unreachable database, or a slot that is too large for the pause. The plan
            continues when the cause is gone. 'actors store cancel' ends it, and keeps the slots that have moved.
      - alert: ActorsSweepsBehind
        expr: histogram_quantile(0.95, sum by (le) (rate(actors_sweep_lag_seconds_bucket[5m]))) > 30
        for: 5m
        labels: {severity: page}
        annotations:
          summary: Due records wait {{ $value | humanizeDuration }} for a sweep.
          description: Expiries, retries and takeovers of sagas are delayed by this time. Also check the clocks, because this compares the silos' with the database's.
      - alert: ActorsWakesFail
        expr: increase(actors_sweep_failures_total[15m]) > 100
        labels: {severity: warn}
        annotations:
          summary: Due records cannot be woken on {{ $labels.instance }}.
          description: Every sweep retries them. The log of the silo names them.

  - name: actors-pillars
    rules:
      - alert: ActorsSagasStuck
        expr: max by (definition) (actors_saga_unfinished{status="stuck", kind!="job"}) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} sagas of '{{ $labels.definition }}' are stuck."
          description: "GET /v1/sagas?definition={{ $labels.definition }}&status=stuck returns the reasons. Then send POST .../actions/retry, cancel or terminate."
      - alert: ActorsJobsFailed
        expr: max by (definition) (actors_saga_unfinished{status="stuck", kind="job"}) > 0
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} jobs '{{ $labels.definition }}' have failed."
          description: "'actors job list --name {{ $labels.definition }} --status failed' shows them. Fix the cause, then use 'actors job retry-all'."
      # After a pause or an operator's retry, old jobs get 15 minutes to begin.
      - alert: ActorsJobsBehind
        expr: max(actors_job_age_seconds) and max(actors_problems{problem="jobs-behind"}) > 0
        for: 15m
        labels: {severity: warn}
        annotations:
          summary: A job has been due for {{ $value | humanizeDuration }}, and has not begun.
          description: "'actors job classes' shows the backlog. Raise the limits of the class, or add silos that have it."
      - alert: ActorsSagasWait
        expr: max by (definition) (actors_saga_unfinished{status="waiting"}) > 0
        for: 15m
        labels: {severity: warn}
        annotations:
          summary: "{{ $value }} sagas or jobs of '{{ $labels.definition }}' wait for a build that can continue them."
          description: >-
            The version of the definition was removed too early, its steps were changed without a new version, or the type of an input, a
            result or a command has changed incompatibly. The error of each saga has the reason.
      - alert: ActorsSagasOverdue
        expr: sum by (definition) (increase(actors_saga_overdue_total[65m])) > 0
        labels: {severity: warn}
        annotations:
          summary: Sagas or jobs of '{{ $labels.definition }}' have made no progress for more than an hour.
          description: >-
            GET /v1/sagas?definition={{ $labels.definition }}&retrying returns the reasons. If a service returns 202 for "done", add it to
            the step's doneStatuses.
      - alert: ActorsSagasTakenOver
        expr: sum by (definition) (increase(actors_saga_takeovers_total[15m])) > 100
        labels: {severity: warn}
        annotations:
          summary: Sagas of '{{ $labels.definition }}' were taken over {{ $value | humanize }} times.
          description: Silos stop without handing over their sagas. Look for crashes.
      - alert: ActorsLocksExpire
        expr: sum(rate(actors_lock_ends_total{how="Expired"}[10m])) / sum(rate(actors_lock_ends_total[10m])) > 0.2
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the leases expire."
          description: Holders crash, freeze, or do not release their locks.
      - alert: ActorsLeadersExpire
        expr: sum(increase(actors_leader_expiries_total[15m])) > 20
        labels: {severity: warn}
        annotations:
          summary: "{{ $value | humanize }} terms expired because their leaders sent no heartbeats."
          description: Leaders crash or freeze, or their TTL is too short.
      - alert: ActorsFeedHeld
        expr: max(actors_feed_held_seconds) > 30
        for: 1m
        labels: {severity: warn}
        annotations:
          summary: Readers of events have received nothing new for {{ $value | humanizeDuration }}.
          description: >-
            A commit does not end, so later events are held back. In PostgreSQL, look for sessions of the application 'actors-commits' in pg_stat_activity. With
            wait_event 'SyncRep', a synchronous standby does not respond.
      - alert: ActorsTimersFail
        expr: sum by (actors_entity_type) (increase(actors_entity_timers_total{outcome="failed"}[15m])) > 0
        labels: {severity: warn}
        annotations:
          summary: Timers of {{ $labels.actors_entity_type }} fail, and are retried.
          description: Run 'actors doctor', which names the entities. Deploy a build that can execute their commands, or cancel the timers.
      - alert: ActorsScheduledRunsFail
        expr: sum by (outcome) (increase(actors_schedule_runs_total{outcome=~"failed|skipped"}[1h])) > 0
        labels: {severity: warn}
        annotations:
          summary: Runs of schedules have ended as {{ $labels.outcome }}.
          description: GET /v1/schedules shows their codes. Fix the cause, then run the schedule with 'actors schedule run'.
      - alert: ActorsDeadLetters
        expr: max by (subscription) (actors_subscription_failed{status="dead-letter"}) > 0
        labels: {severity: warn}
        annotations:
          summary: "{{ $value }} events of subscription {{ $labels.subscription }} could not be handled."
          description: >-
            Later events of the same keys wait. GET /v1/subscriptions/{{ $labels.subscription }} shows the errors. Fix the cause, then retry or skip the events.
      - alert: ActorsFeedCursorsExpire
        expr: sum(increase(actors_feed_expired_cursors_total[15m])) > 0
        labels: {severity: warn}
        annotations:
          summary: Readers of the feed have missed events that were deleted.
          description: They were disconnected for longer than Actors:Sweeping:EventRetention, and must read the current state again.

  # With these, all that makes 'actors doctor' fail has an alert. The server has the rules and limits of actors_problems.
  - name: actors-doctor
    rules:
      - alert: ActorsSiloNotActive
        expr: max by (status) (actors_cluster_silos{status!="active"}) > 0
        for: 10m
        labels: {severity: warn}
        annotations:
          summary: Silos have been {{ $labels.status }} for ten minutes.
          description: See 'actors cluster list', and the logs of these silos.
      - alert: ActorsStateUnknown
        expr: max(actors_problems{problem="unknown"}) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: The silos cannot determine the problems of the cluster.
          description: Other alerts may be missing. 'actors doctor' and the logs of the silos have the cause.
      - alert: ActorsDatabaseDown
        expr: max(actors_problems{problem="database-down"}) > 0
        for: 2m
        labels: {severity: page}
        annotations:
          summary: A database of the store is down.
          description: Run 'actors doctor', which says which one, and what is unavailable.
      - alert: ActorsStoreFault
        expr: max(actors_problems{problem="store-fault"}) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: The store reports a fault.
          description: Run 'actors doctor', which has the cause.
      - alert: ActorsSagasStranded
        expr: max(actors_problems{problem="stranded"}) > 0
        for: 15m
        labels: {severity: warn}
        annotations:
          summary: No silo has the code of some unfinished sagas or jobs.
          description: Run 'actors doctor', which names them. Deploy a build that has their version.
      - alert: ActorsBadRecord
        expr: max(actors_problems{problem="bad-record"}) > 0
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: A silo cannot read or write a stored record, and skips it.
          description: Run 'actors doctor', which names it, and says what to do.
      - alert: ActorsRoleVacant
        expr: max(actors_problems{problem="vacant-role"}) > 0
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: A role has no leader.
          description: Run 'actors doctor', which names it. Start a candidate for it.
      - alert: ActorsGroupVacant
        expr: max(actors_problems{problem="vacant-group"}) > 0
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: The partitions of a group have no owner.
          description: Run 'actors doctor', which names it. Start a member for it.
      - alert: ActorsSubscriptionNeedsOperator
        expr: max(actors_problems{problem="subscription"}) > 0
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: A subscription has stopped, is behind, has dead letters, or selects events that cannot happen.
          description: Run 'actors doctor', which names it, and says what to do.
      - alert: ActorsTimerFailing
        expr: max(actors_problems{problem="timer"}) > 0
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: An entity has a timer whose last attempt has failed.
          description: Run 'actors doctor', which names it. Fix the cause, or cancel the timer.
      - alert: ActorsScheduleFailing
        expr: max(actors_problems{problem="schedule-run"}) > 0
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: The last run of a schedule was not done.
          description: Run 'actors doctor', which names it. Fix the cause, then use 'actors schedule run'.
      - alert: ActorsScheduledWorkFails
        expr: max(actors_problems{problem="schedule-failing"}) > 0
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: The latest jobs or sagas of a schedule fail.
          description: Run 'actors doctor', which names it. 'actors schedule runs' has the outcomes.
      - alert: ActorsScheduleOrphaned
        expr: max(actors_problems{problem="schedule-orphaned"}) > 0
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: No running silo registers a schedule that AddSchedule has stored.
          description: Run 'actors doctor', which names it. Delete it with 'actors schedule delete', or start the silos that register it.
      - alert: ActorsScheduleTimesDoubtful
        expr: max(actors_problems{problem="schedule-times"}) > 0
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: A schedule may not run when it is meant to.
          description: Run 'actors doctor', which has its warning. Correct its expression or its time zone.
      - alert: ActorsOutboxNeedsOperator
        expr: max(actors_problems{problem="outbox"}) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: An outbox has failed messages, had some when its application last answered, or cannot read a tenant's database.
          description: Their jobs and sagas have not started. Run 'actors outbox list', then retry or drop each.

  # The processes of your application export these metrics, also while they cannot reach the cluster.
  - name: actors-outbox
    rules:
      - alert: ActorsOutboxFailed
        expr: max by (context) (actors_outbox_failed) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} messages in the outbox of {{ $labels.context }} have failed."
          description: Their jobs and sagas have not started. Run 'actors outbox list', then retry or drop each.
      - alert: ActorsOutboxBehind
        expr: max by (context) (actors_outbox_age_seconds) > 5 * 60
        for: 5m
        labels: {severity: warn}
        annotations:
          summary: A message has waited in the outbox of {{ $labels.context }} for {{ $value | humanizeDuration }}.
          description: Check that the application reaches the cluster. Its log has the cause.
      - alert: ActorsOutboxUnreachable
        expr: max by (context) (actors_outbox_unreachable) > 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: "{{ $value }} databases of the outbox of {{ $labels.context }} cannot be read."
          description: Their messages are not delivered. The log of the application names them.
