using System.Diagnostics;
using Actors.EntityFrameworkCore;
using OpenTelemetry;
using OpenTelemetry.Trace;

namespace Actors.Tests.EntityFramework;

public sealed class OutboxSpanTests
{
    [Fact]
    public void A_sampler_that_ignores_parents_exports_no_query_of_the_relay()
    {
        using var driver = new ActivitySource($"driver-{Guid.NewGuid():N}");
        var exported = new Exported(driver);
        using var tracing = Trace(exported, driver.Name);

        using (OutboxInstruments.HideQueries())
        {
            using var query = driver.StartActivity("poll");
            using var nested = driver.StartActivity("connect");
        }

        driver.StartActivity("own")!.Dispose();

        Assert.Equal(["own"], exported.Names);
    }

    [Fact]
    public void A_delivery_names_its_messaging_system()
    {
        using var tracing = Trace(new Exported(source: null), OutboxInstruments.Name);
        var trace = $"00-{ActivityTraceId.CreateRandom()}-{ActivitySpanId.CreateRandom()}-01";

        using var delivery = OutboxInstruments.StartDelivery(new OutboxMessage(), trace);

        Assert.Equal("actors", delivery!.GetTagItem("messaging.system"));
        Assert.Equal("deliver", delivery.GetTagItem("messaging.operation.name"));
    }

    private static TracerProvider Trace(Exported exported, string source) => Sdk.CreateTracerProviderBuilder()
        .AddSource(OutboxInstruments.Name, source)
        .SetSampler(new AlwaysOnSampler())
        .AddProcessor(new SimpleActivityExportProcessor(exported))
        .Build();

    private sealed class Exported(ActivitySource? source) : BaseExporter<Activity>
    {
        internal List<string> Names { get; } = [];

        public override ExportResult Export(in Batch<Activity> batch)
        {
            foreach (var span in batch)
            {
                if (span.Source == source) Names.Add(span.OperationName);
            }

            return ExportResult.Success;
        }
    }
}
