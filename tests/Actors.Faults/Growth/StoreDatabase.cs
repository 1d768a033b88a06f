using Actors.Tests.Support;

namespace Actors.Faults.Growth;

/// <summary>A database of the store on a server of its own, as seen past the silos.</summary>
internal sealed class StoreDatabase(string name, PostgresServer server, string connectionString)
{
    private const string Database = "actors";

    internal PostgresServer Server => server;

    internal string ConnectionString => connectionString;

    internal static async Task<StoreDatabase> CreateAsync(string name, PostgresServer server)
        => new(name, server, await server.CreateDatabaseAsync(Database, Cancel));

    internal Task<string> ScalarAsync(string sql) => server.ScalarAsync(Database, sql, Cancel);

    internal Task<string> IdAsync() => MetaAsync("id");

    /// <summary>Null before the store is sealed.</summary>
    internal async Task<StoredLayout?> LayoutAsync()
    {
        var json = await MetaAsync("layout");
        return json.Length == 0 ? null : StoredLayout.Parse(json);
    }

    public override string ToString() => name;

    private Task<string> MetaAsync(string key) => ScalarAsync($"select value from actors.meta where key = '{key}'");
}
