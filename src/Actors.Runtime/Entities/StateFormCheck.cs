using Actors.Contracts;
using Actors.Hosting;
using Actors.Records;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Entities;

/// <summary>
/// Refuses the start of a build that has renamed, removed or computes a stored member without a declaration. The store remembers the
/// forms of the builds that have started on it. See "Changed types" in README.md.
/// </summary>
internal sealed partial class StateFormCheck(
    RecordStore store, EntityRegistry registry, IServiceProvider services, ILogger<StateFormCheck> logger) : StartupStep
{
    /// <summary>For each type. Silos read the whole table again and again, so it must stay small.</summary>
    private const int FormsMax = 8;

    private const string KeyPrefix = "state_form:";

    protected override async Task PrepareAsync(CancellationToken cancellationToken)
    {
        var types = registry.Types.Where(type => !type.IsBuiltIn).ToList();
        if (types.Count == 0) return;

        // A host can start its services concurrently.
        await services.GetServices<IHostedService>().OfType<StorageStartup>().Single().RunOnceAsync(cancellationToken);
        if (store.FirstMember is not { Meta: { } table, Epoch: not null } database) return;

        var entries = (await database.RefreshAsync(cancellationToken)).Meta;
        var changed = types.Select(type => new History(type, entries)).Where(history => !history.HasOwnForm).ToList();
        List<string> faults = [];
        foreach (var history in changed)
        {
            var found = history.Explain();
            if (found.Count == 0) continue;
            if (await HasEntitiesAsync(history.Type, cancellationToken)) faults.AddRange(found);
            else history.KeptMax = 0;
        }

        if (faults.Count > 0)
        {
            const string Heading = "This build no longer reads members that stored entities can have. Declare these changes:";
            throw new ActorsSetupException(string.Join(Environment.NewLine, faults.Select(fault => $"- {fault}").Prepend(Heading)));
        }

        await RecordAsync(changed, table, cancellationToken);
    }

    private async Task<bool> HasEntitiesAsync(EntityType type, CancellationToken cancellationToken)
    {
        var first = new RecordQuery { Kind = EntityAttribute.KindOf(type.Name), Status = EntityState.Present, Limit = 1 };
        return (await store.PageAsync(first, cancellationToken)).Records.Count > 0;
    }

    private async Task RecordAsync(List<History> changed, IMetaTable table, CancellationToken cancellationToken)
    {
        try
        {
            foreach (var history in changed) await history.AddOwnFormAsync(table, cancellationToken);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // A store that cannot be written must not keep the silo from serving reads.
            LogNotRecorded(exception);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Could not store the members of the entity types. The next start tries again.")]
    private partial void LogNotRecorded(Exception exception);

    /// <summary>The value of an entry.</summary>
    /// <param name="Number">Orders the forms of a type.</param>
    /// <param name="Form">The form.</param>
    private sealed record Entry(long Number, StateForm Form);

    /// <summary>The forms that the store has for one entity type.</summary>
    private sealed class History
    {
        private readonly StateForm _own;
        private readonly string _ownKey;
        private readonly List<(string Key, string Text, Entry Entry)> _newestFirst;

        internal History(EntityType type, IReadOnlyDictionary<string, string> entries)
        {
            var prefix = $"{KeyPrefix}{type.Name}:";
            Type = type;
            _own = StateForm.Of(type.State);
            _ownKey = prefix + _own.Hash;
            _newestFirst =
            [
                .. entries.Where(entry => entry.Key.StartsWith(prefix, StringComparison.Ordinal))
                    .Select(entry => (entry.Key, Text: entry.Value, Entry: StateJson.Read<Entry>(entry.Value)))
                    .OrderByDescending(stored => stored.Entry.Number),
            ];
        }

        internal EntityType Type { get; }

        /// <summary>Whether a build with this form has started before, as in a restart or a rollback.</summary>
        internal bool HasOwnForm => _newestFirst.Exists(stored => stored.Key == _ownKey);

        /// <summary>How many of the other forms stay when this build adds its own.</summary>
        internal int KeptMax { get; set; } = FormsMax - 1;

        internal List<string> Explain() =>
        [
            .. _newestFirst.SelectMany(stored => stored.Entry.Form.Explain(Type.State))
                .Distinct()
                .Select(fault => $"Entity type '{Type.Name}': {fault}"),
        ];

        internal async Task AddOwnFormAsync(IMetaTable table, CancellationToken cancellationToken)
        {
            var number = _newestFirst.Count == 0 ? 1 : _newestFirst[0].Entry.Number + 1;
            await table.SetAsync(_ownKey, StateJson.Write(new Entry(number, _own)), cancellationToken);
            foreach (var (key, text, _) in _newestFirst.Skip(KeptMax)) await table.RemoveAsync(key, text, cancellationToken);
        }
    }
}
