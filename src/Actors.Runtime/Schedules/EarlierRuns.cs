using Actors.Attempts;
using Actors.Jobs;
using Actors.Records;
using Actors.Sagas;
using Actors.Storage;

namespace Actors.Schedules;

/// <summary>Asks the saga or the job of a run whether it has ended. A job that has failed has, or it would stop all later runs.</summary>
internal sealed class EarlierRuns(StoreRecords store, IGrainFactory grains, ActorsClient actors)
{
    /// <summary>Only an operator's retry of a failed job makes it untrue that a run has ended. One that does not exist has ended.</summary>
    internal async Task<LastSagaAnswer> AskAsync(ScheduledSaga run, CancellationToken cancellationToken)
    {
        if (await FindJobAsync(run, cancellationToken) is { } job)
        {
            if (job.Outcome is not null) return new LastSagaAnswer(Ended: run);
            return job is { Error: { } error, Attempts: > 0 } ? Fails(run, "job", InAttempt(job.Attempts), error.Code) : new();
        }

        var reply = await grains.GetRecordGrain<ISagaGrain>(SagaKeys.Kind(run.Definition), run.Id).DescribeAsync(cancellationToken);
        return reply switch
        {
            not SagaReply.Done or SagaReply.Done { Saga.IsFinal: true } => new LastSagaAnswer(Ended: run),
            SagaReply.Done { Saga: { Error: { } error, Status: SagaStatus.Stuck } } => Fails(run, "saga", "is stuck", error.Code),
            SagaReply.Done { Saga: { Error: { } error, Attempts: > 0 } saga } => Fails(run, "saga", InAttempt(saga.Attempts), error.Code),
            _ => new LastSagaAnswer(),
        };
    }

    internal async Task WaitForEndAsync(ScheduledSaga run, CancellationToken cancellationToken)
    {
        if (await FindJobAsync(run, cancellationToken) is null)
        {
            var sagas = actors.Sagas.Get(run.Definition, run.Id).ObserveAsync(cancellationToken);
            await sagas.FirstAsync(saga => saga.IsFinal, cancellationToken);
            return;
        }

        var jobs = actors.Jobs.Get(run.Definition, run.Id).ObserveAsync(cancellationToken);
        await jobs.FirstAsync(job => job.IsFinal || job.Status == JobStatus.Failed, cancellationToken);
    }

    private static string InAttempt(int attempt) => $"has failed in attempt {attempt}";

    /// <summary>It quotes no error's message, which may have personal data.</summary>
    private static LastSagaAnswer Fails(ScheduledSaga run, string noun, string trouble, string code)
    {
        var detail = $"The {noun} '{run.Definition}/{run.Id}' of an earlier run {trouble} with '{code}', and holds back all later "
            + $"runs. Fix the cause, cancel that {noun}, or allow the schedule to overlap.";
        return new LastSagaAnswer(Failing: new FailingSaga(run, detail));
    }

    private async Task<JobState?> FindJobAsync(ScheduledSaga run, CancellationToken cancellationToken)
    {
        var key = RecordKey.Create(JobRules.KindOf(run.Definition), run.Id);
        var snapshot = await store.AskAsync(one => one.ReadAsync(key, cancellationToken));
        return snapshot.Record is { } row && WorkRows.IsJob(row) ? JobState.Type.Read(row) : null;
    }
}

/// <summary>What is known of the last saga. Both are null if it was not asked, or merely runs.</summary>
internal sealed record LastSagaAnswer(ScheduledSaga? Ended = null, FailingSaga? Failing = null);
