using Actors.Leases;
using Actors.Records;
using Actors.Sagas.Targets;
using Actors.Security;
using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Sagas;

/// <summary>Carries out a saga's <see cref="SagaDuties"/>, beside its driver, on the scheduler of the saga's grain.</summary>
internal sealed partial class DutyRunner(RecordKey key, SagaCommitter committer, IGrainFactory grains, ILogger logger)
{
    private Task _run = Task.CompletedTask;

    internal Task Running => _run;

    /// <summary>
    /// Tries each duty, and returns after that. It never throws, because a sweeper wakes the saga again while a duty is left.
    /// </summary>
    internal Task RunAsync()
    {
        if (_run.IsCompleted && SagaDuties.Any(committer.Saga)) _run = RepeatAsync();
        return _run;
    }

    /// <summary>Whether the saga is a child whose parent can still ask for its end. Its row is the only receipt of that step.</summary>
    internal async Task<bool> IsNeededByParentAsync(CancellationToken cancellationToken)
        => committer.Saga?.Parent is { } parent && await ParentOf(parent).FindWaitsAsync(cancellationToken) is not null;

    private async Task RepeatAsync()
    {
        new CalledBy($"{key.Kind}/{key.Key}").Enter();
        SagaTrace.Leave();
        try
        {
            var hasFailed = false;
            while (!hasFailed && SagaDuties.Any(committer.Saga) && !committer.Now.IsPaused)
            {
                // A duty is carried out only after the write that has caused it is durable.
                var owed = SagaDuties.Of((await committer.ReadDurableAsync()).State!);
                var done = await CarryOutAsync(owed);
                await committer.CommitAsync(context => SagaDutyMachine.Discharge(context, done));
                hasFailed = done.Count < owed.Count;
            }
        }
        catch (RecordFaultException exception)
        {
            LogInterrupted(exception, key);
        }
    }

    /// <summary>Returns the duties that are done. Children are stopped first, because they work under their parent's locks.</summary>
    private async Task<SagaDuties> CarryOutAsync(SagaDuties owed)
    {
        var terminated = await TryAllAsync(owed.Terminations, TerminateAsync);
        var areStopped = terminated.Count == owed.Terminations.Length;
        var withdrawing = TryAllAsync(areStopped ? owed.Withdrawals : [], WithdrawAsync);
        var isNotified = owed.Notice is { } parent && await TryAsync(() => ParentOf(parent).AskAgainAsync(CancellationToken.None));
        return new SagaDuties(isNotified ? owed.Notice : null, [.. await withdrawing], [.. terminated]);
    }

    /// <summary>Terminates a child. Any reply will do: it means that the child has ended, or that it cannot be started.</summary>
    private Task TerminateAsync(ChildLink child) => grains.GetRecordGrain<IRelatedSagaGrain>(child.Kind, child.Id)
        .AskChildAsync(new ChildRequest(child.Parent, SagaVerb.Terminate), CancellationToken.None);

    private Task WithdrawAsync(SagaHold hold)
        => grains.GetRecordGrain<IClaimedLockGrain>(GrainTypes.Lock, hold.Claim.Lock).WithdrawAsync(hold.Claim, CancellationToken.None);

    private IRelatedSagaGrain ParentOf(ParentLink parent)
        => grains.GetRecordGrain<IRelatedSagaGrain>(SagaKeys.Kind(parent.Saga.Definition), parent.Saga.Id);

    private async Task<List<T>> TryAllAsync<T>(IReadOnlyList<T> duties, Func<T, Task> carryOut)
    {
        var isDone = await Task.WhenAll(duties.Select(duty => TryAsync(() => carryOut(duty))));
        return [.. duties.Where((_, index) => isDone[index])];
    }

    private async Task<bool> TryAsync(Func<Task> duty)
    {
        try
        {
            await duty();
            return true;
        }
        catch (Exception exception)
        {
            LogFailed(exception, key);
            return false;
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "Saga '{Key}' could not release a lock, notify its parent or terminate a child. It tries again in a few seconds.")]
    private partial void LogFailed(Exception exception, RecordKey key);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "Saga '{Key}' could not store that it has released a lock or notified another saga. The next activation repeats that.")]
    private partial void LogInterrupted(Exception exception, RecordKey key);
}
