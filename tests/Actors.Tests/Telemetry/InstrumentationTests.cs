using System.Collections.Concurrent;
using System.Diagnostics;
using Actors.Calls;
using Actors.Feed;
using Actors.Storage;
using Actors.Subscriptions;
using Actors.Telemetry;
using Actors.Testing;
using Actors.Tests.Support;
using Actors.Upgrades;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using Orleans.TestingHost;
using static Actors.Tests.Telemetry.Parcels;

namespace Actors.Tests.Telemetry;

/// <summary>A listener hears the whole process, so no other test runs beside these.</summary>
[CollectionDefinition(nameof(InstrumentationTests), DisableParallelization = true), Collection(nameof(InstrumentationTests))]
public sealed class InstrumentationTests
{
    private const string RequestSource = "Tests.Requests";

    private static readonly string[] Deliveries = ["p-box stamped", "p-box saga-completed", "p-box batch", "p reminded"];

    private readonly Parcels _parcels = new();
    private readonly ConcurrentQueue<Activity> _exported = [];

    [Theory]
    [SecondTier]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_request_is_one_trace_over_a_client_and_two_silos_and_background_work_has_none(bool addsPropagation)
    {
        var calls = new CallCounts();
        await using var cluster = CreateCluster(addsPropagation, calls);
        await cluster.DeployAsync(Cancel);
        var actors = cluster.Client.GetActorsClient();
        using var requests = new ActivitySource(RequestSource);

        var request = requests.StartActivity("request")!;
        await actors.Entities.Get<Parcel>("p").ExecuteAsync(new Post(TimeSpan.Zero), cancellationToken: Cancel);
        await using var held = await actors.Locks.AcquireAsync("held", cancellationToken: Cancel);
        request.Dispose();
        calls.Clear();
        await Eventually.HoldsAsync(() => Deliveries.All(key => _parcels.Handled.GetValueOrDefault(key) is { IsStopped: true }));
        await Eventually.HoldsAsync(() => calls.Of("Renew") > 0 && calls.Of("Sweep") > 0, "background work has run");

        var (timer, batch) = (SpanOf("timer entity/traced-parcel/remind"), SpanOf("deliver batch"));
        Assert.Equal(request.TraceId, _parcels.Handled["p-box stamped"]!.TraceId);
        Assert.Equal(request.TraceId, _parcels.Handled["p-box saga-completed"]!.TraceId);
        Assert.Equal(timer.TraceId, _parcels.Handled["p reminded"]!.TraceId);
        Assert.All([timer, batch], root => Assert.Equal(request.TraceId, Assert.Single(root.Links).Context.TraceId));
        Assert.Equal(request.TraceId, SpanOf("send entity/traced-parcel").TraceId);
        Assert.Equal(request.TraceId, SpanOf("step traced-ship/stamp").TraceId);

        ActivityTraceId[] traces = [request.TraceId, timer.TraceId, batch.TraceId];
        Assert.Equal(3, traces.Distinct().Count());
        Assert.Empty(_exported.Where(span => !traces.Contains(span.TraceId)).Select(span => span.DisplayName));
        Assert.DoesNotContain(_exported, span => span.DisplayName.Contains("Renew", StringComparison.Ordinal));

        var sent = Assert.Single(ChildrenOf(SpanOf("send entity/traced-parcel")));
        var received = Assert.Single(ChildrenOf(sent));
        Assert.Equal((ActivityKind.Client, ActivityKind.Server), (sent.Kind, received.Kind));
        Assert.DoesNotContain(ChildrenOf(received), span => span.Kind == ActivityKind.Server);
    }

    [Fact]
    public void Only_a_process_that_traces_has_the_filter_for_traces()
    {
        var services = new ServiceCollection().AddActorsClient();
        Assert.Equal(0, CountFilters());

        services.AddOpenTelemetry().WithTracing(tracing => tracing.AddActorsInstrumentation().AddActorsInstrumentation());
        Assert.Equal(1, CountFilters());

        using var outsideHost = Sdk.CreateTracerProviderBuilder().AddActorsInstrumentation().Build();
        services = new ServiceCollection().AddActorsClient();
        Assert.Equal(1, CountFilters());

        int CountFilters() => services.Count(service => service.ServiceType == typeof(IOutgoingGrainCallFilter)
            && service.ImplementationType != typeof(RepeatFilter));
    }

    [Fact]
    public void Without_a_listener_nothing_is_allocated()
    {
        const string Trace = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
        var json = $"\"{new string('a', 500)}\"";
        var plain = new FeedEvent { Cursor = "", Id = default, Kind = "", Key = "", Type = "", Version = 1, At = default, Data = json };
        FeedEvent[] events = [plain with { TraceParent = Trace }];
        Pass();

        var before = GC.GetAllocatedBytesForCurrentThread();
        Pass();

        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);

