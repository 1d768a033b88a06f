using System.Collections.Immutable;
using System.Diagnostics;
using System.Net;
using System.Reflection;
using Actors.Commands;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Targets;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Actors.Tests.Sagas.Histories;

/// <summary>Stands in for Orleans: activates the real <see cref="SagaGrain"/>, and runs it on the history's loop.</summary>
internal sealed class HistorySilo : IServiceProvider
{
    private static readonly ObjectFactory<SagaGrain> NewGrain = ActivatorUtilities.CreateFactory<SagaGrain>([]);
    private static readonly TimeSpan StopMax = TimeSpan.FromMinutes(1);

    private readonly Dictionary<RecordKey, Activation> _directory = [];
    private readonly List<Activation> _activations = [];
    private readonly Dictionary<Type, object> _services;
    private readonly IServiceProvider _host;
    private readonly HistoryLoop _loop;
    private readonly HistoryStore _store;
    private readonly HistoryNetwork _network;
    private int _generation = 1;

    internal HistorySilo(HistoryHost host, HistoryLoop loop, HistoryStore store, HistoryNetwork network, ILogger<SagaGrain> logger)
    {
        (_host, _loop, _store, _network) = (host.Services, loop, store, network);
        Locks = new() { ["a"] = new HistoryLock("a", this), ["b"] = new HistoryLock("b", this) };
        Grains = Stub.Of<IGrainFactory>(arguments => ReferenceTo((GrainId)arguments[0]!));
        _services = new()
        {
            [typeof(TimeProvider)] = loop,
            [typeof(SagaTransport)] = network,
            [typeof(StoreRecords)] = new HistoryStore.Records(store, host.UnusedStore),
            [typeof(RecordType<SagaState>)] = host.RecordType,
            [typeof(ILogger<SagaGrain>)] = logger,
            [typeof(ILoggerFactory)] = NullLoggerFactory.Instance,
            [typeof(ILocalSiloDetails)] = Stub.Of<ILocalSiloDetails>(_ => Address),
            [typeof(IClusterMembershipService)] = Stub.Of<IClusterMembershipService>(_ => Membership),
        };
    }

    internal IGrainFactory Grains { get; }

    internal Dictionary<string, HistoryLock> Locks { get; }

    /// <summary>Whether commits stay in progress, so that the next step meets them.</summary>
    internal bool IsStoreSlow { get; set; }

    private SiloAddress Address => SiloAddress.New(IPAddress.Loopback, port: 1, _generation);

    private ClusterMembershipSnapshot Membership => new(
        ImmutableDictionary<SiloAddress, ClusterMember>.Empty.Add(Address, new ClusterMember(Address, SiloStatus.Active, "silo")),
        new MembershipVersion(_generation));

    public object? GetService(Type serviceType) => _services.GetValueOrDefault(serviceType) ?? _host.GetService(serviceType);

    internal Task<T> CallAsync<T>(RecordKey key, Func<SagaGrain, Task<T>> call)
    {
        if (!_directory.TryGetValue(key, out var activation) || activation.IsLeaving) activation = _directory[key] = Activate(key);
        return activation.RunAsync(() => call(activation.Grain));
    }

    /// <summary>Makes a call that arrives only when the history delivers it.</summary>
    internal Task<T> Post<T>(string name, Func<Task<T>> call)
    {
        var reply = new TaskCompletionSource<Task<T>>();
        _network.Add(new HistoryNetwork.Duty(name, () => Task.FromResult(reply.TrySetResult(call()))));
        return reply.Task.Unwrap();
    }

    /// <summary>Runs until the sagas wait for the history.</summary>
    internal void Settle()
    {
        RunQueuedWork();
        while (!IsStoreSlow && _activations.Find(activation => activation.IsLeaving) is { } leaving) Deactivate(leaving);
    }

    /// <summary>Ends a saga's activation in good order, as a deployment does.</summary>
    internal void Stop(RecordKey key) => _directory.GetValueOrDefault(key)?.IsLeaving = true;

