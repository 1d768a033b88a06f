using System.Globalization;
using System.Net;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;
using Orleans.Configuration;

namespace Actors.Benchmarks.Clusters;

/// <summary>A cluster of so many silos, a front end before it, and an Orleans client in this process. Its state is in databases of its own.</summary>
internal sealed class ClusterSide : IAsyncDisposable
{
    /// <summary>
    /// Silos that share a machine are told their share of its cores, as a container's limit would: a runtime that takes all of them for
    /// its own keeps that many threads busy, and the silos push each other off the cores.
    /// </summary>
    internal const string Processors = "DOTNET_PROCESSOR_COUNT";

    private readonly IReadOnlyList<string> _databases;
    private readonly List<NodeProcess> _silos = [];
    private NodeProcess? _front;
    private IHost? _client;

    private ClusterSide(IReadOnlyList<string> databases) => _databases = databases;

    internal int Silos => _silos.Count;

    internal ActorsClient Client => _client!.Services.GetRequiredService<ActorsClient>();

    internal IGrainFactory Grains => _client!.Services.GetRequiredService<IGrainFactory>();

    internal HttpClient Front => _front!.Http;

    /// <summary>Its own processes, by what they are.</summary>
    internal IReadOnlyList<(string Name, ServerProcess Process)> Processes
        => _front is null ? SiloProcesses : [.. SiloProcesses, ("front end", _front)];

    private IReadOnlyList<(string Name, ServerProcess Process)> SiloProcesses => [.. _silos.Select(silo => ("silo", (ServerProcess)silo))];

    /// <summary>Starts silos on a new database, and a front end.</summary>
    internal static async Task<ClusterSide> StartAsync(int silos, RedisServer redis, PostgresServer postgres, CancellationToken cancellationToken)
    {
        var cluster = $"bench-{silos}";
        var database = await postgres.CreateDatabaseAsync(cluster, cancellationToken);
        var runtime = new Dictionary<string, string> { [Processors] = $"{Math.Max(1, Environment.ProcessorCount / silos)}" };
        return await StartAsync(cluster, silos, redis, [database], runtime, hasFront: true, cancellationToken);
    }

    /// <summary>Starts silos on empty databases. Only the silos get the variables in <paramref name="runtime"/>.</summary>
    internal static async Task<ClusterSide> StartAsync(
        string cluster, int silos, RedisServer redis, IReadOnlyList<string> databases, IReadOnlyDictionary<string, string> runtime, bool hasFront,
        CancellationToken cancellationToken)
    {
        var side = new ClusterSide(databases);
        try
        {
            var settings = new Dictionary<string, string>
            {
                ["Actors:ClusterId"] = cluster,
                ["Actors:Clustering:Provider"] = "Redis",
                ["Actors:Storage:Provider"] = "Postgres",
                ["ConnectionStrings:actors-redis"] = redis.ConnectionString,
            };
            for (var i = 0; i < databases.Count; i++) settings[$"Actors:Storage:Databases:{i}"] = databases[i];
            var gateways = new List<IPEndPoint>();
            for (var i = 0; i < silos; i++)
            {
                gateways.Add(new IPEndPoint(IPAddress.Loopback, LoopbackPorts.Next()));
                settings["Actors:Silo:GatewayPort"] = gateways[^1].Port.ToString(CultureInfo.InvariantCulture);
                side._silos.Add(await NodeProcess.StartSiloAsync(settings.Concat(runtime).ToDictionary(), cancellationToken));
            }

            if (hasFront) side._front = await NodeProcess.StartWebAsync(settings, cancellationToken);
            var builder = Host.CreateApplicationBuilder();
            builder.Logging.SetMinimumLevel(LogLevel.Error);
            builder.Services.AddActorsClient();
            builder.UseOrleansClient(client =>
            {
                client.UseStaticClustering([.. gateways]);
                client.Configure<ClusterOptions>(options => (options.ClusterId, options.ServiceId) = (cluster, "actors"));
            });
            side._client = builder.Build();
            await side._client.StartAsync(cancellationToken);
            return side;
        }
        catch
        {
            await side.DisposeAsync();
            throw;
        }
    }

    /// <summary>How many commits the silos have sent, by their own meters.</summary>
    internal async Task<long> CommitsAsync(CancellationToken cancellationToken) => (await ReadCommitsAsync(cancellationToken)).Count;

    /// <summary>The silos' commits so far, and the time from sending them to their responses.</summary>
    internal async Task<(long Count, double Seconds)> ReadCommitsAsync(CancellationToken cancellationToken)
    {
        var lines = new List<string>();
        foreach (var silo in _silos)
        {
            lines.AddRange((await silo.Http.GetStringAsync(new Uri("/metrics", UriKind.Relative), cancellationToken)).Split('\n'));
        }

        return ((long)Total("actors_store_batch_size", "_count"), Total("actors_store_commit_duration", "_sum"));

        double Total(string metric, string series) => lines
            .Where(line => line.StartsWith(metric, StringComparison.Ordinal) && line.Contains(series, StringComparison.Ordinal))
            .Sum(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
    }

    /// <summary>The sum of all counters: read from the databases, past the silos.</summary>
    internal Task<long> SumAsync(CancellationToken cancellationToken) => SumOverDatabasesAsync(
        "select coalesce(sum((state::jsonb -> 'state' ->> 'value')::bigint), 0)::bigint from actors.record where kind = 'entity/counter'", cancellationToken);

    /// <summary>The silos' open connections to all databases.</summary>
    internal Task<long> ConnectionsAsync(CancellationToken cancellationToken) => SumOverDatabasesAsync(
        "select count(*) from pg_stat_activity where datname = current_database() and starts_with(application_name, 'actors')", cancellationToken);

    public async ValueTask DisposeAsync()
    {
        if (_client is not null) await _client.StopAsync();
        _client?.Dispose();
        if (_front is not null) await _front.DisposeAsync();
        foreach (var silo in _silos) await silo.DisposeAsync();
    }

    private async Task<long> SumOverDatabasesAsync(string sql, CancellationToken cancellationToken)
    {
        var sum = 0L;
        foreach (var database in _databases)
        {
            await using var connection = new NpgsqlConnection(database + ";Pooling=false");
            await connection.OpenAsync(cancellationToken);
            await using var command = new NpgsqlCommand(sql, connection);
            sum += (long)(await command.ExecuteScalarAsync(cancellationToken))!;
        }

        return sum;
    }
}
