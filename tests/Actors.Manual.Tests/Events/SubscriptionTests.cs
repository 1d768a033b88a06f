using System.Collections.Concurrent;
using System.Net.Http.Json;
using System.Text.Json;
using Actors.Entities.Counters;
using Actors.Manual.Tests.Entities;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Manual.Tests.Events;

/// <summary>The examples of docs/subscriptions.md.</summary>
[SecondTier]
public sealed class SubscriptionTests
{
    [Fact]
    public async Task A_registered_subscriber_counts_each_payment()
    {
        string[] args = ["--urls=http://127.0.0.1:0", "--Actors:Storage:Provider=Memory", "--Logging:LogLevel:Default=None"];
        var builder = WebApplication.CreateBuilder(args);
        builder.AddActorsServer(actors => actors.AddEntity<Wallet>());
        builder.Services.AddSubscriber<RevenueCounter>("count-revenue", options => options.On<Wallet, Paid>().FromOldest());

        var app = builder.Build();
        app.MapPost("/wallets/{id}/deposits", (string id, Deposit deposit, ActorsClient actors)
            => actors.Entities.Get<Wallet>(id).ExecuteAsync(deposit));
        app.MapPost("/wallets/{id}/payments", (string id, Pay pay, ActorsClient actors)
            => actors.Entities.Get<Wallet>(id).ExecuteAsync(pay));

        await using var server = new ExampleServer(app);
        await app.StartAsync();
        using var http = new HttpClient { BaseAddress = new Uri(app.Urls.Single()) };
        using var deposited = await http.PostAsJsonAsync("/wallets/ada/deposits", new { cents = 500 });
        using var paid = await http.PostAsJsonAsync("/wallets/ada/payments", new { shop = "bakery", cents = 300 });
        await PayAsync(server.Client, "bob");

        Assert.Equal("200", await paid.Content.ReadAsStringAsync());
        var revenue = server.Client.Entities.Get<Counter>("bakery");
        await Eventually.ReadAsync(() => revenue.ExecuteAsync(new Counter.Get()), total => total.Value == 600);
    }

    [Fact]
    public async Task Events_that_are_selected_by_name_arrive_as_JSON()
    {
        await using var server = await ExampleServer.StartAsync(builder =>
        {
            builder.AddActorsServer(actors => actors.AddEntity<Wallet>());
            builder.Services.AddSingleton<Auditor>();
            builder.Services.AddSubscriber<Auditor>("audit", options =>
            {
                options.On("entity/wallet").On("saga", "saga-stuck", "saga-terminated").FromOldest();
                options.Attempts = 20;
            });
        });

        await PayAsync(server.Client, "ada");

        var received = server.Services.GetRequiredService<Auditor>().Received;
        await Eventually.HoldsAsync(() => !received.IsEmpty);
        Assert.Equal("bakery", Assert.IsType<JsonElement>(received.First()).GetProperty("shop").GetString());
    }

    [Fact]
    public async Task A_consumer_pulls_and_acknowledges_events()
    {
        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Wallet>());
        var actors = host.Client;
        await PayAsync(actors, "ada");

        var payments = new EventSelection("entity/wallet", ["paid"]);
        await actors.Subscriptions.OpenAsync("receipts", new OpenSubscription(payments, From: "") { To = new() { IsPulled = true } });

        var events = await actors.Subscriptions.PullAsync("receipts", max: 10, wait: TimeSpan.FromSeconds(30));
        var outcome = new AcknowledgeEvents(Handled: [.. events.Select(received => received.Id)], Failed: []);
        int acknowledged = await actors.Subscriptions.AcknowledgeAsync("receipts", outcome);

        Assert.Equal(1, acknowledged);
    }

    [Fact]
    public async Task An_operator_pauses_and_deletes_a_subscription()
    {
        await using var host = await ActorsTestHost.StartAsync();
        var actors = host.Client;
        var documents = new EventSelection("entity/document", []);
        await actors.Subscriptions.OpenAsync("receipts", new OpenSubscription(documents, From: "") { To = new() { IsPulled = true } });

        await actors.Subscriptions.ActAsync("receipts", new ActOnSubscription { Verb = SubscriptionVerb.Pause, Reason = "No paper." });
        var receipts = await actors.Subscriptions.DescribeAsync("receipts");        // Status, Lag and Failed.
        var page = await actors.Subscriptions.ListAsync(new ListSubscriptions());
        await actors.Subscriptions.DeleteAsync("receipts");                         // A running subscriber creates it again.

        Assert.Equal(SubscriptionStatus.Paused, receipts?.Status);
        Assert.Equal("receipts", Assert.Single(page.Items).Name);
        Assert.Null(await actors.Subscriptions.DescribeAsync("receipts"));
    }

    private static async Task PayAsync(ActorsClient actors, string id)
    {
        var wallet = actors.Entities.Get<Wallet>(id);
        await wallet.ExecuteAsync(new Deposit(500));
        await wallet.ExecuteAsync(new Pay("bakery", 300));
    }

    private sealed class Auditor : ISubscriber
    {
        internal ConcurrentQueue<object> Received { get; } = new();

        public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            Received.Enqueue(context.Data);
            return Task.CompletedTask;
        }
    }
}
