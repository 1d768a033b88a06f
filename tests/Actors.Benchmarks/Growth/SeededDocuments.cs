using System.Net.Http.Json;
using Actors.Storage;
using Npgsql;

namespace Actors.Benchmarks.Growth;

/// <summary>Fills a store with copies of one document of 200 characters. Each copy is in the slot of its key, so it can be moved.</summary>
internal static class SeededDocuments
{
    internal const string Kind = "entity/document";

    private const string Original = "original";
    private const int Chunk = 100_000;

    private const string Copy =
        $"""
        insert into actors.record (kind, key, slot, version, state, status, tags, updated_at)
        select r.kind, c.key, c.slot, r.version, r.state, r.status, r.tags, r.updated_at
        from actors.record r, unnest($1, $2) c (key, slot) where r.kind = '{Kind}' and r.key = '{Original}'
        """;

    internal static async Task WriteOriginalAsync(HttpClient http, CancellationToken cancellationToken)
    {
        var document = new { text = new string('x', 200) };
        using var response = await http.PutAsJsonAsync($"/v1/entities/document/{Original}", document, cancellationToken);
        response.EnsureSuccessStatusCode();
    }

    /// <summary>Makes <paramref name="count"/> documents with the original. No silo may use the store meanwhile.</summary>
    internal static async Task CopyAsync(string database, int count, CancellationToken cancellationToken)
    {
        await using var connection = new NpgsqlConnection($"{database};Pooling=false;Command Timeout=0");
        await connection.OpenAsync(cancellationToken);
        foreach (var keys in Enumerable.Range(1, count - 1).Select(number => $"{number:00000000}").Chunk(Chunk))
        {
            await ExecuteAsync(Copy, keys, Array.ConvertAll(keys, Slots.Of));
        }

        // Statistics of the empty tables would be wrong as soon as the writers start.
        await ExecuteAsync("vacuum analyze actors.record");
        await ExecuteAsync("checkpoint");

        async Task ExecuteAsync(string sql, params object[] arguments)
        {
            await using var command = new NpgsqlCommand(sql, connection);
            foreach (var argument in arguments) command.Parameters.Add(new NpgsqlParameter { Value = argument });
            await command.ExecuteNonQueryAsync(cancellationToken);
        }
    }
}
