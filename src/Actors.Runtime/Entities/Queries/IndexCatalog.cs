using System.Collections.Concurrent;
using System.Collections.Frozen;
using Actors.Feed;
using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.Logging;

namespace Actors.Entities.Queries;

/// <summary>The indexes that this silo declares, and whether they were ready when it last looked.</summary>
internal sealed partial class IndexCatalog
{
    private readonly FrozenDictionary<string, IndexedType> _kinds;
    private readonly FrozenDictionary<string, RecordType<EntityState>> _recordTypes;
    private readonly ConcurrentDictionary<(int Database, string Index), bool> _ready = new();
    private readonly ConcurrentDictionary<string, bool> _outdated = new();
    private readonly RecordType<EntityState> _plain;
    private readonly StoreListings _store;

    // The store has validated all entity classes before it was created.
    public IndexCatalog(IEnumerable<EntityRegistration> registrations, StoreListings store, EventNames names, ILogger<IndexCatalog> logger)
    {
        _store = store;
        _kinds = registrations.Select(registration => registration.Entity).Distinct()
            .Select(entity => IndexedType.Read(entity, fault => throw new InvalidOperationException($"{entity} {fault}.")))
            .ToFrozenDictionary(type => type.Kind);
        Indexed = [.. _kinds.Values.Where(type => !type.Indexes.IsEmpty)];
        _plain = EntityState.Type with { DeclareEvent = names.DeclareAsync };
        _recordTypes = Indexed.ToFrozenDictionary(type => type.Kind, type => _plain with { Facets = state => FacetsOf(type, state) });

        Facets FacetsOf(IndexedType type, EntityState state)
            => type.AddEntries(_plain.Facets(state), state, fault => LogNotIndexed(logger, fault, type.Name));
    }

    /// <summary>The types that have indexes.</summary>
    internal IReadOnlyList<IndexedType> Indexed { get; }

    internal IndexedType? Find(string type) => _kinds.GetValueOrDefault(EntityAttribute.KindOf(type));

    /// <summary>Returns the record type of a kind. Its facets include the entries of its indexes.</summary>
    internal RecordType<EntityState> RecordTypeOf(string kind) => _recordTypes.GetValueOrDefault(kind, _plain);

    internal bool Declares(string index) => Indexed.Any(type => type.Indexes.Any(known => known.Id == index));

    internal void SetReady(int database, IndexDefinition index, bool isReady) => _ready[(database, index.Id)] = isReady;

    /// <summary>Notes that stored entries differ from those that this build computes. Only another index can end that.</summary>
    internal void SetOutdated(IndexDefinition index) => _outdated[index.Id] = true;

    internal bool IsOutdated(IndexDefinition index) => _outdated.ContainsKey(index.Id);

    internal EntityTypeDescription WithIndexes(EntityTypeDescription type)
        => type with { Indexes = [.. Find(type.Type)!.Indexes.Select(Describe)] };

    private EntityIndexDescription Describe(IndexDefinition index) => new(
        [.. index.Members.Select(member => member.Name)],
        !IsOutdated(index) && _store.Entries.Owners.All(database => _ready.GetValueOrDefault((database, index.Id))));

    [LoggerMessage(
        Level = LogLevel.Warning, Message = "An entity of the type '{Type}' is not indexed, because its code has thrown. Queries name it.")]
    private static partial void LogNotIndexed(ILogger logger, Exception exception, string type);
}
