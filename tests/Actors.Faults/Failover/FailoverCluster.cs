using System.Diagnostics;
using System.Globalization;
using System.Net.Http.Json;
using Actors.Clustering;
using Actors.Faults.Robustness;
using Actors.Tests.Support;
using Microsoft.Extensions.Options;

namespace Actors.Faults.Failover;

/// <summary>Three silos and a client with default timeouts, each on a host of its own. It needs a <see cref="Sandbox"/>.</summary>
internal sealed class FailoverCluster : IAsyncDisposable
{
    private readonly List<ServerProcess> _servers = [];
    private readonly string _journal = Path.GetTempFileName();

    internal List<NodeProcess> Silos { get; } = [];

    internal NodeProcess Client { get; private set; } = null!;

    /// <summary>The process that has last begun to lead, and when.</summary>
    internal (int ProcessId, long Since)? LastLeader => File.ReadLines(_journal).LastOrDefault()?.Split(' ') is [var process, var since]
        ? (int.Parse(process, CultureInfo.InvariantCulture), long.Parse(since, CultureInfo.InvariantCulture))
        : null;

    internal async Task StartAsync(SiloHosting hosting, ClusteringProvider membership, CancellationToken cancellationToken)
    {
        var network = await TestNetwork.CreateAsync();
        var postgres = await PostgresServer.TryStartAsync(await network.AddHostAsync(2), cancellationToken)
            ?? throw new InvalidOperationException(ServerBinaries.PostgresMissing);
        _servers.Add(postgres);
        var database = await postgres.CreateDatabaseAsync("actors", cancellationToken);
        var redis = membership == ClusteringProvider.Redis ? await StartRedisAsync(network, cancellationToken) : null;
        if (hosting == SiloHosting.Own && redis is null) await CreateTableAsync(database, cancellationToken);

        var settings = hosting == SiloHosting.Server ? ServerSettings(membership, database, redis) : OwnSettings(database, redis);
        for (var i = 0; i < 3; i++) Silos.Add(Add(FailoverHosts.SiloArgument, await network.AddHostAsync(11 + i)));
        Client = Add(FailoverHosts.ClientArgument, await network.AddHostAsync(21));
        foreach (var node in Silos.Append(Client)) await node.StartAsync(cancellationToken);

        NodeProcess Add(string argument, ServerPlace place)
        {
            var node = NodeProcess.Own(settings, place, argument, $"{hosting}");
            node.Set("Actors:Client:CallTimeout", $"{new ActorsClientOptions().CallTimeout}");
            node.Set("Failover:Url", node.Url);
            node.Set("Failover:Address", place.Address);
            node.Set(Billing.JournalSetting, _journal);
            node.Set("Logging:LogLevel:Microsoft.AspNetCore", "Warning");
            node.Set("Logging:LogLevel:Actors.Calls", "Debug");
            node.Set("Logging:LogLevel:Actors.ActorsClient", "Debug");
            node.Set("Logging:LogLevel:Orleans.Runtime.MembershipService.MembershipTableManager", "Information");
            node.Set("Logging:Console:FormatterName", "simple");
            node.Set("Logging:Console:FormatterOptions:SingleLine", "true");
            node.Set("Logging:Console:FormatterOptions:TimestampFormat", "HH:mm:ss.fff ");
            _servers.Insert(0, node);
            return node;
        }
    }

    /// <summary>Returns the calls that the processes have begun since the last time, when those have ended.</summary>
    internal async Task<List<CallResult>> TakeCallsAsync(NodeProcess? without, CancellationToken cancellationToken)
    {
        var reports = await Task.WhenAll(Silos.Append(Client).Where(node => node != without).Select(async node =>
        {
            using var response = await node.Http.PostAsync("/load", content: null, cancellationToken);
            var calls = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<CallResult[]>(cancellationToken);
            return calls!.Select(call => call with { Kind = $"{call.Kind} from {(node == Client ? "the client" : "a silo")}" });
        }));
        return [.. reports.SelectMany(calls => calls)];
    }

    /// <summary>Returns how long after a moment another process has begun to lead.</summary>
    internal async Task<TimeSpan> AwaitNewLeaderAsync(long after)
    {
        await Eventually.HoldsAsync(() => LastLeader?.Since > after);
        return Stopwatch.GetElapsedTime(after, LastLeader!.Value.Since);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _servers) await server.DisposeAsync();
        File.Delete(_journal);
    }

    private static Dictionary<string, string> ServerSettings(ClusteringProvider membership, string database, string? redis)
    {
        var settings = new Dictionary<string, string>
        {
            ["Actors:Clustering:Provider"] = $"{membership}",
            ["Actors:Storage:Provider"] = "Postgres",
            ["ConnectionStrings:actors-postgres"] = database,
        };
        if (redis is not null) settings["ConnectionStrings:actors-redis"] = redis;
        return settings;
    }

    private static Dictionary<string, string> OwnSettings(string database, string? redis)
    {
        var settings = new Dictionary<string, string> { ["Failover:Postgres"] = database };
        if (redis is not null) settings["Failover:Redis"] = redis;
        return settings;
    }

    private static async Task CreateTableAsync(string database, CancellationToken cancellationToken)
    {
        await using var membership = new PostgresMembership(Options.Create(new ClusteringOptions { Postgres = database }));
        await using var connection = await membership.Source.OpenConnectionAsync(cancellationToken);
        await PostgresMembershipSchema.MigrateAsync(connection, cancellationToken);
    }

    private async Task<string> StartRedisAsync(TestNetwork network, CancellationToken cancellationToken)
    {
        var redis = await RedisServer.TryStartAsync(await network.AddHostAsync(3), cancellationToken)
            ?? throw new InvalidOperationException(ServerBinaries.RedisMissing);
        _servers.Add(redis);
        return redis.ConnectionString;
    }
}
