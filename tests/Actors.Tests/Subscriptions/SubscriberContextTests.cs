using System.Collections.Concurrent;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using static Actors.Tests.Telemetry.Tickets;

namespace Actors.Tests.Subscriptions;

/// <summary>Subscribers run within the filters, in the context of their events.</summary>
public sealed class SubscriberContextTests
{
    private const string Name = "tenants";

    private readonly Calls _calls = new();

    [Fact]
    public async Task A_filter_that_throws_fails_the_attempt_and_the_retried_dead_letter_has_its_context()
    {
        _calls.Rejects = true;
        await using var host = await StartAsync<OneByOne>(options => options.Attempts = 1);
        await MarkAsync(host, "one", "a");
        var failed = await Copies.DeadLetterAsync(host, Name);
        Assert.Contains("Unknown tenant", failed.Error, StringComparison.Ordinal);
        Assert.Empty(_calls.Seen);

        _calls.Rejects = false;
        await host.Client.Subscriptions.ActAsync(Name, new ActOnSubscription { Verb = SubscriptionVerb.Retry }, Cancel);

        Assert.Equal("a", TenantOf(Assert.Single(await EventsAsync(host, "forwarded", count: 1)).Context));
        Assert.Equal(["OneByOne a: a"], _calls.Seen);
        var logged = host.Services.GetFakeLogCollector().GetSnapshot().Where(entry => entry.Message == OneByOne.Word);
        Assert.Contains($"Subscription:{Name} EventId:{failed.Id} Context.tenant:a", logged.Single().Scopes.Select(scope => $"{scope}"));
    }

    [Fact]
    public async Task A_batch_subscriber_gets_one_context_in_each_call()
    {
        await using var host = await StartAsync<InBatches>(options => (options.BatchSize, options.BatchWait) = (3, TimeSpan.FromHours(1)));

        foreach (var tenant in (string[])["a", "a", Nobody, "b", "b", "b"]) await MarkAsync(host, "one", tenant);

        await Eventually.HoldsAsync(() => _calls.Seen.Count == 3);
        Assert.Equal(["InBatches a: a a", "InBatches nobody: nobody", "InBatches b: b b b"], _calls.Seen);
    }

    private Task<ActorsTestHost> StartAsync<TSubscriber>(Action<SubscriberOptions> configure)
        where TSubscriber : class, ISubscriber
        => ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Ticket>(),
            silo => silo.Services.AddFakeLogging().AddSingleton(_calls).AddScoped<Tenant>().AddActorsFilter<TenantFilter>()
                .AddSubscriber<TSubscriber>(Name, options =>
                {
                    options.On(Kind).FromOldest().KeyPrefix = "one";
                    configure(options);
                }));

    private sealed class Calls
    {
        internal ConcurrentQueue<string> Seen { get; } = [];

        internal bool Rejects { get; set; }
    }

    private sealed class Tenant
    {
        internal string Label { get; set; } = "not filtered";
    }

    private sealed class TenantFilter(Tenant tenant, Calls calls) : IActorsFilter
    {
        public Task InvokeAsync(ActorsCall call, Func<Task> proceed)
        {
            if (calls.Rejects) throw new InvalidOperationException("Unknown tenant.");
            tenant.Label = $"{call.Target.Name} {TenantOf(call.Context)}";
            return proceed();
        }
    }

    private sealed class OneByOne(Tenant tenant, Calls calls, ILogger<OneByOne> logger) : ISubscriber
    {
        internal const string Word = "Forwarding a ticket";

        // Read when it is created, as the query filter of a DbContext may be.
        private readonly string _label = tenant.Label;

        public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            logger.Log(LogLevel.Warning, eventId: default, Word, exception: null, (text, _) => text);
            calls.Seen.Enqueue($"{_label}: {TenantOf(context.Context)}");
            return context.SendAsync("forwarded", new Mark("a"), cancellationToken);
        }
    }

    private sealed class InBatches(Tenant tenant, Calls calls) : IBatchSubscriber
    {
        public Task HandleAsync(IReadOnlyList<EventContext> events, CancellationToken cancellationToken)
        {
            calls.Seen.Enqueue($"{tenant.Label}: {string.Join(' ', events.Select(one => TenantOf(one.Context)))}");
            return Task.CompletedTask;
        }
    }
}
