using System.Collections.Concurrent;
using System.Diagnostics;
using Actors.Entities;
using Actors.Faults.Robustness.Bank;
using Actors.Sagas;
using Microsoft.Extensions.Hosting;

namespace Actors.Faults.Failover;

/// <summary>How a call has ended.</summary>
/// <param name="Kind">What was called.</param>
/// <param name="Seconds">Its duration, less the time that it was meant to wait.</param>
/// <param name="Failure">Null if it succeeded with the right result.</param>
internal sealed record CallResult(string Kind, double Seconds, string? Failure);

/// <summary>Starts calls of every kind at a fixed rate, whether or not earlier ones have ended. It repeats none.</summary>
internal sealed class FailoverLoad(ActorsClient actors, IGrainFactory grains) : BackgroundService
{
    internal static readonly TimeSpan Wait = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(300);

    private readonly ConcurrentQueue<Task<CallResult>> _calls = [];
    private readonly ConcurrentQueue<(string Id, long Balance)> _accounts = new(NewAccounts());
    private readonly ConcurrentQueue<(string Id, long Balance)> _tills = new(NewAccounts());

    /// <summary>Returns the calls that have begun since the last time, when they have ended.</summary>
    internal Task<CallResult[]> TakeAsync()
    {
        List<Task<CallResult>> taken = [];
        while (_calls.TryDequeue(out var call)) taken.Add(call);
        return Task.WhenAll(taken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Period);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            Begin("entity", () => AddAsync(_accounts, id => actors.Entities.Get<Account>(id).ExecuteAsync(new Deposit(1))));
            Begin("grain", () => AddAsync(_tills, id => grains.GetGrain<ITillGrain>(id).AddAsync(Period)), meant: Period);
            Begin("list", () => actors.Entities.ListAsync(new ListEntities { Type = "account", Limit = 1 }));
            Begin("job", () => actors.Jobs.EnqueueAsync(new ChoreInput()));
            Begin("role", () => actors.Leaders.DescribeAsync("billing"));
            Begin("saga", AwaitSagaAsync, meant: Wait);
            Begin("lock", AwaitLockAsync, meant: Wait);
        }
    }

    private static string NewId() => Guid.NewGuid().ToString("N");

    private static IEnumerable<(string, long)> NewAccounts() => Enumerable.Range(0, 12).Select(_ => (NewId(), 0L));

    /// <summary>An account has one call at a time, so its balance shows a lost or a doubled effect.</summary>
    private static async Task AddAsync(ConcurrentQueue<(string Id, long Balance)> idle, Func<string, Task<long>> add)
    {
        var (id, balance) = idle.TryDequeue(out var account) ? account : (NewId(), 0);
        Assert.Equal(balance + 1, await add(id));
        idle.Enqueue((id, balance + 1));
    }

    private static async Task<CallResult> MeasureAsync(string kind, Func<Task> call, TimeSpan meant)
    {
        var started = Stopwatch.GetTimestamp();
        var running = call();
        await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var failure = running.IsCompletedSuccessfully ? null : running.Exception?.InnerException?.ToString() ?? "It was cancelled.";
        return new CallResult(kind, (Stopwatch.GetElapsedTime(started) - meant).TotalSeconds, failure);
    }

    private void Begin(string kind, Func<Task> call, TimeSpan meant = default) => _calls.Enqueue(MeasureAsync(kind, call, meant));

    private async Task AwaitSagaAsync()
    {
        var saga = await actors.Sagas.StartAsync<Pause>(NewId(), new PauseInput());
        Assert.Equal(SagaStatus.Completed, (await saga.ResultAsync()).Status);
    }

    private async Task AwaitLockAsync()
    {
        var name = NewId();
        var due = Task.Delay(Wait);
        var first = await actors.Locks.AcquireAsync(name);
        var waiting = actors.Locks.AcquireAsync(name, wait: TimeSpan.FromMinutes(1));
        await due;
        await first.DisposeAsync();
        await using var second = await waiting;
        Assert.True(second.FencingToken > first.FencingToken);
    }
}
