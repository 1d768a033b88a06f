using System.Globalization;
using Actors.Benchmarks.Databases;

namespace Actors.Benchmarks.Sagas;

internal sealed class OurSagaSide(ActorsClient actors, PostgresBench database) : ISagaSide
{
    public string Name => "ours";

    public async Task RunAsync(string id, Job job) => await (await actors.Sagas.StartAsync<ThreeSteps>(id, job)).ResultAsync();

    public async Task<long> CountStepsAsync(CancellationToken cancellationToken)
    {
        const string sql = "select sum(jsonb_path_query_first(state::jsonb, '$.**.number')::bigint)::text from actors.record where kind = 'entity/tally'";
        return long.Parse(await database.Server.ScalarAsync("ours", sql, cancellationToken), CultureInfo.InvariantCulture);
    }
}
