using Actors.Tests.Storage;

namespace Actors.Tests.Model;

/// <summary>Histories over all features, which run in a <see cref="World"/>.</summary>
/// <param name="postgres">The server for the histories' databases; null to keep them in memory.</param>
internal sealed class ProductModel(SharedPostgres? postgres = null)
    : HistoryModel(WorldName, Draw(Feature.Steps, lackingMax: 16, World.CustomerCount))
{
    internal const string WorldName = "features";

    internal override async Task<List<Violation>> RunAsync(IEnumerable<Step> history)
    {
        await using var database = postgres is null ? null : new ModelPostgres(await postgres.CreateDatabaseAsync(CancellationToken.None));
        if (database is not null) await database.CreateClockAsync();
        return await World.RunAsync(history, database);
    }
}
