using System.Diagnostics;
using System.Threading.RateLimiting;
using Actors.RateLimits;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using RedisRateLimiting;
using StackExchange.Redis;
using static System.FormattableString;

namespace Actors.Benchmarks.RateLimits;

/// <summary>Our limiter beside RedisRateLimiting, each with its server in another process; then many keys in a heap of 256 MB.</summary>
internal static class RateLimitBench
{
    private const int Callers = 64;
    private const int Rounds = 3;
    private const int Limit = 100;
    private const int HeapBytes = 256 * 1024 * 1024;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <summary>Returns whether all keys were kept.</summary>
    internal static async Task<bool> RunAsync(BenchOptions options, CancellationToken cancellationToken)
    {
        var gateway = LoopbackPorts.Next();
        var settings = new Dictionary<string, string>
        {
            ["Actors:Silo:GatewayPort"] = $"{gateway}",
            ["DOTNET_GCHeapHardLimit"] = $"0x{HeapBytes:x}",
        };
        await using var silo = await NodeProcess.StartSiloAsync(settings, cancellationToken);
        var builder = Host.CreateApplicationBuilder(["--Actors:Client:AttemptTimeout=10s"]);
        builder.Logging.SetMinimumLevel(LogLevel.Error);
        builder.Services.AddActorsClient();
        builder.UseOrleansClient(client => client.UseLocalhostClustering(gateway, "actors", "actors"));
        using var host = builder.Build();
        await host.StartAsync(cancellationToken);
        var limits = host.Services.GetRequiredService<ActorsClient>().RateLimits;

        await CompareAsync(limits, options.Length, cancellationToken);
        var areKept = await FillAsync(limits, silo, options.Records ?? 1_000_000, cancellationToken);
        await host.StopAsync(cancellationToken);
        return areKept;
    }

    private static async Task CompareAsync(RateLimitClient limits, TimeSpan length, CancellationToken cancellationToken)
    {
        await using var server = await RedisServer.TryStartAsync(cancellationToken)
            ?? throw new InvalidOperationException(ServerBinaries.RedisMissing);
        await using var redis = await ConnectionMultiplexer.ConnectAsync(server.ConnectionString);

        // The peer's best case: its log of writes is off, as ours has none.
        await using (var admin = await ConnectionMultiplexer.ConnectAsync($"{server.ConnectionString},allowAdmin=true"))
        {
            await admin.GetServers()[0].ConfigSetAsync("appendonly", "no");
        }

        var limit = new RateLimit("bench", Limit, Period) { AllowWhenUnavailable = false };
        var bucket = new RedisTokenBucketRateLimiterOptions
        {
            ConnectionMultiplexerFactory = () => redis,
            TokenLimit = Limit,
            TokensPerPeriod = Limit,
            ReplenishmentPeriod = Period,
        };
        var window = new RedisFixedWindowRateLimiterOptions
        {
            ConnectionMultiplexerFactory = () => redis,
            PermitLimit = Limit,
            Window = Period,
        };
        (string Name, Func<string, RateLimiter> Create)[] sides =
        [
            ("ours", key => limits.CreateLimiter(limit, key)),
            ("RedisRateLimiting, token bucket", key => new RedisTokenBucketRateLimiter<string>(key, bucket)),
            ("RedisRateLimiting, fixed window", key => new RedisFixedWindowRateLimiter<string>(key, window)),
        ];
        var limiters = sides.Select(side => Enumerable.Range(0, 1000).Select(key => side.Create($"user-{key}")).ToArray()).ToList();

        // The sides take turns, so that a busy moment of the machine does not hit only one. The first round warms up.
        var results = new List<(int Side, double Rate, double Allowed)>();
        for (var round = 0; round <= Rounds; round++)
        {
            for (var side = 0; side < sides.Length; side++)
            {
                var (rate, allowed) = await MeasureAsync(limiters[side], length, cancellationToken);
                if (round > 0) results.Add((side, rate, allowed));
            }
        }

        Console.WriteLine($"| {Callers} callers, 1,000 keys | decisions per second, median | lowest | highest | allowed |");
        Console.WriteLine("|---|--:|--:|--:|--:|");
        foreach (var side in results.GroupBy(result => result.Side))
        {
            var rates = side.Select(result => result.Rate).Order().ToList();
            var allowed = side.Average(result => result.Allowed);
            Console.WriteLine(
                Invariant($"| {sides[side.Key].Name} | {rates[Rounds / 2]:N0} | {rates[0]:N0} | {rates[^1]:N0} | {allowed:P0} |"));
        }
    }

    private static async Task<(double Rate, double Allowed)> MeasureAsync(
        RateLimiter[] limiters, TimeSpan length, CancellationToken cancellationToken)
    {
        long decisions = 0;
        long allowed = 0;
        var clock = Stopwatch.StartNew();
        await Task.WhenAll(Enumerable.Range(0, Callers).Select(_ => Task.Run(CallAsync, cancellationToken)));
        return (decisions / clock.Elapsed.TotalSeconds, (double)allowed / decisions);

        async Task CallAsync()
        {
            while (clock.Elapsed < length)
            {
                using var lease = await limiters[Random.Shared.Next(limiters.Length)].AcquireAsync(1, CancellationToken.None);

                // A fallback is no decision, and would be much quicker than one.
                if (lease.TryGetMetadata(MetadataName.ReasonPhrase, out var reason)) throw new InvalidOperationException(reason);
                Interlocked.Increment(ref decisions);
                if (lease.IsAcquired) Interlocked.Increment(ref allowed);
            }
        }
    }

    /// <summary>Each key has one permit a day. It is refused the second only if the silo still has its bucket.</summary>
    private static async Task<bool> FillAsync(RateLimitClient limits, NodeProcess silo, int keys, CancellationToken cancellationToken)
    {
        var daily = new RateLimit("daily", 1, TimeSpan.FromDays(1));
        var allowed = await CountAsync(isAllowed: true);
        var refused = await CountAsync(isAllowed: false);
        using var process = Process.GetProcessById(silo.ProcessId);
        Console.WriteLine();
        Console.WriteLine("| keys in a heap of 256 MB | allowed once | then refused | silo's resident memory, MiB |");
        Console.WriteLine("|--:|--:|--:|--:|");
        Console.WriteLine(Invariant($"| {keys:N0} | {allowed:N0} | {refused:N0} | {process.WorkingSet64 >> 20} |"));
        return allowed == keys && refused == keys;

        async Task<int> CountAsync(bool isAllowed)
        {
            var count = 0;
            var parallel = new ParallelOptions { MaxDegreeOfParallelism = 1024, CancellationToken = cancellationToken };
            await Parallel.ForAsync(0, keys, parallel, async (key, cancel) =>
            {
                var decision = await limits.AcquireAsync(daily, $"user-{key}", 1, cancel);
                if (decision.Failure is null && decision.IsAllowed == isAllowed) Interlocked.Increment(ref count);
            });
            return count;
        }
    }
}
