using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json.Nodes;
using Actors.Testing;
using Actors.Tests.Model.Builds;
using Actors.Tests.Support;
using Actors.Tests.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Model;

/// <summary>Runs one history on a real host, beside the reference model.</summary>
internal sealed class World
{
    /// <summary>Subscriptions select these accounts, and not the mirror.</summary>
    internal const string CustomerPrefix = "customer-";

    internal const int CustomerCount = 2;

    private const int RepairsMax = 8;

    /// <summary>Longer than any delay between two attempts.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMinutes(11);

    private static int _worlds;

    private readonly Feature[] _features = [.. Feature.All.Select(type => (Feature)Activator.CreateInstance(type)!)];
    private readonly List<Violation> _violations = [];
    private readonly ConcurrentQueue<Exception> _breaches = [];
    private readonly ModelPostgres? _postgres;
    private int _names;

    private World(ModelPostgres? postgres)
    {
        var number = Interlocked.Increment(ref _worlds);
        _postgres = postgres;
        Customers = [.. Enumerable.Range(0, CustomerCount).Select(index => new ModelAccount($"{CustomerPrefix}{number}-{index}"))];
        Mirror = new ModelAccount($"mirror-{number}");
        Subscriber = $"subscriber-{number}";
        foreach (var feature in _features) feature.World = this;
    }

    internal ActorsTestHost Host { get; private set; } = null!;

    /// <summary>The build that the next node runs.</summary>
    internal Build Build { get; set; } = Build.First;

    internal ModelAccount[] Customers { get; }

    /// <summary>Gets a copy of each payment from the subscriber.</summary>
    internal ModelAccount Mirror { get; }

    /// <summary>The subscriber's name in <see cref="Bugs"/>.</summary>
    internal string Subscriber { get; }

    internal DateTimeOffset Now => Host.Services.GetRequiredService<TimeProvider>().GetUtcNow();

    /// <summary>When everything was last settled and checked.</summary>
    internal DateTimeOffset CheckedAt { get; private set; }

    /// <summary>Returns the promises that a history breaks.</summary>
    internal static async Task<List<Violation>> RunAsync(IEnumerable<Step> history, ModelPostgres? postgres)
    {
        var world = new World(postgres);
        world.Host = await ActorsTestHost.StartAsync(world.Configure, ConfigureSilo);
        await using (world.Host)
        {
            try
            {
                await world.PlayAsync(history);
            }
            catch (Exception exception)
            {
                world.Require(false, $"No step ends with a {exception.GetType().Name}", $"{exception}");
            }
        }

        foreach (var feature in world._features) feature.CleanUp();
        foreach (var breach in world._breaches) world.Require(false, "No invariant is broken", $"{breach}");
        return world._violations;
    }

    internal void Require(bool holds, string claim, string detail)
    {
        if (!holds) _violations.Add(new Violation(claim, detail));
    }

    /// <summary>Returns a name that is no part of any other in this history.</summary>
    internal string NewName(string kind) => $"{kind}-{++_names:000}";

    /// <summary>Callers are deployed later than silos, so some still run the first build.</summary>
    internal Build CallerOf(int choice) => choice % 3 == 0 ? Build.First : Build;

    internal async Task AdvanceAsync(TimeSpan time)
    {
        // What is due already belongs to the time before a long jump.
        if (time > RetryDelay)
        {
            await Host.AdvanceAsync(TimeSpan.Zero);
            if (_features.Any(feature => feature.MayBeRunning)) await SettleAsync();
        }

        await Host.AdvanceAsync(time, _postgres is null ? null : _postgres.AdvanceAsync);
    }

    /// <summary>Waits for the background work. The clock moves meanwhile, so that leases and polls cost no real time.</summary>
    internal async Task SettleAsync()
    {
        var waited = Stopwatch.StartNew();
        while (true)
        {
            try
            {
                await Host.SettleAsync(TimeSpan.FromMilliseconds(20));
                return;
            }
            catch (TimeoutException) when (waited.Elapsed < Eventually.DefaultTimeout)
            {
                await AdvanceAsync(TimeSpan.FromSeconds(1.5));
            }
        }
    }

    /// <summary>Fixes all bugs, lets everything end, and compares the product with the model.</summary>
    internal async Task CheckAsync()
    {
        FixBugs();
        for (var round = 0; round < RepairsMax && await RepairAsync(); round++) await AdvanceAsync(RetryDelay);
        foreach (var feature in _features) await feature.CheckAsync();
        foreach (var account in Customers.Append(Mirror)) _violations.AddRange(account.Compare(await TokensAsync(account)));
        CheckedAt = Now;
    }

    internal void FixBugs()
    {
        foreach (var name in Customers.Select(account => account.Id).Append(Mirror.Id).Append(Subscriber)) Bugs.Fix(name);
    }

    /// <summary>The tokens that the product has in an account, in the order of their commits.</summary>
    internal async Task<IReadOnlyList<string>> TokensAsync(ModelAccount account)
    {
        if (await Host.Client.Entities.DescribeAsync("account", account.Id) is not { } found) return [];
        var state = JsonNode.Parse(found.State)!;
        return [.. (state["tokens"] ?? state["entries"])!.AsArray().Select(token => $"{token}")];
    }

    private static void ConfigureSilo(ISiloBuilder silo)
    {
        silo.Configuration["Actors:Outbound:Allow:0"] = "127.0.0.1";
        silo.Configuration["Actors:Outbound:SigningKeys:0"] = Convert.ToBase64String(new byte[32]);
    }

    private void Configure(ActorsBuilder actors)
    {
        actors.Services.AddSingleton(this);
        actors.Services.AddSingleton<ILoggerProvider>(new BreachLog(_breaches.Enqueue));
        _postgres?.AddTo(actors);
        Build.AddTo(actors);
        foreach (var feature in _features) feature.AddTo(actors);
    }

    private async Task PlayAsync(IEnumerable<Step> history)
    {
        CheckedAt = Now;
        foreach (var feature in _features) await feature.StartAsync();
        using var traces = new TraceLog();
        foreach (var (method, account, choice) in history)
        {
            var feature = _features.Single(method.DeclaringType!.IsInstanceOfType);
            Task StepAsync() => (Task)method.Invoke(feature, [Customers[account], choice])!;

            // A trace must change no promise.
            await (choice % 2 == 0 ? traces.RunAsync(StepAsync) : StepAsync());
        }

        // Every timer is due by then.
        await AdvanceAsync(TimeSpan.FromDays(2));
        await CheckAsync();
    }

    private async Task<bool> RepairAsync()
    {
        await SettleAsync();
        var isUnderWay = false;
        foreach (var feature in _features) isUnderWay |= await feature.RepairAsync();
        if (isUnderWay) return true;

        // What has ended since the first wait can have left events, and their first delivery can fail.
        await SettleAsync();
        foreach (var feature in _features) isUnderWay |= await feature.RepairAsync();
        return isUnderWay;
    }
}