    /// <summary>Lets the next call make a second activation, while the first one lives on.</summary>
    internal void Forget(RecordKey key) => _directory.Remove(key);

    internal void Crash()
    {
        foreach (var activation in _activations) activation.Scheduler.IsDead = true;
        _activations.Clear();
        _directory.Clear();
        _store.DropCommits();
        _network.Cut();
        _loop.DropTimers();
        _generation++;
    }

    private static void SetProperty(Grain grain, string name, object value)
        => typeof(Grain).GetField($"<{name}>k__BackingField", BindingFlags.Instance | BindingFlags.NonPublic)!.SetValue(grain, value);

    private void RunQueuedWork()
    {
        var hasWorked = true;
        while (hasWorked) hasWorked = _loop.RunOne() || _network.EndInterruptedWait() || (!IsStoreSlow && _store.CommitOne());
    }

    private Activation Activate(RecordKey key)
    {
        var activation = new Activation(NewGrain(this, arguments: null), new HistoryLoop.Scheduler(_loop));
        var context = Stub.Of<IGrainContext>((method, _) => method == "get_GrainId" ? GrainIds.Of(key.Kind, key.Key) : this);
        var runtime = Stub.Of<IGrainRuntime>((method, _) =>
        {
            if (method == nameof(IGrainRuntime.DeactivateOnIdle)) activation.IsLeaving = true;
            return method == "get_GrainFactory" ? Grains : null;
        });
        SetProperty(activation.Grain, "GrainContext", context);
        SetProperty(activation.Grain, "Runtime", runtime);

        // Reads answer at once, so the grain is active before its first call.
        _ = activation.RunAsync(() => activation.Grain.OnActivateAsync(CancellationToken.None).ReturnTrue());
        _activations.Add(activation);
        return activation;
    }

    private void Deactivate(Activation activation)
    {
        _activations.Remove(activation);
        var reason = new DeactivationReason(DeactivationReasonCode.ApplicationRequested, "The history ends it.");
        var ended = activation.RunAsync(() => activation.Grain.OnDeactivateAsync(reason, CancellationToken.None).ReturnTrue());

        // The driver cancels its token on another thread.
        var started = Stopwatch.GetTimestamp();
        while (!ended.IsCompleted)
        {
            if (Stopwatch.GetElapsedTime(started) > StopMax) throw new TimeoutException("An activation does not end.");
            RunQueuedWork();
            Thread.Yield();
        }

        RunQueuedWork();
    }

    private IAddressable ReferenceTo(GrainId id)
    {
        var (kind, key) = GrainIds.RecordOf(id);
        return kind == GrainTypes.Lock ? Locks[key] : new Relative(this, RecordKey.Create(kind, key));
    }

    private sealed record Activation(SagaGrain Grain, HistoryLoop.Scheduler Scheduler)
    {
        internal bool IsLeaving { get; set; }

        internal Task<T> RunAsync<T>(Func<Task<T>> work)
            => Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.DenyChildAttach, Scheduler).Unwrap();
    }

    private sealed class Relative(HistorySilo silo, RecordKey key) : IRelatedSagaGrain
    {
        public Task<CommandReply> AskChildAsync(ChildRequest request, CancellationToken cancellationToken)
        {
            // Any other question is the request of a step, which has already been through the network.
            return request.Stop == SagaVerb.Terminate ? silo.Post($"{key.Key} is terminated", AskAsync) : AskAsync();

            Task<CommandReply> AskAsync() => silo.CallAsync(key, saga => saga.AskChildAsync(request, CancellationToken.None));
        }

        public Task AskAgainAsync(CancellationToken cancellationToken)
            => silo.Post($"{key.Key} is notified", () => silo.CallAsync(key, saga => saga.AskAgainAsync(cancellationToken).ReturnTrue()));

        public Task<SagaWaits?> FindWaitsAsync(CancellationToken cancellationToken)
            => silo.CallAsync(key, saga => saga.FindWaitsAsync(cancellationToken));
    }
}
