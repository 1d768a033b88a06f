using Npgsql;

namespace Actors.Faults.Robustness;

/// <summary>An event as it is in the database.</summary>
internal sealed record CommittedEvent(string Kind, string Key, long Version, string Type);

/// <summary>Reads all events past the cluster.</summary>
internal static class CommittedEvents
{
    internal static async Task<List<CommittedEvent>> ReadAsync(IEnumerable<string> databases)
        => [.. (await Task.WhenAll(databases.Select(ReadAsync))).SelectMany(events => events)];

    private static async Task<List<CommittedEvent>> ReadAsync(string database)
    {
        await using var connection = new NpgsqlConnection($"{database};Pooling=false");
        await connection.OpenAsync();
        await using var command = new NpgsqlCommand("select kind, key, version, type from actors.event order by txid, position", connection);
        await using var reader = await command.ExecuteReaderAsync();
        var events = new List<CommittedEvent>();
        while (await reader.ReadAsync()) events.Add(new CommittedEvent(reader.GetString(0), reader.GetString(1), reader.GetInt64(2), reader.GetString(3)));
        return events;
    }
}
