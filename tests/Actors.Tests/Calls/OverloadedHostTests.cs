using Actors.Calls;
using Actors.Entities;
using Actors.Entities.Counters;
using Actors.Sagas;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Requests;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Calls;

/// <summary>What a host refuses, and what it goes on with, while its client's queue is full and never moves.</summary>
public sealed class OverloadedHostTests
{
    private static TimeSpan Limit => Eventually.DefaultTimeout;

    [Fact]
    [SecondTier]
    public async Task New_work_is_refused_and_accepted_work_goes_on()
    {
        var congestion = new Congestion();
        await using var host = await StartAsync(congestion.Admission);
        var (entities, sagas) = (host.Client.Entities, host.Client.Sagas);
        var cached = new ReadOptions { MaxAge = TimeSpan.FromMinutes(5) };
        await entities.ReadAsync("counter", "cached", cached, Cancel);
        var saga = await sagas.StartAsync<Paying>("accepted", new Go(), cancellationToken: Cancel);
        await congestion.OverloadAsync();

        await AssertRefusedAsync(entities.Get<Counter>("new").ExecuteAsync(new Counter.Add(1), cancellationToken: Cancel));
        await AssertRefusedAsync(entities.DescribeAsync("counter", "new", Cancel));
        await AssertRefusedAsync(sagas.StartAsync<Paying>("new", new Go(), cancellationToken: Cancel));
        await AssertRefusedAsync(saga.SignalAsync("go", new Go(), Cancel));
        var commands = await entities.ExecuteManyAsync([BatchCommand.For("new", new Counter.Add(1))], Cancel).WaitAsync(Limit, Cancel);
        BatchRead[] items = [new("counter", "cached", cached), new("counter", "new")];
        var reads = await entities.ReadManyAsync(items, Cancel).WaitAsync(Limit, Cancel);
        Assert.Equal(ActorsErrorCode.Overloaded, commands[0].Error?.Code);
        Assert.Equal([null, ActorsErrorCode.Overloaded], reads.Select(read => read.Error?.Code));

        // The body is not even read.
        Assert.Equal(503, (await HttpNode.SendAsync(host, HttpMethod.Post, "/v1/batch/execute", "no JSON")).Status);
        Assert.Equal(201, (await HttpNode.SendAsync(host, HttpMethod.Post, "/v1/locks/open/leases", """{"owner":"test"}""")).Status);

        // As if another process sent the signal, and looked.
        Admission.Exempt();
        await saga.SignalAsync("go", new Go(), Cancel);
        await Eventually.HoldsAsync(async () => await entities.DescribeAsync("counter", "handled", Cancel) is not null);
        Assert.Null(await entities.DescribeAsync("counter", "new", Cancel));
    }

    [Theory]
    [SecondTier]
    [InlineData("POST", "counter", "/v1/entities/counter/{id}/commands/add")]
    [InlineData("PUT", "paying", "/v1/sagas/paying/{id}")]
    public async Task A_request_for_a_hot_record_is_refused_before_its_body_is_read(string method, string type, string path)
    {
        var congestion = new Congestion { Hot = new CallTarget(type, "hot") };
        await using var host = await StartAsync(congestion.Admission);
        await congestion.OverloadAsync();

        Assert.Equal((503, 400), (await StatusOfAsync("hot"), await StatusOfAsync("other")));

        async Task<int> StatusOfAsync(string id)
        {
            var ofRecord = path.Replace("{id}", id, StringComparison.Ordinal);
            return (await HttpNode.SendAsync(host, new HttpMethod(method), ofRecord, "no JSON")).Status;
        }
    }

    private static Task<ActorsTestHost> StartAsync(Admission admission) => ActorsTestHost.StartAsync(
        actors => actors.AddSaga<Paying>(),
        silo => silo.Services
            .AddSubscriber<Handler>("after", options => options.On("saga", "saga-completed"))
            .AddSingleton<Till>()
            .AddSingleton(provider => new GrainCalls(
                provider.GetRequiredService<IGrainFactory>(), Options.Create(new ActorsClientOptions()), TimeProvider.System)
            {
                Admission = admission,
            })
            .AddSingleton(provider => new ActorsClient(provider.GetRequiredService<GrainCalls>(), TimeProvider.System)));

    private static async Task AssertRefusedAsync(Task call)
        => Assert.Equal(ActorsErrorCode.Overloaded, (await Assert.ThrowsAsync<ActorsException>(() => call.WaitAsync(Limit, Cancel))).Code);

    internal sealed record Go;

    internal sealed class Till(ActorsClient actors)
    {
        internal Task<CounterValue> AddAsync(string id, CancellationToken cancellationToken)
            => actors.Entities.Get<Counter>(id).ExecuteAsync(new Counter.Add(1), cancellationToken: cancellationToken);
    }

    internal sealed class Handler(Till till) : ISubscriber
    {
        public Task HandleAsync(EventContext context, CancellationToken cancellationToken) => till.AddAsync("handled", cancellationToken);
    }

    [Saga("paying")]
    internal sealed class Paying : SagaDefinition<Go>
    {
        protected override void Build(SagaBuilder<Go> saga) => saga
            .WaitFor<Go>("go", TimeSpan.FromDays(1))
            .Pivot("pay", step => step.Do<Till>((till, _, token) => till.AddAsync("paid", token)));
    }
}
