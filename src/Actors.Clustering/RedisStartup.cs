using Actors.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using StackExchange.Redis;

namespace Actors.Clustering;

/// <summary>Prepares Redis before a silo joins: waits for it, and refuses a server that may lose the membership table.</summary>
internal sealed partial class RedisStartup(IOptions<ClusteringOptions> options, TimeProvider time, ILogger<RedisStartup> logger)
    : StartupStep
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    private readonly ConfigurationOptions _redis = Configure(options.Value.Redis!);

    protected override async Task PrepareAsync(CancellationToken cancellationToken)
    {
        var redis = await ConnectAsync(cancellationToken).ConfigureAwait(false);
        await using (redis.ConfigureAwait(false)) await CheckAsync(redis).ConfigureAwait(false);
    }

    private async Task<ConnectionMultiplexer> ConnectAsync(CancellationToken cancellationToken)
    {
        var started = time.GetTimestamp();
        for (var attempt = 0; ; attempt++)
        {
            try
            {
                return await ConnectionMultiplexer.ConnectAsync(_redis).WaitAsync(cancellationToken).ConfigureAwait(false);
            }
            catch (RedisConnectionException exception)
            {
                if (RedisFaults.Explain(exception, Place) is { } definite) throw new ActorsSetupException(definite, exception);
                if (time.GetElapsedTime(started) >= options.Value.StartTimeout)
                {
                    throw new ActorsSetupException(
                        $"Redis at {Place} cannot be reached (waited {options.Value.StartTimeout.TotalSeconds:0} s, Actors:Clustering:StartTimeout). "
                        + "Check that it is running, and check ConnectionStrings:actors_redis (ConnectionStrings__actors_redis).",
                        exception)
                    { IsTransient = true };
                }

                if (attempt == 0) LogWaiting(logger, Place, options.Value.StartTimeout);
            }

            await Task.Delay(Pause, time, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task CheckAsync(ConnectionMultiplexer redis)
    {
        var servers = redis.GetServers().Where(server => server.IsConnected).ToList();
        if (!servers.Exists(server => !server.IsReplica))
        {
            throw new ActorsSetupException(
                $"Redis at {Place} is a replica, which accepts no writes. "
                + "Set ConnectionStrings:actors_redis (ConnectionStrings__actors_redis) to the primary.")
            { IsTransient = true };
        }

        await CheckDatabaseAsync(redis).ConfigureAwait(false);
        var faults = new List<string>();
        foreach (var server in servers.Where(server => !server.IsReplica)) faults.AddRange(await FaultsAsync(server).ConfigureAwait(false));
        if (faults.Count == 0) return;
        if (options.Value.AllowUnsafe)
        {
            foreach (var fault in faults) LogUnsafe(logger, Place, fault);
            return;
        }

        throw new ActorsSetupException(string.Join('\n', faults.Select(fault =>
            $"Redis at {Place} is not safe for membership: {fault}. To use it anyway, set Actors:Clustering:AllowUnsafe (Actors__Clustering__AllowUnsafe) to true.")));
    }

    private async Task CheckDatabaseAsync(ConnectionMultiplexer redis)
    {
        if (_redis.DefaultDatabase is not (> 0 and { } number)) return;
        try
        {
            await redis.GetDatabase(0).ExecuteAsync("SELECT", number).ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is RedisServerException or RedisCommandException)
        {
            var fault = RedisFaults.Explain(exception, Place) ?? $"Redis at {Place} refuses the database {number}: {exception.Message}";
            throw new ActorsSetupException(fault, exception) { IsTransient = RedisFaults.IsBusy(exception) };
        }
    }

    private async Task<List<string>> FaultsAsync(IServer server)
    {
        try
        {
            var info = await server.InfoAsync().ConfigureAwait(false);
            return RedisState.Faults(info.SelectMany(section => section).DistinctBy(line => line.Key).ToDictionary());
        }
        catch (RedisServerException exception) when (RedisFaults.IsBusy(exception))
        {
            throw new ActorsSetupException($"Redis at {Place} cannot be used yet: {exception.Message}", exception) { IsTransient = true };
        }
        catch (RedisServerException exception)
        {
            return [$"its state cannot be read ({exception.Message}); allow the user to run INFO"];
        }
    }

    private string Place => RedisAddress.Place(options.Value.Redis!);

    private static ConfigurationOptions Configure(string redis)
    {
        var options = RedisAddress.Read(redis);
        // The client tries once and throws, because ConnectAsync does the retries.
        options.AbortOnConnectFail = true;
        options.ConnectRetry = 1;
        // The client requires this for INFO, although INFO only reads.
        options.AllowAdmin = true;
        return options;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Redis at {Place} cannot be reached yet. Waiting for up to {Timeout}.")]
    private static partial void LogWaiting(ILogger logger, string place, TimeSpan timeout);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Redis at {Place} is not safe for membership: {Fault}. It is used anyway because Actors:Clustering:AllowUnsafe is set.")]
    private static partial void LogUnsafe(ILogger logger, string place, string fault);
}

/// <summary>Checks the output of INFO for settings that may lose the membership table.</summary>
internal static class RedisState
{
    /// <summary>Returns the reasons why the table is not safe, or none if it is.</summary>
    internal static List<string> Faults(Dictionary<string, string> info)
    {
        var faults = new List<string>();

        // The volatile-... policies evict only keys that expire, and the table does not.
        if (info.GetValueOrDefault("maxmemory_policy") is { } policy && policy.StartsWith("allkeys", StringComparison.Ordinal))
        {
            faults.Add($"its maxmemory-policy is {policy}, so it may evict the membership table. Use noeviction or a volatile policy");
        }

        if (info.GetValueOrDefault("aof_enabled") == "0")
        {
            faults.Add(
                "it has no append-only file (appendonly no), so a restart loses the membership table. Set appendonly yes. "
                + "If the service has no such setting, set Actors:Clustering:Provider (Actors__Clustering__Provider) to Postgres");
        }

        return faults;
    }
}
