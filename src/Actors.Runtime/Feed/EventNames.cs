using System.Collections.Immutable;
using Actors.Contracts;
using Actors.Records;
using Actors.Storage;

namespace Actors.Feed;

/// <summary>Keeps the former names of events in the store, so that silos of every build know them. README.md has the argument.</summary>
internal sealed class EventNames(StoreRecords store, IRenamedEvents declared, TimeProvider time) : IDisposable
{
    private static readonly RecordKey Key = RecordKey.Create("event-names", "all");
    private static readonly RecordType<State> Type = new();

    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _writing = new(1);
    private volatile Durable _durable = new(Epoch: 0, []);
    private EventRenames? _known;
    private Task _currentRead = Task.CompletedTask;
    private Task<EventRenames>? _nextRead;

    /// <summary>What this silo has declared or read so far. It is another instance whenever it has grown.</summary>
    internal EventRenames Known
    {
        get
        {
            lock (_gate) return _known ??= new EventRenames(declared.FindRenames());
        }
    }

    public void Dispose() => _writing.Dispose();

    /// <summary>Stores the former names of an event, unless that was done. Call it before the event is committed.</summary>
    /// <exception cref="RecordFaultException">They may not be stored.</exception>
    internal Task DeclareAsync(string kind, RecordEvent @event)
    {
        var record = @event.Data.GetType();
        if (Declarations.NamesOf(record) is not [var name, _, ..] || name != @event.Type) return Task.CompletedTask;

        ImmutableArray<EventRename> renames = [.. EventRename.Of(kind, record)];
        return AreDurable(renames) ? Task.CompletedTask : WriteAsync(renames);
    }

    /// <summary>Stores the renames that this silo knows, if there are any.</summary>
    /// <exception cref="RecordFaultException">They may not be stored.</exception>
    internal Task DeclareKnownAsync() => Known.All.IsEmpty ? Task.CompletedTask : WriteAsync([.. Known.All]);

    /// <summary>Returns all renames that were stored before this call. Callers share the next read of the store.</summary>
    /// <exception cref="RecordFaultException">The store could not be read.</exception>
    internal Task<EventRenames> ReadAsync()
    {
        lock (_gate) return _nextRead ??= ReadAfterAsync(_currentRead);
    }

    // A restore can have lost the record.
    private bool AreDurable(ImmutableArray<EventRename> renames)
        => _durable is var (epoch, stored) && epoch == store.EpochOf(Key) && stored.IsSupersetOf(renames);

    private async Task WriteAsync(ImmutableArray<EventRename> renames)
    {
        await _writing.WaitAsync();
        try
        {
            if (AreDurable(renames)) return;
            var cell = new RecordCell<State>(Key, store, Type, time, deactivate: static _ => { });
            await cell.LoadAsync(CancellationToken.None);
            var stored = cell.Image.State?.Renames ?? [];
            var next = new State([.. stored.Union(renames)]);
            if (next.Renames.Length > stored.Length) await cell.ExecuteAsync((_, _) => Decide.Write(next, true));
            _durable = new Durable(cell.Image.Epoch, [.. next.Renames]);
        }
        finally
        {
            _writing.Release();
        }
    }

    private async Task<EventRenames> ReadAfterAsync(Task previous)
    {
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        lock (_gate) (_currentRead, _nextRead) = (_nextRead!, null);

        var read = await store.AskAsync(one => one.ReadAsync(Key, CancellationToken.None)).ConfigureAwait(false);
        var stored = read.Record is { } record ? Type.Read(record).Renames : [];
        lock (_gate) return Known.All.IsSupersetOf(stored) ? Known : _known = new EventRenames(Known.All.Union(stored));
    }

    private sealed record State(ImmutableArray<EventRename> Renames);

    private sealed record Durable(long Epoch, ImmutableHashSet<EventRename> Renames);
}
