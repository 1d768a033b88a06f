using System.Collections.Concurrent;
using System.Diagnostics;
using Actors.Sagas;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using OpenTelemetry.Trace;
using Orders;

namespace Actors.Manual.Tests.Samples;

/// <summary>Runs alone, because it sees the spans of the whole process.</summary>
[CollectionDefinition(nameof(OrdersTraceTests), DisableParallelization = true), Collection(nameof(OrdersTraceTests))]
[SecondTier]
public sealed class OrdersTraceTests(OrdersTests.Postgres postgres) : IClassFixture<OrdersTests.Postgres>
{
    [Fact]
    public async Task An_order_is_one_trace_from_its_request_to_the_subscriber_and_an_unpaid_one_ends_after_a_day()
    {
        var database = await postgres.CreateDatabaseAsync("traced");
        var spans = new Spans();
        await using var factory = new WebApplicationFactory<OrdersDb>();
        await using var app = factory.WithActorsTestHost().WithWebHostBuilder(host => host
            .UseSetting("ConnectionStrings:orders", database)
            .ConfigureServices(services => services.AddOpenTelemetry().WithTracing(tracing => tracing
                .AddAspNetCoreInstrumentation().AddSource("Npgsql").AddActorsInstrumentation().AddProcessor(spans))));
        using var http = app.CreateClient();
        await app.SettleAsync();
        spans.Ended.Clear();

        await OrdersTests.PostAsync(http, "/orders", new Order("o-1", "apple"));
        await app.SettleAsync();
        await app.GetActorsClient().Sagas.Get<Fulfil>("o-1").SignalAsync("paid", new Payment("p-1"));
        await app.SettleAsync();
        await app.AdvanceAsync(TimeSpan.FromMinutes(1));

        var request = Assert.Single(spans.Ended, span => span.DisplayName == "POST /orders");
        Assert.Contains("INSERT INTO \"Mails\"", string.Concat(spans.Ended.Select(span => span.GetTagItem("db.query.text"))));
        Assert.Empty(spans.Ended.Where(span => span.TraceId != request.TraceId).Select(span => span.DisplayName));

        await OrdersTests.PostAsync(http, "/orders", new Order("o-2", "pear"));
        await app.SettleAsync();
        await app.AdvanceAsync(TimeSpan.FromDays(2));
        Assert.Equal(SagaStatus.Compensated, (await app.GetActorsClient().Sagas.Get<Fulfil>("o-2").DescribeAsync()).Status);
    }

    private sealed class Spans : BaseProcessor<Activity>
    {
        internal ConcurrentQueue<Activity> Ended { get; } = [];

        public override void OnEnd(Activity data)
        {
            if (data.Recorded) Ended.Enqueue(data);
        }
    }
}
