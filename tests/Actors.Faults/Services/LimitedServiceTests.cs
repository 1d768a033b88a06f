using System.Collections.Concurrent;
using System.Diagnostics;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace Actors.Faults.Services;

/// <summary>Two silos call a service with a rate limit, and are killed in turn. So one of the kills ends the limit's pool.</summary>
public sealed class LimitedServiceTests
{
    private const int Lookups = 400;

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly ConcurrentQueue<(string Id, long At)> _arrivals = [];

    [Fact]
    [Seconds(90)]
    public async Task A_service_with_a_limit_of_ten_a_second_never_sees_eleven()
    {
        await using var postgres = await PostgresServer.TryStartAsync(Cancel);
        if (postgres is null) Assert.Skip(ServerBinaries.PostgresMissing);
        await using var redis = await RedisServer.TryStartAsync(Cancel);
        if (redis is null) Assert.Skip(ServerBinaries.RedisMissing);
        await using var service = await StartServiceAsync();
        var settings = new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = "Redis",
            ["ConnectionStrings:actors-redis"] = redis.ConnectionString,
            ["Actors:Storage:Provider"] = "Postgres",
            ["ConnectionStrings:actors-postgres"] = await postgres.CreateDatabaseAsync("actors", Cancel),
            ["Actors:Outbound:Allow:0"] = "127.0.0.1",
        };
        await using var one = NodeProcess.Own(settings, LookupSilo.Argument);
        await using var other = NodeProcess.Own(settings, LookupSilo.Argument);
        NodeProcess[] silos = [one, other];
        await Task.WhenAll(silos.Select(silo => silo.StartAsync(Cancel)));

        var start = new { input = new LookupSilo.Company(service.Urls.Single()) };
        await Parallel.ForAsync(0, Lookups, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (number, _) =>
            await silos[number % 2].Http.OkAsync(HttpMethod.Put, $"/v1/sagas/lookup/c-{number}", start));
        foreach (var silo in silos)
        {
            var goal = Math.Min(Lookups, CountCompanies() + 50);
            await Eventually.HoldsAsync(() => CountCompanies() >= goal, "more companies are looked up", Patience);
            silo.Kill();
            await silo.StartAsync(Cancel);
        }

        await Eventually.HoldsAsync(() => CountCompanies() == Lookups, "all companies are looked up", Patience);

        var times = _arrivals.Select(arrival => arrival.At).Order().ToList();
        var spans = times.Zip(times.Skip(LookupSilo.PerSecond), Stopwatch.GetElapsedTime).ToList();
        var shortest = spans.Min();
        var report = $"{times.Count} requests in {Stopwatch.GetElapsedTime(times[0], times[^1])}. "
            + $"Eleven took at least {shortest}, from request {spans.IndexOf(shortest)} on.";
        TestContext.Current.TestOutputHelper!.WriteLine(report);
        Assert.True(shortest >= TimeSpan.FromSeconds(1), report);
    }

    private int CountCompanies() => _arrivals.DistinctBy(arrival => arrival.Id).Count();

    private async Task<WebApplication> StartServiceAsync()
    {
        var builder = WebApplication.CreateBuilder(["--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        var service = builder.Build();
        service.MapGet("/companies/{id}", (string id) =>
        {
            _arrivals.Enqueue((id, Stopwatch.GetTimestamp()));
            return new { id };
        });
        await service.StartAsync(Cancel);
        return service;
    }
}
