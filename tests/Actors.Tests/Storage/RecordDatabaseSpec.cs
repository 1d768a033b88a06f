using Actors.Storage;

namespace Actors.Tests.Storage;

/// <summary>
/// What every record database must do. One class per driver runs all of it, each test on storage of its own. The facts are in
/// the files beside this one, by subject.
/// </summary>
public abstract partial class RecordDatabaseSpec : IAsyncLifetime
{
    private const string Kind = "entity/thing";

    private readonly List<RecordStore> _stores = [];

    private protected IRecordDatabase Database { get; private set; } = null!;

    private protected RecordStore Store { get; private set; } = null!;

    public virtual async ValueTask InitializeAsync()
    {
        Database = await OpenAsync();
        Store = Over(Database);
        await Store.MigrateAsync(Cancel);
    }

    public virtual async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        foreach (var store in _stores) await store.DisposeAsync();
    }

    /// <summary>The driver over this test's storage. A driver that allows one owner only returns the same object again.</summary>
    private protected abstract Task<IRecordDatabase> OpenAsync();

    private protected RecordStore Over(IRecordDatabase database)
    {
        var store = new RecordStore([database], new RecordStoreOptions(), TimeProvider.System);
        _stores.Add(store);
        return store;
    }

    /// <summary>A second writer over the same storage, as another silo is.</summary>
    private protected async Task<RecordStore> AnotherAsync()
    {
        var database = await OpenAsync();
        await database.MigrateAsync(SlotRange.All, Cancel);
        return Over(database);
    }

    private protected static RecordKey Key(string key) => RecordKey.Create(Kind, key);

    private protected static RecordWrite Insert(RecordKey key, long floor = 0, string state = "{}")
        => new() { Key = key, Action = WriteAction.Insert, ExpectedVersion = floor, State = state };

    private protected static RecordWrite Update(RecordKey key, long version, string state = "{}")
        => new() { Key = key, Action = WriteAction.Update, ExpectedVersion = version, State = state };

    private protected static RecordWrite Delete(RecordKey key, long version)
        => new() { Key = key, Action = WriteAction.Delete, ExpectedVersion = version };

    private protected static NewReceipt Receipt(string requestId, string reply = "{}")
        => new(requestId, new Guid(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11), reply, TimeSpan.FromHours(1));

    private protected async Task<RecordSnapshot> ReadAsync(RecordKey key) => await Store.ReadAsync(key, Cancel);

    private protected async Task CommitAsync(params RecordWrite[] writes)
        => Assert.All(await Task.WhenAll(writes.Select(Store.CommitAsync)), result => Assert.Equal(WriteResult.Committed, result));
}
