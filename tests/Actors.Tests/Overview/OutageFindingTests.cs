using Actors.Records;
using Actors.Tests.Sagas;
using Actors.Tests.Support;

namespace Actors.Tests.Overview;

/// <summary>No earlier reading hides a database that is down.</summary>
[SecondTier]
public sealed class OutageFindingTests
{
    [Fact]
    public async Task A_PostgreSQL_that_hangs_or_is_stopped_shows_at_once()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only on Linux can the sessions of PostgreSQL be frozen.");
        await using var postgres = await PostgresServer.TryStartAsync(Cancel);
        Assert.SkipWhen(postgres is null, ServerBinaries.PostgresMissing);
        await using var api = new GuardedSagaNode();
        await api.InitializeAsync(actors => actors.UsePostgres(postgres.ConnectionString), _ => { });
        var uncheckedToken = await api.TokenAsync("viewer", "cluster:see:*");
        await Eventually.HoldsAsync(async () => (await ProblemsAsync(api)).Count == 0);

        await postgres.FreezeAsync(Cancel);
        var frozen = await ProblemsAsync(api);
        await postgres.ThawAsync(Cancel);
        Assert.Equal(["database-down", "not-checked"], frozen);
        await Eventually.HoldsAsync(async () => (await ProblemsAsync(api)).Count == 0);

        postgres.Kill();

        // A client would repeat this call until its time is up.
        var overview = api.Host.Grains.GetGrain<Actors.Overview.IOverviewGrain>("0");
        await Assert.ThrowsAsync<RecordFaultException>(() => overview.DescribeAsync(Cancel));
        Assert.Equal(["database-down", "not-checked"], await ProblemsAsync(api));
        Assert.False((bool)(await api.OkAsync("GET store"))["databases"]![0]!["healthy"]!);

        // A token that cannot be checked learns nothing but the outage.
        var onlyOutage = Assert.Single((await api.OkAsync("GET findings", token: uncheckedToken))["items"]!.AsArray())!;
        Assert.Equal(("problem", "The store is down"), ($"{onlyOutage["severity"]}", $"{onlyOutage["cause"]}"));
        Assert.Equal(401, (await api.SendAsync("GET findings", token: "none")).Status);

        await postgres.StartAsync(Cancel);
        await Eventually.HoldsAsync(async () => (await ProblemsAsync(api)).Count == 0);
    }

    private static async Task<List<string>> ProblemsAsync(GuardedSagaNode api)
    {
        var findings = (await api.OkAsync("GET findings"))["items"]!.AsArray();
        return [.. findings.Where(finding => $"{finding!["severity"]}" == "problem").Select(finding => $"{finding!["code"]}")];
    }
}
