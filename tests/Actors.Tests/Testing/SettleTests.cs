using System.Text.Json;
using Actors.Entities.Counters;
using Actors.Leaders;
using Actors.Sagas;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Support;
using Actors.Tests.Timers;
using Microsoft.Extensions.DependencyInjection;
using Orleans.TestingHost;

namespace Actors.Tests.Testing;

public sealed class SettleTests
{
    private const int Rounds = 3;

    [Fact]
    [SecondTier]
    public async Task It_waits_for_a_chain_of_events_subscribers_sagas_and_timers()
    {
        await using var host = await ActorsTestHost.StartAsync(Configure, silo => AddRelay(silo.Services));
        await host.SettleAsync(cancellationToken: Cancel);

        await CheckChainAsync(host.Client, () => host.SettleAsync(cancellationToken: Cancel));
    }

    [Fact]
    [SecondTier]
    public async Task A_test_cluster_runs_subscribers_and_leader_services_without_a_line_for_the_client()
    {
        var builder = new InProcessTestClusterBuilder(2);
        builder.AddActors(Configure);
        builder.ConfigureSilo((_, silo) => AddRelay(silo.Services).AddLeaderService<Chief>("chief"));
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);
        await cluster.SettleAsync(cancellationToken: Cancel);
        var client = cluster.Client.GetActorsClient();

        await CheckChainAsync(client, () => cluster.SettleAsync(TimeSpan.FromMinutes(1), Cancel));

        await Eventually.HoldsAsync(async () => await client.Entities.Get<Alarm>("chief").DescribeAsync(Cancel) is not null);
    }

    [Fact]
    [SecondTier]
    public async Task The_older_test_cluster_does_too()
    {
        var builder = new TestClusterBuilder(1).AddActors(Configure).AddSiloBuilderConfigurator<WithRelay>();
        await using var cluster = builder.Build();
        await cluster.DeployAsync(Cancel);
        await cluster.SettleAsync(cancellationToken: Cancel);

        await CheckChainAsync(cluster.Client.GetActorsClient(), () => cluster.SettleAsync(TimeSpan.FromMinutes(1), Cancel));
    }

    [Fact]
    public async Task What_needs_time_or_an_operator_counts_as_settled()
    {
        await using var host = await ActorsTestHost.StartAsync(
            actors => actors.AddEntity<Alarm>().AddSaga<Patient>(),
            silo => silo.Services.AddSubscriber<Broken>("broken", options => options.On("entity/counter").FromOldest().Attempts = 1));
        await host.Client.Entities.Get<Alarm>("a").ExecuteAsync(new SetAlarm("a", 3600, new Ring("a")), cancellationToken: Cancel);
        await host.Client.Entities.Get<Counter>("c").ExecuteAsync(new Counter.Add(1), cancellationToken: Cancel);
        var saga = await host.Client.Sagas.StartAsync<Patient>("p", new Round(0), cancellationToken: Cancel);

        await host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal("never", (await saga.DescribeAsync(Cancel))!.Step);
        Assert.Null(Assert.Single((await host.Client.Subscriptions.DescribeAsync("broken", Cancel))!.Failed).RetryAt);
    }

    [Fact]
    public async Task Work_that_does_not_end_is_named()
    {
        await using var host = await ActorsTestHost.StartAsync();
        await host.Client.Subscriptions.OpenAsync("orphan", new OpenSubscription(new EventSelection("entity/counter", []), ""), Cancel);
        await host.Client.Entities.Get<Counter>("c").ExecuteAsync(new Counter.Add(1), cancellationToken: Cancel);

        var exception = await Assert.ThrowsAsync<TimeoutException>(() => host.SettleAsync(TimeSpan.FromMilliseconds(200), Cancel));

        Assert.Contains("The subscription 'orphan' has events to handle.", exception.Message, StringComparison.Ordinal);
    }

    private static void Configure(ActorsBuilder actors) => actors.AddEntity<Alarm>().AddSaga<Echo>();

    private static IServiceCollection AddRelay(IServiceCollection services)
        => services.AddSubscriber<Relay>("relay", options => options.On("entity/counter"));

    private static async Task CheckChainAsync(ActorsClient client, Func<Task> settle)
    {
        await client.Entities.Get<Counter>("rounds").ExecuteAsync(new Counter.Add(1), cancellationToken: Cancel);
        await settle();
        Assert.Equal(["1", "2", "3"], (await client.Entities.Get<Alarm>("bell").DescribeAsync(Cancel))!.State.Rung);
    }

    public sealed record Round(long Number);

    /// <summary>Starts a saga for each change of the counter.</summary>
    private sealed class Relay(ActorsClient actors) : ISubscriber
    {
        public async Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            var number = ((JsonElement)context.Data).GetProperty("value").GetInt64();
            if (number <= Rounds) await actors.Sagas.StartAsync<Echo>($"{number}", new Round(number), cancellationToken: cancellationToken);
        }
    }

    /// <summary>Sets a timer, and changes the counter again.</summary>
    [Saga("echo")]
    public sealed class Echo : SagaDefinition<Round>
    {
        protected override void Build(SagaBuilder<Round> saga) => saga
            .Pivot("set", step => step.Do<Alarm>(_ => "bell", x => new SetAlarm(x.Id, 0, new Ring(x.Id))))
            .Retriable("count", step => step.Do<Counter>(_ => "rounds", _ => new Counter.Add(1)));
    }

    [Saga("patient")]
    public sealed class Patient : SagaDefinition<Round>
    {
        protected override void Build(SagaBuilder<Round> saga) => saga.WaitFor<Round>("never", TimeSpan.FromDays(1));
    }

    private sealed class Broken : ISubscriber
    {
        public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
            => throw new InvalidOperationException("Broken.");
    }

    private sealed class Chief(ActorsClient actors) : ILeaderService
    {
        public async Task RunAsync(LeaderContext context, CancellationToken cancellationToken)
        {
            await actors.Entities.Get<Alarm>("chief").ExecuteAsync(new Ring("leads"), cancellationToken: cancellationToken);
            await Task.Delay(Timeout.Infinite, cancellationToken);
        }
    }

    private sealed class WithRelay : ISiloConfigurator
    {
        public void Configure(ISiloBuilder siloBuilder) => AddRelay(siloBuilder.Services).AddLeaderService<Chief>("chief");
    }
}
