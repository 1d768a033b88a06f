using Actors.Leases;
using Actors.Records;
using Actors.Sagas.Definitions;
using Actors.Sagas.Targets;
using Actors.Security;
using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Sagas;

/// <summary>Carries out a saga's <see cref="SagaDuties"/>, beside its driver. Runs in the grain's turns.</summary>
internal sealed partial class DutyRunner(
    RecordKey key, RecordCell<SagaState> cell, SagaRegistry registry, IGrainFactory grains, ILogger logger)
{
    private Task _run = Task.CompletedTask;

    internal Task Running => _run;

    /// <summary>Returns when each duty was tried. Never throws: the row stays due while it has one.</summary>
    internal Task RunAsync()
    {
        if (_run.IsCompleted && SagaDuties.Any(cell.Image.State)) _run = RepeatAsync();
        return _run;
    }

    /// <summary>Whether the saga is a child whose parent can still ask for its end. Its row is the only receipt of that step.</summary>
    internal async Task<bool> IsNeededByParentAsync(CancellationToken cancellationToken)
        => cell.Image.State?.Parent is { } parent && await ParentOf(parent).FindWaitsAsync(cancellationToken) is not null;

    private async Task RepeatAsync()
    {
        new CalledBy($"{key.Kind}/{key.Key}").Enter();
        SagaTrace.Leave();
        try
        {
            var hasFailed = false;
            while (!hasFailed && SagaDuties.Any(cell.Image.State) && !cell.Now.IsPaused)
            {
                // The reply waits for the commit of this state.
                var owed = await cell.ExecuteAsync(static (image, _) => Decide.Keep<SagaState, SagaDuties>(SagaDuties.Of(image.State!)));
                var done = await CarryOutAsync(owed);
                await cell.ExecuteAsync((image, now) => SagaDutyMachine.Discharge(image, done, registry.PlanOf(image.State), now));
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

    /// <summary>After any reply, the child has ended or could not be started.</summary>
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
