using System.Diagnostics;
using System.Globalization;
using System.Threading.Channels;
using Actors.Benchmarks.Databases;
using Actors.Benchmarks.Hot;
using Actors.Benchmarks.Load;
using Actors.Commands;
using Actors.Entities;
using Actors.Locks;
using Actors.Sagas;

namespace Actors.Benchmarks.Sagas;

/// <summary>Many sagas wait for one lock: the commits while they wait, and the time from one holder to the next.</summary>
internal static class QueueLine
{
    internal const string Lock = "kitchen";

    private const int HandOffsMax = 200;

    private static readonly TimeSpan Idle = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(10);

    /// <summary>The sagas whose first step under the lock has arrived, and when.</summary>
    internal static Channel<(string Saga, long At)> Entries { get; } = Channel.CreateUnbounded<(string, long)>();

    internal static async Task RunAsync(BenchOptions options, CancellationToken interrupted)
    {
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(interrupted);
        limited.CancelAfter(Deadline);
        var cancellationToken = limited.Token;
        await using var database = await PostgresBench.StartAsync(options.AdoNet, cancellationToken);
        await using var silo = await BenchSilo.StartAsync(
            database, options.AdoNet, cancellationToken, actors => actors.AddEntity<Turnstile>().AddSaga<TakesTurn>());
        await QueueAsync(silo, options.Waiters, cancellationToken);
        var commits = await CountCommitsAsync(silo, cancellationToken);
        var latencies = await HandOffAsync(silo, Math.Min(HandOffsMax, options.Waiters), cancellationToken);

        var (p50, p99) = (Side.Median(latencies), latencies.Order().ElementAt(latencies.Count * 99 / 100));
        Console.WriteLine($"\n| waiting | commits in {Idle.TotalSeconds} s | hand-offs | p50 | p99 | slowest |");
        Console.WriteLine("|---:|---:|---:|---:|---:|---:|");
        Console.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"| {options.Waiters:N0} | {commits} | {latencies.Count} | {p50:0.0} ms | {p99:0.0} ms | {latencies.Max():0.0} ms |"));
        Console.WriteLine("\nA hand-off begins with the signal that lets the holder release, and ends with the next saga's first step.");
    }

    /// <summary>Starts one saga that holds the lock, and the others, which wait.</summary>
    private static async Task QueueAsync(BenchSilo silo, int waiters, CancellationToken cancellationToken)
    {
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = 64, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, waiters + 1, parallel, StartAsync);
        while ((await silo.Client.Locks.DescribeAsync(Lock, new DescribeLock(), cancellationToken)).Waiting < waiters)
        {
            await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
        }

        async ValueTask StartAsync(int index, CancellationToken token)
            => await silo.Client.Sagas.StartAsync<TakesTurn>($"saga-{index}", new Enter($"saga-{index}"), null, token);
    }

    /// <summary>The sagas leave the memory first, as they do during a long wait.</summary>
    private static async Task<long> CountCommitsAsync(BenchSilo silo, CancellationToken cancellationToken)
    {
        await Task.Delay(Settling, cancellationToken);
        await silo.Grains.GetGrain<IManagementGrain>(0).ForceActivationCollection(TimeSpan.Zero, cancellationToken);
        await Task.Delay(Settling, cancellationToken);
        using var commits = new CommitMeter();
        await Task.Delay(Idle, cancellationToken);
        return commits.Commits;
    }

    private static async Task<List<double>> HandOffAsync(BenchSilo silo, int count, CancellationToken cancellationToken)
    {
        var latencies = new List<double>();
        var holder = await Entries.Reader.ReadAsync(cancellationToken);
        while (latencies.Count < count)
        {
            var sent = Stopwatch.GetTimestamp();
            await silo.Client.Sagas.Get<TakesTurn>(holder.Saga).SignalAsync("done", new Job(0), cancellationToken);
            holder = await Entries.Reader.ReadAsync(cancellationToken);
            if (holder.At < sent) throw new InvalidOperationException($"'{holder.Saga}' got the lock before it was released.");
            latencies.Add(Stopwatch.GetElapsedTime(sent, holder.At).TotalMilliseconds);

            // Otherwise the next hand-off would include the rest of this step.
            await Task.Delay(TimeSpan.FromMilliseconds(50), cancellationToken);
        }

        return latencies;
    }
}

[Saga("takes-turn")]
public sealed class TakesTurn : SagaDefinition<Enter>
{
    protected override void Build(SagaBuilder<Enter> saga) => saga.Hold("turn", _ => QueueLine.Lock, steps => steps
        .Pivot("enter", step => step.Do<Turnstile>(_ => "kitchen", x => x.Input))
        .WaitFor<Job>("done", TimeSpan.FromDays(30)));
}

[Entity("turnstile")]
public sealed class Turnstile : Entity<TallyState>, IHandle<Enter, Counted>
{
    public HandlerResult<Counted> Handle(Enter command)
    {
        QueueLine.Entries.Writer.TryWrite((command.Saga, Stopwatch.GetTimestamp()));
        return Update(State with { Number = State.Number + 1 }, new Counted(State.Number + 1));
    }
}

public sealed record Enter(string Saga) : ICommand<Turnstile, Counted>;
