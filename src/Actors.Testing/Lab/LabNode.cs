using System.Collections.Concurrent;
using Actors.Commands;
using Actors.Entities;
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
/// A node that hands the writes, calls and timers of one saga to a <see cref="Lab.Trial"/>. All runs share it, because starting a node takes
/// much longer than a run.
/// </summary>
internal sealed class LabNode : IAsyncDisposable
{
    private readonly ConcurrentDictionary<IGrainContext, bool> _activations = new();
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

    /// <summary>Ends the activations of all sagas and entities, so that only what they have stored is left.</summary>
    internal async Task DeactivateAsync()
    {
        foreach (var activation in _activations.Keys)
        {
            activation.Deactivate(new DeactivationReason(DeactivationReasonCode.ApplicationRequested, "The saga lab ends it."));
            await activation.Deactivated.ConfigureAwait(false);
            _activations.TryRemove(activation, out _);
        }
    }

    /// <summary>Deletes all sagas and entities.</summary>
    internal async Task ResetAsync()
    {
        await DeactivateAsync().ConfigureAwait(false);
        foreach (var kind in new[] { SagaKeys.KindPrefix, EntityAttribute.KindPrefix })
        {
            var query = new RecordQuery { Kind = kind, KindIsPrefix = true };
            while (await _database.ListAsync(query, CancellationToken.None).ConfigureAwait(false) is { Count: > 0 } records)
            {
                var deletes = records.Select(record => new RecordWrite { Key = record.Key, Action = WriteAction.Delete, ExpectedVersion = record.Version });
                await _database.CommitAsync([.. deletes]).ConfigureAwait(false);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync().ConfigureAwait(false);
        await _database.DisposeAsync().ConfigureAwait(false);
    }

    private void Configure(ISiloBuilder silo)
    {
        silo.Configure<SiloMessagingOptions>(messaging => messaging.ResponseTimeout = Trial.RealTimeMax);
        silo.Services.AddSingleton<TimeProvider>(Clock);
        silo.Services.RemoveAll<IRecordDatabase>().AddSingleton<IRecordDatabase>(new Database(this));
        silo.Services.AddSingleton<SagaTransport>(services => ActivatorUtilities.CreateInstance<Transport>(services, this));

        // The lab's jumps of the clock would run them in the middle of a trial.
        silo.Services.RemoveAll<DeclaredSchedule>();
        silo.AddIncomingGrainCallFilter(call =>
        {
            if (call.Grain is ISagaGrain or IEntityGrain) _activations[call.TargetContext] = true;
            return call.Invoke();
        });
    }

    private Trial? TrialOf(RecordKey saga) => Trial is { } trial && trial.Key == saga ? trial : null;

    private sealed class Transport(LabNode node, IGrainFactory grains, SagaParticipants participants) : SagaTransport(grains, participants, node.Clock)
    {
        internal override TimeProvider TimeOf(RecordKey saga) => node.TrialOf(saga)?.Timers ?? base.TimeOf(saga);

        internal override Task<CommandReply> SendAsync(RecordKey saga, SagaCommand command, CommandCall call, CancellationToken cancellationToken)
            => node.TrialOf(saga) is { } trial
                ? trial.HoldAsync(new HeldCall(command, call, token => base.SendAsync(saga, command, call, token)))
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
            }

            return results;
        }

        // The trial wakes its saga. A sweeper would do so at a different point in each run.
        public override async Task<IReadOnlyList<DueRecord>> ScanDueAsync(SlotRange slots, int limit, CancellationToken cancellationToken)
            => [.. (await Inner.ScanDueAsync(slots, limit, cancellationToken).ConfigureAwait(false)).Where(due => node.TrialOf(due.Key) is null)];
    }
}
