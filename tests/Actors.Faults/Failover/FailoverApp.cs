using System.Diagnostics;
using Actors.Entities;
using Actors.Faults.Robustness.Bank;
using Actors.Jobs;
using Actors.Leaders;
using Actors.Sagas;
using Microsoft.Extensions.Configuration;

namespace Actors.Faults.Failover;

/// <summary>A grain of the application's own.</summary>
[Alias("Actors.Faults.Failover.ITillGrain")]
public interface ITillGrain : IGrainWithStringKey
{
    /// <summary>Adds one to the till's account after a while, and returns the balance.</summary>
    [Alias("Add"), Repeatable]
    Task<long> AddAsync(TimeSpan after);
}

/// <inheritdoc/>
public sealed class TillGrain(ActorsClient actors) : Grain, ITillGrain
{
    public async Task<long> AddAsync(TimeSpan after)
    {
        await Task.Delay(after);
        var options = new ExecuteOptions { RequestId = RepeatableCall.RequestId };
        return await actors.Entities.Get<Account>(this.GetPrimaryKeyString()).ExecuteAsync(new Deposit(1), options);
    }
}

/// <summary>The input of <see cref="Pause"/>.</summary>
public sealed record PauseInput;

/// <summary>Lets its caller wait.</summary>
[Saga("pause")]
public sealed class Pause : SagaDefinition<PauseInput>
{
    protected override void Build(SagaBuilder<PauseInput> saga) => saga.Delay("pause", FailoverLoad.Wait);
}

/// <summary>The input of <see cref="Chore"/>.</summary>
public sealed record ChoreInput;

/// <summary>A job that is only enqueued.</summary>
public sealed class Chore : IJob<ChoreInput>
{
    public Task RunAsync(ChoreInput input, JobContext job, CancellationToken cancellationToken) => Task.CompletedTask;
}

/// <summary>Writes its process and the machine's monotonic time into a file when it begins to lead.</summary>
internal sealed class Billing(IConfiguration settings) : ILeaderService
{
    internal const string JournalSetting = "Failover:Journal";

    public async Task RunAsync(LeaderContext context, CancellationToken stopping)
    {
        await File.AppendAllLinesAsync(settings[JournalSetting]!, [$"{Environment.ProcessId} {Stopwatch.GetTimestamp()}"], stopping);
        await Task.Delay(Timeout.Infinite, stopping);
    }
}
