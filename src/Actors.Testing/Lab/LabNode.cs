using System.Collections.Concurrent;
using Actors.Commands;
using Actors.Entities;
using Actors.Leases;
using Actors.Locks;
using Actors.Records;
using Actors.Sagas;
using Actors.Sagas.Targets;
using Actors.Schedules;
using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Configuration;

namespace Actors.Testing.Lab;

/// <summary>
/// A node that hands the writes, calls and timers of one saga and its children to a <see cref="Lab.Trial"/>. All runs share it,
/// because starting a node takes much longer than a run.
/// </summary>
internal sealed class LabNode : IAsyncDisposable
{
    private readonly ConcurrentDictionary<IGrainContext, bool> _activations = new();
    private readonly ConcurrentDictionary<GrainId, string> _claimedLocks = new();
    private readonly MemoryDatabase _database;

    private LabNode() => _database = new MemoryDatabase(Clock);

    internal LabClock Clock { get; } = new();

    internal ActorsTestHost Host { get; private set; } = null!;

    /// <summary>The trial that has started its saga last.</summary>
    internal Trial? Trial { get; set; }

    internal static async Task<LabNode> StartAsync(Action<ActorsBuilder>? actors, Action<ISiloBuilder>? silo)
    {
        var node = new LabNode();
        node.Host = await ActorsTestHost.StartAsync(actors, silo + node.Configure).ConfigureAwait(false);
        return node;
    }

    /// <summary>Ends the activations of all sagas, entities and claimed locks, so that only what they have stored is left.</summary>
    internal async Task DeactivateAsync()
    {
        // A lock that notifies a saga activates it again.
        while (_activations.Keys.FirstOrDefault() is { } activation)
        {
            activation.Deactivate(new DeactivationReason(DeactivationReasonCode.ApplicationRequested, "The saga lab ends it."));
            await activation.Deactivated.ConfigureAwait(false);
            _activations.TryRemove(activation, out _);
        }
    }

