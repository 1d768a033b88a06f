using System.Collections.Immutable;
using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Actors.Sagas.Definitions;

/// <summary>Finds saga definitions: among the classes of this build, and else in the store. Documents never change, so each is read once.</summary>
internal sealed partial class SagaCatalog(
    SagaRegistry registry,
    StoreRecords store,
    StoreListings listings,
    IOptions<SagaOptions> options,
    IOptions<RecordStoreOptions> storage,
    SettingsWarnings warnings,
    ILogger<SagaCatalog> logger)
{
    /// <summary>The record with the document that has a hash.</summary>
    internal static RecordKey KeyOf(string hash) => RecordKey.Create("saga-document", hash);

    /// <summary>The highest version, which new sagas start with; null if the definition is unknown.</summary>
    internal async ValueTask<SagaBlueprint?> NewestAsync(string definition, CancellationToken cancellationToken)
    {
        if (registry.Newest(definition) is { } compiled) return compiled;
        var found = await store.AskAsync(one => one.ReadAsync(RecordKey.Create(GrainTypes.SagaDefinition, definition), cancellationToken));
        return found.Record is { } record ? await FindAsync(NewestOf(record), cancellationToken) : null;
    }

    /// <summary>Returns a definition in JSON, and adds it to the registry; null if there is none that this build can read.</summary>
    internal async Task<JsonBlueprint?> FindAsync(SagaVersion version, CancellationToken cancellationToken)
    {
        if (registry.Documents.TryGetValue(version, out var known)) return known;
        if ((await store.ReadAnyAsync(KeyOf(version.Hash), cancellationToken)).Record is not { } record) return null;
        if (store.ReadOrSkip(SagaDocument.Type, record) is not { } document) return null;
        try
        {
            var blueprint = Read(version.Definition, version.Number, document.Text);
            Announce(blueprint);
            return registry.Documents.GetOrAdd(version, blueprint);
        }
        catch (DefinitionException exception)
        {
            LogUnreadable(version.Definition, version.Number, exception.Message);
            return null;
        }
    }

    /// <exception cref="DefinitionException">The document is not valid.</exception>
    internal JsonBlueprint Read(string definition, int version, string document)
    {
        var blueprint = DefinitionReader.Read(definition, version, document, options.Value.Secrets);
        registry.CompleteRetries(blueprint);
        return blueprint;
    }

    /// <summary>Checks a version that is about to be added against the settings of this silo.</summary>
    /// <exception cref="DefinitionException">The version does not fit them.</exception>
    internal void CheckNew(JsonBlueprint blueprint)
    {
        var refusesSecrets = storage.Value is { IsProduction: true, SecretKeys.Count: 0 };
        if (refusesSecrets && blueprint.HasSecret) throw new DefinitionException("", ClearTextGuard.KeyMissing);
        if (DerivedNonces.Validate(blueprint.Plan, options.Value.KeySecret) is { } fault)
        {
            throw new DefinitionException("/retentionDays", fault);
        }
    }

    /// <summary>Returns what a stored version would be refused for today, and logs what this silo has not logged yet.</summary>
    internal ImmutableArray<string> Announce(JsonBlueprint blueprint)
    {
        string?[] found = [DerivedNonces.Validate(blueprint.Plan, options.Value.KeySecret)];
        var sharedSignals = SharedSignals.FindMistakes(blueprint.Plan)
            .Select(mistake => $"Version {blueprint.Plan.Version} of '{blueprint.Plan.Definition}' has a mistake. {mistake}");
        ImmutableArray<string> all = [.. found.OfType<string>(), .. sharedSignals];
        foreach (var warning in all) warnings.Log(warning);
        return all;
    }

    /// <summary>Counts the unfinished sagas of a version. One query has all statuses, so none is missed while it changes.</summary>
    internal async Task<long> CountUnfinishedAsync(string definition, int version, CancellationToken cancellationToken)
    {
        var query = new RecordQuery { Kind = SagaKeys.Kind(definition), Tag = SagaFacets.TagOfVersion(version) };
        var counts = await listings.AskAsync(one => one.CountByStatusAsync(query, cancellationToken));
        return counts.Where(count => !SagaFacets.IsFinal(count.Status)).Sum(count => count.Count);
    }

    internal Refusal RefuseUnknown(string definition) => registry.RefuseUnknown(definition);

    internal async Task<IEnumerable<string>> NamesAsync(CancellationToken cancellationToken)
        => registry.Names.Concat((await ListStoredAsync(cancellationToken)).Select(version => version.Definition));

    internal async Task<ImmutableArray<SagaDefinitionDescription>> ListAsync(CancellationToken cancellationToken)
    {
        var all = registry.Descriptions.ToList();
        foreach (var version in await ListStoredAsync(cancellationToken))
        {
            if (await FindAsync(version, cancellationToken) is { } found) all.Add(found.Describe());
        }

        return [.. all.OrderBy(one => one.Plan.Definition, StringComparer.Ordinal)];
    }

    private static SagaVersion NewestOf(StoredRecord record)
    {
        var (number, hash) = SagaDefinitionState.Type.Read(record).Hashes.Last();
        return new SagaVersion(record.Key.Key, number, hash);
    }

    private async Task<List<SagaVersion>> ListStoredAsync(CancellationToken cancellationToken)
    {
        var query = new RecordQuery { Kind = GrainTypes.SagaDefinition };
        var records = RecordScans.ByKey(listings, query, cancellationToken)
            .Where(record => !registry.Names.Contains(record.Key.Key) && store.ReadOrSkip(SagaDefinitionState.Type, record) is not null);
        return await records.Select(NewestOf).ToListAsync(cancellationToken);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "This build cannot read version {Version} of the saga definition '{Definition}'. Deploy the build that has stored it. {Detail}")]
    private partial void LogUnreadable(string definition, int version, string detail);
}

/// <summary>Identifies a version of a definition and its content.</summary>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaVersion")]
internal readonly record struct SagaVersion(
    [property: Id(0)] string Definition, [property: Id(1)] int Number, [property: Id(2)] string Hash)
{
    internal static SagaVersion Of(SagaState saga) => new(saga.Definition, saga.DefinitionVersion, saga.PlanHash);
}
