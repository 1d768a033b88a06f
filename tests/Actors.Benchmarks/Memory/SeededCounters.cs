using System.Globalization;
using Actors.Entities.Counters;
using Actors.Storage;
using Npgsql;

namespace Actors.Benchmarks.Memory;

/// <summary>Fills a store with copies of one counter, past the silos. None of them may have used one of the keys.</summary>
internal static class SeededCounters
{
    private const int Chunk = 100_000;
    private const string Original = "select * from actors.record where kind = 'entity/counter' and key = 'original'";

    private const string Copy =
        $"""
        insert into actors.record (kind, key, slot, version, state, status, tags, updated_at)
        select r.kind, c.key, c.slot, r.version, r.state, r.status, r.tags, r.updated_at from ({Original}) r, unnest($1, $2) c (key, slot)
        """;

    // Only the rows that were written are parsed.
    private const string Added =
        $"""
        select coalesce(sum((state::jsonb -> 'state' ->> 'value')::bigint - 1), 0)::bigint from actors.record
        where kind = 'entity/counter' and version > (select version from ({Original}) r)
        """;

    internal static string IdOf(int number) => number.ToString("00000000", CultureInfo.InvariantCulture);

    /// <summary>Makes the counters 0 to <paramref name="count"/> - 1, each with the value 1.</summary>
    internal static async Task AddAsync(ActorsClient client, string database, int count, CancellationToken cancellationToken)
    {
        await client.Entities.Get<Counter>("original").ExecuteAsync(new Counter.Add(1), cancellationToken: cancellationToken);

        // The copies have no tags, so the triggers would only take time.
        var bulk = $"{database};Options=-c session_replication_role=replica -c synchronous_commit=off";
        var writers = new ParallelOptions { MaxDegreeOfParallelism = 2, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, writers.MaxDegreeOfParallelism, writers, async (half, token) =>
        {
            // Each has its own range of keys, because an index is filled fastest in order.
            var numbers = half == 0 ? Enumerable.Range(0, count / 2) : Enumerable.Range(count / 2, count - (count / 2));
            foreach (var ids in numbers.Select(IdOf).Chunk(Chunk))
            {
                await RunAsync(bulk, Copy, [ids, Array.ConvertAll(ids, Slots.Of)], token);
            }
        });
        await RunAsync(database, "vacuum analyze actors.record", [], cancellationToken);
        await RunAsync(database, "checkpoint", [], cancellationToken);
    }

    /// <summary>Returns the sum of all later additions.</summary>
    internal static async Task<long> SumAddedAsync(string database, CancellationToken cancellationToken)
        => (long)(await RunAsync(database, Added, [], cancellationToken))!;

    private static async Task<object?> RunAsync(string database, string sql, object[] arguments, CancellationToken cancellationToken)
    {
        await using var connection = new NpgsqlConnection($"{database};Pooling=false;Command Timeout=0");
        await connection.OpenAsync(cancellationToken);
        await using var command = new NpgsqlCommand(sql, connection);
        foreach (var argument in arguments) command.Parameters.Add(new NpgsqlParameter { Value = argument });
        return await command.ExecuteScalarAsync(cancellationToken);
    }
}
