using System.Collections.Immutable;
using Actors.Attempts;
using Actors.Jobs;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Schedules;

/// <summary>Finds out what has become of the jobs and sagas that a schedule has started. It reads their rows, and activates none.</summary>
internal sealed class RunOutcomes(StoreRecords store, ScheduleOrphans orphans)
{
    private const int ConcurrentMax = 50;

    /// <summary>One attempt fails now and then. But runs that overlap can retry for hours, and none of them has failed yet.</summary>
    private const int RetryingMax = 1;

    private enum Verdict
    {
        Unknown = 0,
        Unfinished = 1,
        Retrying = 2,
        Failed = 3,

        /// <summary>It has succeeded, an operator has ended it, or it was deleted.</summary>
        Settled = 4,
    }

    /// <summary>Reads the outcomes of all runs.</summary>
    internal async Task<ScheduleHealth> ReadAllAsync(ScheduleState schedule, CancellationToken cancellationToken)
        => Judge(schedule, await Task.WhenAll(Started(schedule).Select(run => ReadAsync(run, cancellationToken))));

    /// <summary>Describes the schedules of a list, each with its newest outcomes.</summary>
    internal async Task<List<ScheduleDescription>> DescribeAsync(IEnumerable<StoredRecord> rows, CancellationToken cancellationToken)
    {
        List<ScheduleDescription> schedules = [];
        await foreach (var chunk in rows.ToAsyncEnumerable().WithStates(store, ScheduleState.Type).Chunk(ConcurrentMax))
        {
            var healths = await Task.WhenAll(chunk.Select(schedule => JudgeAsync(schedule.State, cancellationToken)));
            foreach (var ((row, state), health) in chunk.Zip(healths))
            {
                schedules.Add(await orphans.DescribeAsync(row.Key.Key, state, cancellationToken) with { Health = health });
            }
        }

        return schedules;
    }

    /// <summary>Reads only as many outcomes as tell whether the schedule fails. That is one for most.</summary>
    private async Task<ScheduleHealth> JudgeAsync(ScheduleState schedule, CancellationToken cancellationToken)
    {
        List<Outcome> outcomes = [];
        foreach (var run in Started(schedule))
        {
            outcomes.Add(await ReadAsync(run, cancellationToken));
            if (outcomes[^1].Verdict == Verdict.Settled) break;
        }

        return Judge(schedule, outcomes);
    }

    private static IEnumerable<ScheduleRun> Started(ScheduleState schedule)
        => schedule.Runs.Where(run => run is { Status: ScheduleRunStatus.Done, Saga: not null });

    private static ScheduleHealth Judge(ScheduleState schedule, IReadOnlyList<Outcome> outcomes)
    {
        var latest = outcomes.TakeWhile(outcome => outcome.Verdict != Verdict.Settled).ToList();
        var failed = latest.Count(outcome => outcome.Verdict == Verdict.Failed);
        var retrying = latest.Count(outcome => outcome.Verdict == Verdict.Retrying);
        var fails = !schedule.IsPaused && (failed > 0 || retrying > RetryingMax);

        var known = outcomes.Where(outcome => outcome.Status is not null).DistinctBy(outcome => outcome.Run);
        var statuses = known.ToImmutableDictionary(outcome => outcome.Run, outcome => outcome.Status!);
        return new ScheduleHealth(statuses, FailedRuns: fails ? failed + retrying : 0, schedule.HasRunNotDone);
    }

    private static Verdict VerdictOf(SagaState saga) => saga switch
    {
        { Status: SagaStatus.Stuck } => Verdict.Failed,
        { Status: SagaStatus.Completed or SagaStatus.Terminated } => Verdict.Settled,
        { Status: SagaStatus.Compensating or SagaStatus.Compensated } => WasCancelled(saga) ? Verdict.Settled : Verdict.Failed,
        { Status: SagaStatus.Running, Attempts: > 0 } => Verdict.Retrying,
        _ => Verdict.Unfinished,
    };

    private static Verdict VerdictOf(JobStatus job) => job switch
    {
        JobStatus.Failed => Verdict.Failed,
        JobStatus.Succeeded or JobStatus.Cancelled => Verdict.Settled,
        JobStatus.Retrying => Verdict.Retrying,
        _ => Verdict.Unfinished,
    };

    private static bool WasCancelled(SagaState saga) => saga.Cause?.Code == SagaErrorCodes.Cancelled;

    private async Task<Outcome> ReadAsync(ScheduleRun run, CancellationToken cancellationToken)
    {
        var key = RecordKey.Create(SagaKeys.Kind(run.Saga!), run.Id);
        var snapshot = await store.ReadAnyAsync(key, cancellationToken);
        if (snapshot.Record is not { } row) return new Outcome(run.Id, Status: null, Verdict.Settled);
        return store.ReadOrSkip(row, stored => OutcomeOf(run, stored)) ?? new Outcome(run.Id, Status: null, Verdict.Unknown);
    }

    private static Outcome OutcomeOf(ScheduleRun run, StoredRecord row)
    {
        if (WorkRows.IsJob(row))
        {
            var status = JobState.Type.Read(row).Status;
            return new Outcome(run.Id, WireNames.Of(status), VerdictOf(status));
        }

        var saga = SagaState.Type.Read(row);
        var verdict = VerdictOf(saga);
        return new Outcome(run.Id, verdict == Verdict.Retrying ? "retrying" : WireNames.Of(saga.Status), verdict);
    }

    private sealed record Outcome(string Run, string? Status, Verdict Verdict);
}
