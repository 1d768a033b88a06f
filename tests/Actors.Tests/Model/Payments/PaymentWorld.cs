using System.Collections.Concurrent;
using System.Diagnostics;
using Actors.Sagas;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.Tests.Model.Payments;

/// <summary>A host on SQLite and a payment provider, which share a clock. It lets the sagas come to rest between two steps.</summary>
internal sealed class PaymentWorld : IAsyncDisposable
{
    /// <summary>A saga that wakes sooner is not at rest. It is the lease, so each such move of the clock also takes sagas over.</summary>
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(5);

    private ActorsTestHost _host = null!;
    private Action? _whileDown;

    private PaymentWorld(TestPaymentProvider provider)
    {
        Provider = provider;
        Build = new PaymentBuild(provider.Url);
    }

    internal TestPaymentProvider Provider { get; }

    internal PaymentStore Store { get; } = new();

    internal CallTap Tap { get; } = new();

    /// <summary>The build that the next node runs.</summary>
    internal PaymentBuild Build { get; set; }

    /// <summary>The sagas that the store has.</summary>
    internal List<Payment> Payments { get; } = [];

    internal ConcurrentQueue<Exception> Breaches { get; } = [];

    internal ActorsClient Client => _host.Client;

    internal DateTimeOffset Now => Clock.GetUtcNow();

    private TestClock Clock => (TestClock)_host.Services.GetRequiredService<TimeProvider>();

    internal static async Task<PaymentWorld> StartAsync()
    {
        var world = new PaymentWorld(await TestPaymentProvider.StartAsync());
        world._host = await ActorsTestHost.StartAsync(world.Configure, world.ConfigureSilo);
        return world;
    }

    public async ValueTask DisposeAsync()
    {
        await _host.DisposeAsync();
        await Provider.DisposeAsync();
        Store.Dispose();
    }

    internal SagaHandle HandleOf(Payment payment) => Client.Sagas.Get(payment.Definition, payment.Id);

    internal async Task<Dictionary<string, SagaDescription>> ListAsync()
        => (await Client.Sagas.ListAsync(new ListSagas { Limit = 1000 })).Items.ToDictionary(saga => saga.Id);

    /// <summary>Whether a saga works, or will within a time.</summary>
    internal bool IsAwake(SagaDescription saga, TimeSpan within)
        => saga.Status is SagaStatus.Running or SagaStatus.Compensating && !(saga.NextAttemptAt > Now + within);

    /// <summary>Waits until each saga has ended, is stuck, sleeps, or waits for a slow request: its own, or the one before it.</summary>
    internal Task<Dictionary<string, SagaDescription>> RestAsync() => RestAsync(Tick);

    /// <summary>Lets slow requests time out. They stay in progress.</summary>
    internal Task TimeOutAsync() => _host.AdvanceAsync(PaymentBuild.Timeout + Tick);

    /// <summary>Moves the clock from one due time to the next.</summary>
    internal async Task PassAsync(TimeSpan time)
    {
        var end = Now + time;
        while (true)
        {
            var sagas = await DrainAsync();
            var next = sagas.Values.Where(saga => IsAwake(saga, within: end - Now)).Min(saga => saga.NextAttemptAt) ?? end;
            if (Now >= end) return;

            // Sagas that were started together wake together.
            await _host.AdvanceAsync(TimeSpan.FromTicks(Math.Max((next - Now).Ticks, 0)) + TimeSpan.FromMinutes(1));
        }
    }

    internal Task RestartAsync() => _host.RestartAsync();

    /// <summary>Kills the node, and starts the next one after a time. Returns the ids of the sagas that were awake.</summary>
    internal async Task<HashSet<string>> CrashAsync(TimeSpan downtime)
    {
        Tap.Cut();
        await Eventually.HoldsAsync(() => !IsAnyCallOnItsWay());
        var awake = await AwakeAsync();
        var clock = Clock;
        _whileDown = () =>
        {
            // No request takes longer than its key lasts.
            if (downtime > TimeSpan.Zero) Provider.Release();
            clock.Advance(downtime);
        };
        await _host.RestartAsync(crash: true);
        return awake;
    }

    internal Task ResumeAsync() => new StorePause(_host.Services.GetRequiredService<RecordStore>()).ResumeAsync(Cancel);

    /// <summary>The ids of the sagas that may be about to send. The margin is more than the machine's own time adds.</summary>
    internal async Task<HashSet<string>> AwakeAsync()
        => [.. (await ListAsync()).Values.Where(saga => IsAwake(saga, within: TimeSpan.FromMinutes(5))).Select(saga => saga.Id)];

    /// <summary>Ends all requests. One that a jump of the clock overtakes would arrive days after its saga has checked its key.</summary>
    private async Task<Dictionary<string, SagaDescription>> DrainAsync()
    {
        while (true)
        {
            var sagas = await RestAsync(horizon: 6 * Tick);
            if (Provider.Release() == 0) return sagas;
        }
    }

    private async Task<Dictionary<string, SagaDescription>> RestAsync(TimeSpan horizon)
    {
        var waited = Stopwatch.StartNew();
        for (var polls = 1; ; polls++)
        {
            var sagas = await ListAsync();
            var isCalling = IsAnyCallOnItsWay();
            var busy = sagas.Values.Where(saga => IsAwake(saga, horizon) && !WaitsForProvider(saga)).ToList();
            if (!isCalling && busy.Count == 0) return sagas;
            if (waited.Elapsed > Eventually.DefaultTimeout) throw new TimeoutException($"No rest: {busy.FirstOrDefault()}");

            // A row does not tell work from a lease or a short delay, which only time ends.
            var needsTime = busy.TrueForAll(saga => saga.NextAttemptAt > Now) || polls % 8 == 0;
            if (needsTime && !isCalling) await _host.AdvanceAsync(Tick);
            else await Task.Delay(5);
        }
    }

    private bool IsAnyCallOnItsWay() => Tap.InFlight.Except(Provider.Network.Held.Select(CallTap.MomentOf)).Any();

    /// <summary>Each step has one slot, which a slow request keeps.</summary>
    private bool WaitsForProvider(SagaDescription saga)
    {
        if (saga.NextAttemptAt is not null) return false;

        var inFlight = Tap.InFlight;
        return Provider.Network.Held
            .Where(held => held.Fault == PaymentFault.Slow && inFlight.Contains(CallTap.MomentOf(held)))
            .Where(held => held.Request.Headers["Actors-Saga"].StartsWith($"{saga.Definition}/", StringComparison.Ordinal))
            .Any(held => held.Request.Headers["Actors-Step"] == saga.Step);
    }

    private void Configure(ActorsBuilder actors)
    {
        Interlocked.Exchange(ref _whileDown, null)?.Invoke();
        actors.UseSqlite(Store.Live);
        actors.Services.AddSingleton(Build);
        actors.Services.AddSingleton<ILoggerProvider>(new BreachLog(Breaches.Enqueue));
        PaymentClasses.AddTo(actors);
    }

    private void ConfigureSilo(ISiloBuilder silo)
    {
        silo.Configuration["Actors:Sagas:TakeOversMax"] = "1000";
        Provider.ConfigureSilo(silo);
        Tap.AddTo(silo.Services);
    }
}
