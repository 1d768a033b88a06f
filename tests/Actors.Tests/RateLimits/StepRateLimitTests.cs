using System.Collections.Concurrent;
using System.Diagnostics;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Sagas;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.RateLimits;

public sealed class StepRateLimitTests(StepRateLimitTests.Node node) : IClassFixture<StepRateLimitTests.Node>
{
    private const int PerSecond = 4;

    private static readonly SagaRetry Once = new() { Attempts = 1 };

    [Fact]
    public async Task Steps_items_and_undos_share_a_limit_and_waiting_uses_no_attempt()
    {
        node.Register.Calls.Clear();
        var sagas = await Task.WhenAll(StartAsync<Onboard>("a"), StartAsync<Onboard>("b"), StartAsync<Survey>("c"));

        await node.Host.AdvanceAsync(TimeSpan.FromSeconds(2));
        await node.Host.SettleAsync(cancellationToken: Cancel);

        var ended = await Task.WhenAll(sagas.Select(saga => saga.DescribeAsync(Cancel)));
        Assert.Equal([SagaStatus.Compensated, SagaStatus.Compensated, SagaStatus.Completed], ended.Select(saga => saga.Status));
        var times = node.Register.Calls.Order().ToList();
        Assert.Equal(9, times.Count);
        Assert.DoesNotContain(times.Zip(times.Skip(PerSecond), Stopwatch.GetElapsedTime), span => span < TimeSpan.FromSeconds(1));
    }

    [Fact]
    public async Task A_saga_beyond_the_queue_stores_a_delay_and_a_cancellation_ends_each_wait()
    {
        var sagas = await Task.WhenAll(Enumerable.Range(0, 25).Select(number => StartAsync<Trickle>($"t-{number}")));
        var held = await Eventually.ReadAsync(
            () => node.Host.Client.Sagas.ListAsync(new ListSagas { Definition = "trickle", Code = SagaErrorCodes.HeldBack }, Cancel),
            page => !page.Items.IsEmpty,
            "a saga is held back");
        Assert.All(held.Items, saga => Assert.Equal((0, false, true), (saga.Attempts, saga.IsInDoubt, saga.NextAttemptAt is not null)));
        Assert.Contains("the rate limit 'slow' of 1 a second", held.Items[0].Error!.Detail, StringComparison.Ordinal);

        await Task.WhenAll(sagas.Select(saga => saga.CancelAsync(cancellationToken: Cancel)));

        var ended = await Task.WhenAll(sagas.Select(saga => saga.WaitAsync(Eventually.DefaultTimeout, Cancel)));
        Assert.All(ended, saga => Assert.Equal(SagaStatus.Compensated, saga.Status));
        Assert.InRange(node.Register.Trickled, 0, 9);
    }

    [Fact]
    [SecondTier]
    public async Task The_lab_does_not_wait_for_limits()
    {
        await using var lab = await SagaLab.StartAsync(actors => actors.AddSaga<Survey>(), silo => silo.Services.AddSingleton<Register>());

        var runs = await lab.VerifyAsync(run => run.ExecuteAsync<Survey>(new Company()), SagaFaults.Kills);

        Assert.Equal(SagaStatus.Completed, runs[0].Saga.Status);
    }

    [Theory]
    [InlineData(typeof(Greedy), "The rate limit 'companies' has different numbers of calls a second: 4 in 'survey', 5 in 'greedy'.")]
    [InlineData(typeof(Never), "The step 'ask' has a rate limit of 0 a second. Use 1 to 10000.")]
    [InlineData(typeof(Twice), "The step 'ask' already has the rate limit 'one'.")]
    public void A_wrong_limit_is_a_fault_at_the_start(Type saga, string expected)
    {
        var registry = SuiteSagas.Register(typeof(Survey), saga);

        Assert.Contains(expected, Assert.Single(registry.Faults), StringComparison.Ordinal);
    }

    private static SagaStepBuilder<Company> Ask(SagaStepBuilder<Company> step)
        => step.Do<Register>((register, _, _) => register.AskAsync());

    private Task<SagaHandle> StartAsync<TSaga>(string id)
        where TSaga : SagaDefinition
        => node.Host.Client.Sagas.StartAsync<TSaga>(id, new Company(), cancellationToken: Cancel);

    public sealed class Node : SharedHost
    {
        internal Register Register { get; } = new();

        protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(
            actors => actors.AddSaga<Onboard>().AddSaga<Survey>().AddSaga<Trickle>(), silo => silo.Services.AddSingleton(Register));
    }

    internal sealed record Company;

    internal sealed class Register
    {
        private int _trickled;

        internal ConcurrentQueue<long> Calls { get; } = [];

        internal int Trickled => _trickled;

        internal Task AskAsync()
        {
            Calls.Enqueue(Stopwatch.GetTimestamp());
            return Task.CompletedTask;
        }

        internal Task TrickleAsync() => Task.FromResult(Interlocked.Increment(ref _trickled));
    }

    [Saga("onboard")]
    internal sealed class Onboard : SagaDefinition<Company>
    {
        protected override void Build(SagaBuilder<Company> saga) => saga
            .Compensatable("enter", step => Ask(step)
                .Undo<Register>((register, _, _) => register.AskAsync())
                .RateLimit("companies", PerSecond)
                .ConcurrencyMax(1)
                .Retry(Once)
                .RetryUndo(Once))
            .Pivot("refuse", step => step.Do<Register>((_, _, _) => throw new StepRefusedException("no", "No.")));
    }

    [Saga("survey")]
    internal sealed class Survey : SagaDefinition<Company>
    {
        protected override void Build(SagaBuilder<Company> saga) => saga.ForEach<int>("ask", _ => [1, 2, 3, 4, 5], step => step
            .Do<Register>((register, _, _) => register.AskAsync())
            .WithoutUndo()
            .RateLimit("companies", PerSecond)
            .Retry(Once));
    }

    [Saga("trickle")]
    internal sealed class Trickle : SagaDefinition<Company>
    {
        protected override void Build(SagaBuilder<Company> saga) => saga
            .Query("ask", step => step.Do<Register>((register, _, _) => register.TrickleAsync()).RateLimit("slow", perSecond: 1))
            .Delay("rest", TimeSpan.FromDays(1));
    }

    [Saga("greedy")]
    internal sealed class Greedy : SagaDefinition<Company>
    {
        protected override void Build(SagaBuilder<Company> saga) => saga.Pivot("ask", step => Ask(step).RateLimit("companies", 5));
    }

    [Saga("never")]
    internal sealed class Never : SagaDefinition<Company>
    {
        protected override void Build(SagaBuilder<Company> saga) => saga.Pivot("ask", step => Ask(step).RateLimit("one", 0));
    }

    [Saga("twice")]
    internal sealed class Twice : SagaDefinition<Company>
    {
        protected override void Build(SagaBuilder<Company> saga)
            => saga.Pivot("ask", step => Ask(step).RateLimit("one", 1).RateLimit("two", 1));
    }
}