        void Pass()
        {
            Traces.Leave();
            StoredTrace.Split(json);
            _ = Metadata.Current;
            Traces.Continue(Trace, "send", "entity/note", ActivityKind.Producer)?.Dispose();
            DeliveryTrace.Start("notes", events, isBatch: false)?.Dispose();
            DeliveryTrace.Start("notes", events, isBatch: true)?.Dispose();
        }
    }

    [Fact]
    [SecondTier]
    public async Task A_test_host_stores_traces_only_while_somebody_listens_until_a_purge_and_has_metrics()
    {
        var metrics = new MeterNames();
        var all = new ReadFeed { After = "", Kind = "entity/traced-parcel" };
        await using var host = await ActorsTestHost.StartAsync(AddTo);
        using var reader = new BaseExportingMetricReader(metrics);
        using var meters = Sdk.CreateMeterProviderBuilder().AddActorsInstrumentation().AddReader(reader).Build();

        // ASP.NET Core makes such a span from a caller's header, also without a listener.
        using var request = new Activity("request") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start();
        Assert.Equal((false, false), await StoresAsync("unheard"));

        using var tracer = Sdk.CreateTracerProviderBuilder().AddActorsInstrumentation().Build();
        Assert.Equal((true, true), await StoresAsync("heard"));

        // A purge would cancel a send that is still pending, and report that in an event.
        await host.SettleAsync(cancellationToken: Cancel);
        await host.Client.Entities.Get<Parcel>("heard").PurgeAsync(cancellationToken: Cancel);
        Assert.All(await EventsOfAsync("heard"), one => Assert.Equal((FeedEvent.PurgedType, null), (one.Type, one.TraceParent)));

        meters.ForceFlush();
        Assert.Contains("Actors.Entities", metrics.Names);

        async Task<(bool OfTimer, bool OfEvent)> StoresAsync(string key)
        {
            var parcel = host.Client.Entities.Get<Parcel>(key);
            await parcel.ExecuteAsync(new Post(TimeSpan.FromDays(1)), cancellationToken: Cancel);
            await parcel.ExecuteAsync(new Stamp(), cancellationToken: Cancel);
            var store = host.Services.GetRequiredService<RecordStore>();
            var row = await store.ReadAsync(RecordKey.Create("entity/traced-parcel", key), Cancel);
            var hasTimerTrace = row.Record!.State.Contains("\"trace\"", StringComparison.Ordinal);
            return (hasTimerTrace, (await EventsOfAsync(key))[0].TraceParent is not null);
        }

        Task<List<FeedEvent>> EventsOfAsync(string key) => Eventually.ReadAsync(
            async () => (await host.Client.Events.ReadAsync(all, Cancel)).Events.Where(one => one.Key == key).ToList(),
            events => events.Count > 0);
    }

    private Activity SpanOf(string name) => _exported.First(span => span.DisplayName == name);

    private List<Activity> ChildrenOf(Activity parent) => [.. _exported.Where(span => span.ParentSpanId == parent.SpanId)];

    private InProcessTestCluster CreateCluster(bool addsPropagation, CallCounts calls)
    {
        var builder = new InProcessTestClusterBuilder(2).AddActors(AddTo);
        var silos = 0;
        builder.ConfigureSilo((_, silo) =>
        {
            // Each provider hears all hosts of the process, so only one exports. The silos are configured in parallel.
            var exports = Interlocked.Increment(ref silos) == 1;
            silo.Services.AddOpenTelemetry().WithTracing(tracing =>
            {
                tracing.AddActorsInstrumentation().AddSource(RequestSource).SetSampler(new AlwaysOnSampler());
                if (exports) tracing.AddProcessor(new SimpleActivityExportProcessor(new Exporter(_exported)));
            });
            if (addsPropagation) silo.AddActivityPropagation();
            silo.AddIncomingGrainCallFilter(calls.CountAsync);
            silo.Configuration["Actors:Leaders:Partitions:RebalanceDelay"] = "00:00:00";
            silo.Configuration["Actors:Sweeping:Period"] = "00:00:00.2";
        });
        builder.ConfigureClient(client =>
        {
            if (addsPropagation) client.AddActivityPropagation();
            client.Services.AddOpenTelemetry().WithTracing(tracing => tracing.AddActorsInstrumentation());
            _parcels.AddSubscribers(client.Services);

            // The test waits for a renewal.
            client.Services.Configure<ActorsClientOptions>(options => options.SessionTtl = TimeSpan.FromSeconds(3));
        });
        return builder.Build();
    }

    private sealed class CallCounts
    {
        private readonly ConcurrentQueue<string> _methods = [];

        internal void Clear() => _methods.Clear();

        internal int Of(string prefix) => _methods.Count(method => method.StartsWith(prefix, StringComparison.Ordinal));

        internal Task CountAsync(IIncomingGrainCallContext call)
        {
            _methods.Enqueue(call.MethodName);
            return call.Invoke();
        }
    }

    private sealed class Exporter(ConcurrentQueue<Activity> spans) : BaseExporter<Activity>
    {
        public override ExportResult Export(in Batch<Activity> batch)
        {
            foreach (var span in batch) spans.Enqueue(span);
            return ExportResult.Success;
        }
    }

    private sealed class MeterNames : BaseExporter<Metric>
    {
        internal HashSet<string> Names { get; } = [];

        public override ExportResult Export(in Batch<Metric> batch)
        {
            foreach (var metric in batch) Names.Add(metric.MeterName);
            return ExportResult.Success;
        }
    }
}
