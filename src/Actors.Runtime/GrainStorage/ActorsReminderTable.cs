using System.Security.Cryptography;
using System.Text;
using Actors.Records;
using Actors.Storage;
using Orleans.Storage;

namespace Actors.GrainStorage;

/// <summary>
/// Keeps Orleans' reminders in the record store: one record per reminder, whose version is the ETag. Each silo reads the reminders of a
/// range of grain hashes, so a key starts with the grain's hash.
/// </summary>
internal sealed class ActorsReminderTable(StoreListings store, GrainRecords records) : IReminderTable
{
    private const string Kind = "reminder";

    public async Task<ReminderTableData> ReadRows(GrainId grainId)
    {
        // Other grains can have the same hash.
        var hash = grainId.GetUniformHashCode();
        var found = await ListAsync(new RecordQuery { Kind = Kind, KeyPrefix = $"{hash:x8}-" }).ConfigureAwait(false);
        return new ReminderTableData(found.Where(entry => entry.GrainId == grainId));
    }

    public async Task<ReminderTableData> ReadRows(uint begin, uint end)
    {
        var above = new RecordQuery { Kind = Kind, After = EndOf(begin) };
        if (begin < end) return new ReminderTableData(await ListAsync(above with { Before = EndOf(end) }).ConfigureAwait(false));

        // The range continues at hash 0.
        var below = new RecordQuery { Kind = Kind, Before = EndOf(end) };
        return new ReminderTableData([.. await ListAsync(below).ConfigureAwait(false), .. await ListAsync(above).ConfigureAwait(false)]);
    }

    public async Task<ReminderEntry?> ReadRow(GrainId grainId, string reminderName)
        => await ReadAsync(KeyOf(grainId, reminderName)).ConfigureAwait(false) is { } record ? Entry(record) : null;

    public async Task<string?> UpsertRow(ReminderEntry entry)
    {
        ArgumentNullException.ThrowIfNull(entry);
        var key = KeyOf(entry.GrainId, entry.ReminderName);
        var state = StateJson.Write(new ReminderState(entry.GrainId.ToString(), entry.ReminderName, entry.StartAt, entry.Period));
        while (true)
        {
            var record = await ReadAsync(key).ConfigureAwait(false);
            var version = await WriteAsync(key, () => record is null ? records.InsertAsync(key, state) : records.UpdateAsync(key, record.Version, state))
                .ConfigureAwait(false);
            if (version is not null) return $"{version}";
        }
    }

    public Task<bool> RemoveRow(GrainId grainId, string reminderName, string eTag)
    {
        var key = KeyOf(grainId, reminderName);
        return WriteAsync(key, () => records.DeleteAsync(key, GrainRecords.VersionOf(eTag)));
    }

    public async Task TestOnlyClearTable()
    {
        foreach (var entry in await ListAsync(new RecordQuery { Kind = Kind }).ConfigureAwait(false))
        {
            await RemoveRow(entry.GrainId, entry.ReminderName, entry.ETag!).ConfigureAwait(false);
        }
    }

    private static RecordKey KeyOf(GrainId grain, string name)
    {
        var hash = SHA256.HashData(Encoding.Unicode.GetBytes($"{grain}\0{name}"));
        return RecordKey.Create(Kind, $"{grain.GetUniformHashCode():x8}-{Convert.ToHexStringLower(hash)}");
    }

    /// <summary>A key after all reminders of grains with this hash, and before those with the next one.</summary>
    private static RecordKey EndOf(uint hash) => RecordKey.Create(Kind, $"{hash:x8}~");

    private static ReminderEntry Entry(StoredRecord record)
    {
        var state = ReminderState.Type.Read(record);
        return new ReminderEntry
        {
            GrainId = GrainId.Parse(state.Grain),
            ReminderName = state.Name,
            StartAt = state.StartAt,
            Period = state.Period,
            ETag = $"{record.Version}",
        };
    }

    private async Task<List<ReminderEntry>> ListAsync(RecordQuery query)
    {
        var rows = RecordScans.Scan(RecordQuery.LimitMax, (last, limit) => store.AskAsync(
            one => one.PageAsync(query with { After = last?.Key ?? query.After, Limit = limit }, CancellationToken.None)));
        return await rows.ReadEach(store, Entry).ToListAsync().ConfigureAwait(false);
    }

    private Task<StoredRecord?> ReadAsync(RecordKey key) => store.AskAsync(_ => records.ReadAsync(key));

    // Storage exceptions cannot be serialized, and the grain can be on another silo.
    private static async Task<T> WriteAsync<T>(RecordKey key, Func<Task<T>> write)
    {
        try
        {
            return await write().ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is not InconsistentStateException)
        {
            throw new RecordFaultException(ActorsErrorCode.OutcomeUnknown, $"It is unknown whether '{key}' was written. Try again.", exception);
        }
    }
}

/// <summary>The record of a reminder.</summary>
internal sealed record ReminderState(string Grain, string Name, DateTime StartAt, TimeSpan Period)
{
    internal static RecordType<ReminderState> Type { get; } = new();
}