    /// <summary>Deletes all sagas and entities, and the locks that sagas have claimed.</summary>
    internal async Task ResetAsync()
    {
        await DeactivateAsync().ConfigureAwait(false);
        foreach (var kind in new[] { SagaKeys.KindPrefix, EntityAttribute.KindPrefix, ClaimRows.Kind })
        {
            var query = new RecordQuery { Kind = kind, KindIsPrefix = kind != ClaimRows.Kind };
            while (await _database.ListAsync(query, CancellationToken.None).ConfigureAwait(false) is { Count: > 0 } records)
            {
                await _database.CommitAsync([.. records.Select(DeletionOf)]).ConfigureAwait(false);
            }
        }

        foreach (var name in _claimedLocks.Values)
        {
            var found = await _database.ReadAsync([RecordKey.Create(GrainTypes.Lock, name)], CancellationToken.None).ConfigureAwait(false);
            if (found[0].Record is { } record) await _database.CommitAsync([DeletionOf(record)]).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the row of a saga, or null.</summary>
    internal async Task<SagaState?> ReadSagaAsync(RecordKey key)
    {
        var found = await _database.ReadAsync([key], CancellationToken.None).ConfigureAwait(false);
        return found[0].Record is { } record ? SagaState.Type.Read(record) : null;
    }

    /// <summary>Asks a question in a turn of a saga's grain, after all that is in its queue. False if the saga has no activation.</summary>
    internal async Task<bool> LookAsync(RecordKey saga, Func<SagaGrain, bool> question)
    {
        var id = GrainIds.Of(saga.Kind, saga.Key);
        var activation = _activations.Keys.FirstOrDefault(one => one.GrainId == id && !one.Deactivated.IsCompleted);
        if (activation is null) return false;

        var answer = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        activation.Scheduler.QueueAction(() => answer.SetResult(activation.GrainInstance is SagaGrain grain && question(grain)));
        return await answer.Task.ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync().ConfigureAwait(false);
        await _database.DisposeAsync().ConfigureAwait(false);
    }

    private static RecordWrite DeletionOf(StoredRecord record)
        => new() { Key = record.Key, Action = WriteAction.Delete, ExpectedVersion = record.Version };

    private static LockClaim? ClaimOf(IGrainCallContext call)
        => call.Request.GetArgumentCount() > 0 ? call.Request.GetArgument(0) as LockClaim : null;

    private void Configure(ISiloBuilder silo)
    {
        silo.Configure<SiloMessagingOptions>(messaging => messaging.ResponseTimeout = Trial.RealTimeMax);
        silo.Services.AddSingleton<TimeProvider>(Clock);
        silo.Services.RemoveAll<IRecordDatabase>().AddSingleton<IRecordDatabase>(new Database(this));
        silo.Services.AddSingleton<SagaTransport>(services => ActivatorUtilities.CreateInstance<Transport>(services, this));

        // A step that never replies must be undone too, and not only be tried for hours.
        silo.Services.AddSingleton<ShortOutages>();

        // The lab's jumps of the clock would run them in the middle of a trial.
        silo.Services.RemoveAll<DeclaredSchedule>();

        // With an age of its own, a child that has ended stays until the lab has delivered its notice.
        silo.Configure<GrainCollectionOptions>(collection => collection.CollectionAge = TimeSpan.FromHours(1));
        silo.AddIncomingGrainCallFilter(NoteActivationAsync);
        silo.AddOutgoingGrainCallFilter(HoldDutyAsync);
    }

    private Task NoteActivationAsync(IIncomingGrainCallContext call)
    {
        if (ClaimOf(call) is { } claim) _claimedLocks[call.TargetId] = claim.Lock;
        if (call.Grain is ISagaGrain or IEntityGrain || _claimedLocks.ContainsKey(call.TargetId)) _activations[call.TargetContext] = true;
        return call.Invoke();
    }

    private Task HoldDutyAsync(IOutgoingGrainCallContext call)
    {
        var isDuty = call.MethodName is nameof(IRelatedSagaGrain.AskAgainAsync) or nameof(IClaimedLockGrain.WithdrawAsync);
        if (!isDuty || call.SourceId is not { } source || Trial?.Family is not { } family) return call.Invoke();
        return family.Find(source) is { } sender ? family.HoldAsync(sender, ClaimOf(call), call.Invoke) : call.Invoke();
    }

    private sealed class Transport(LabNode node, IGrainFactory grains, SagaParticipants participants) : SagaTransport(grains, participants, node.Clock)
    {
        internal override TimeProvider TimeOf(RecordKey saga) => node.Trial?.Family.Find(saga)?.Timers ?? base.TimeOf(saga);

        internal override Task<CommandReply> SendAsync(RecordKey saga, SagaCommand command, CommandCall call, CancellationToken cancellationToken)
            => node.Trial is { } trial && trial.Family.Find(saga) is { } sender
                ? trial.HoldAsync(new HeldCall(sender, command, call, token => base.SendAsync(saga, command, call, token)))
                : base.SendAsync(saga, command, call, cancellationToken);
    }

    private sealed class Database(LabNode node) : DatabaseDecorator(node._database)
    {
        public override async Task<IReadOnlyList<WriteResult>> CommitAsync(IReadOnlyList<RecordWrite> writes)
        {
            var results = new List<WriteResult>();
            foreach (var write in writes)
            {
                // A conflict ends the activation of a killed silo at once. An exception would fail the other writes of the batch too.
                if (node.Trial?.Admits(write) == false) results.Add(WriteResult.Conflict);
                else results.AddRange(await Inner.CommitAsync([write]).ConfigureAwait(false));

                if (results[^1] == WriteResult.Committed) node.Trial?.Family.NoteLockWrite(write);
            }

            return results;
        }

        // The trial wakes its sagas and their locks. A sweeper would do so at a different point in each run.
        public override async Task<IReadOnlyList<DueRecord>> ScanDueAsync(SlotRange slots, int limit, CancellationToken cancellationToken)
        {
            var records = await Inner.ScanDueAsync(slots, limit, cancellationToken).ConfigureAwait(false);
            return [.. records.Where(due => node.Trial?.Family.Has(due.Key) != true)];
        }
    }
}
