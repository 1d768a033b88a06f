using Actors.Subscriptions;
using Actors.Tests.Support.Histories;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using StackExchange.Redis;

namespace Actors.Faults.Robustness;

/// <summary>
/// Handles the events of counters in a process of its own, and writes down each that it has handled. Now and then it fails, and the events of some
/// counters fail until somebody mends their cause.
/// </summary>
internal sealed class SubscriberWorker(HistoryLog log, string folder) : Actors.Subscriptions.ISubscriber
{
    internal const string Argument = "subscriber-worker";
    internal const string Subscription = "follow-counters";
    internal const string Kind = "entity/counter";

    private const int FirstBad = 20;
    private const int Hiccup = 200;
    private static readonly string[] Bad = [CounterWorkload.Name(3), CounterWorkload.Name(17)];

    /// <summary>Why some events fail: a file that is there.</summary>
    internal static string Cause(string folder) => Path.Combine(folder, "bad-counters");

    /// <summary>Works until it is killed. Takes the folder of histories, its own name, a seed and the address of Redis.</summary>
    internal static async Task<int> RunAsync(string[] args)
    {
        using var log = new HistoryLog(args[0], args[1]);
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.SetMinimumLevel(LogLevel.Critical);
        builder.UseOrleansClient(client =>
        {
            client.Configure<ClusterOptions>(options => (options.ClusterId, options.ServiceId) = ("actors", "actors"));
            client.Configure<GatewayOptions>(options => options.GatewayListRefreshPeriod = TimeSpan.FromSeconds(2));
            client.UseRedisClustering(options => options.ConfigurationOptions = ConfigurationOptions.Parse(args[3]));
        });
        builder.Services.AddActorsClient();
        builder.Services.AddSingleton(new SubscriberWorker(log, args[0]));
        builder.Services.AddSubscriber<SubscriberWorker>(Subscription, options =>
        {
            options.On(Kind).FromOldest();
            options.Attempts = 2;
        });
        await builder.Build().RunAsync();
        return 0;
    }

    public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
    {
        var received = context.Event;

        // Two in a row make a dead letter, which nobody would retry after the cause was mended.
        if (Random.Shared.Next(Hiccup) == 0 && File.Exists(Cause(folder))) throw new InvalidDataException("This is tried again.");
        if (received.Version >= FirstBad && Bad.Contains(received.Key) && File.Exists(Cause(folder))) throw new InvalidDataException("This fails until it is mended.");
        log.Note(HistoryActions.Handle, received.Key, received.Version);
        return Task.CompletedTask;
    }
}
