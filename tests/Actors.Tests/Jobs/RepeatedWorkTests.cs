using System.Collections.Concurrent;
using System.Reflection;
using Actors.Commands;
using Actors.Entities;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Storage;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Jobs.JobHost;

namespace Actors.Tests.Jobs;

/// <summary>Which work is repeated, and that its commands are not.</summary>
public sealed class RepeatedWorkTests(RepeatedWorkTests.Node node) : IClassFixture<RepeatedWorkTests.Node>
{
    private static readonly TimeSpan TwoDays = TimeSpan.FromDays(2);

    private ActorsClient Client => node.Host.Client;

    [Fact]
    public async Task A_job_that_is_retried_after_days_does_not_repeat_its_command()
    {
        node.Work["job"] = key => PayAndFailAsync("job", key);
        var job = await Client.Jobs.EnqueueAsync(new Chore(), new JobOptions { Id = "job" }, Cancel);
        await StopAsync(job);

        await AdvanceAsync(TwoDays);
        await job.RetryAsync(cancellationToken: Cancel);

        await Eventually.HoldsAsync(() => node.Replays.Count(call => call.Id == "job") == 2);
        Assert.Equal([false, true], node.Replays.Where(call => call.Id == "job").Select(call => call.IsReplay));
    }

    [Fact]
    public async Task A_step_that_is_retried_after_days_does_not_repeat_its_command()
    {
        node.Work["step"] = key => PayAndFailAsync("step", key);
        var saga = await Client.Sagas.StartAsync("step", new Errand(), cancellationToken: Cancel);
        await Eventually.HoldsAsync(async () => (await saga.DescribeAsync(Cancel)).Error is not null);

        await AdvanceAsync(TwoDays);

        // Only once: a further jump could end the attempt before its command is answered.
        await node.Host.AdvanceAsync(TimeSpan.FromDays(5));

        await Eventually.HoldsAsync(() => node.Replays.Count(call => call.Id == "step") == 2);
        Assert.Single(node.Replays, call => call is ("step", IsReplay: false));
    }

    [Fact]
    public async Task An_id_that_is_chosen_elsewhere_is_still_forgotten_after_a_day()
    {
        var options = new ExecuteOptions { RequestId = "once" };
        await Client.Entities.Get<Till>("web").ExecuteAsync(new Pay(), options, Cancel);

        await AdvanceAsync(TwoDays);

        Assert.False((await Client.Entities.Get<Till>("web").ExecuteVersionedAsync(new Pay(), options, Cancel)).Replayed);
    }

    [Fact]
    public async Task A_wrapped_refusal_of_a_step_compensates()
    {
        node.Work["declined"] = _ => throw new AggregateException(new StepRefusedException("declined", "No funds."));
        var saga = await Client.Sagas.StartAsync("declined", new Errand(), cancellationToken: Cancel);

        await Eventually.HoldsAsync(async () => (await saga.DescribeAsync(Cancel)).Status == SagaStatus.Compensated);
    }

    [Theory]
    [InlineData("alone", "job-failed")]
    [InlineData("nested", "job-failed")]
    [InlineData("reflected", "job-failed")]
    [InlineData("postponed", "postponed")]
    [InlineData("beside", "call-failed")]
    public async Task A_job_is_judged_by_the_exception_that_is_wrapped_alone(string id, string code)
    {
        var failure = new JobFailedException("No way.");
        node.Work[id] = _ => throw id switch
        {
            "alone" => new AggregateException(failure),
            "nested" => new AggregateException(new AggregateException(failure)),
            "reflected" => new TargetInvocationException(failure),
            "postponed" => new AggregateException(new JobPostponedException(TwoDays)),
            _ => new AggregateException(failure, new IOException()),
        };

        var job = await Client.Jobs.EnqueueAsync(new Chore(), new JobOptions { Id = id }, Cancel);

        Assert.Equal(code, (await UntilAsync(job, described => described.Error is not null)).Error!.Code);
    }

    [Fact]
    public async Task A_wrapped_outage_of_a_subscriber_uses_no_attempt()
    {
        await Client.Entities.Get<Till>("outage").ExecuteAsync(new Pay(), cancellationToken: Cancel);

        await Eventually.StepAsync(
            async () => await Client.Subscriptions.DescribeAsync("books", Cancel) is { Failed: [{ Error.Length: > 0 }] },
            () => node.Host.AdvanceAsync(TimeSpan.FromSeconds(1)));
        Assert.Equal(0, (await Client.Subscriptions.DescribeAsync("books", Cancel))!.Failed[0].Attempts);
    }

    private async Task PayAndFailAsync(string id, string key)
    {
        var paid = await Client.Entities.Get<Till>(id).ExecuteVersionedAsync(new Pay(), new ExecuteOptions { RequestId = key });
        node.Replays.Enqueue((id, paid.Replayed));
        throw new IOException();
    }

    private async Task AdvanceAsync(TimeSpan time)
    {
        await node.Host.AdvanceAsync(time);
        await node.Host.Services.GetRequiredService<RecordStore>().PurgeAsync(TimeSpan.FromDays(30), Cancel);
    }

    public sealed class Node : SharedHost
    {
        internal ConcurrentDictionary<string, Func<string, Task>> Work { get; } = [];

        internal ConcurrentQueue<(string Id, bool IsReplay)> Replays { get; } = [];

        protected override Task<ActorsTestHost> StartAsync() => ActorsTestHost.StartAsync(actors =>
        {
            actors.AddEntity<Till>().AddSaga<Errands>().AddJob<Worker, Chore>(job => job.Retry(attempts: 1));
            actors.Services.AddSingleton(new Worker(this)).AddSubscriber<Books>("books", options => options.On("entity/till"));
        });
    }

    public sealed record Chore;

    public sealed record Errand : ISagaInput<Errands>;

    public sealed record Pay : ICommand<Till>;

    public sealed record Paid;

    public sealed record TillState
    {
        public int Payments { get; init; }
    }

    [Entity("till")]
    public sealed class Till : Entity<TillState>, IHandle<Pay>
    {
        public HandlerResult Handle(Pay command) => Update(new TillState { Payments = State.Payments + 1 }).Emit(new Paid());
    }

    [Saga("errands")]
    public sealed class Errands : SagaDefinition<Errand>
    {
        protected override void Build(SagaBuilder<Errand> saga) => saga.Pivot("pay", step => step
            .Do<Worker>((worker, x, _) => worker.RunAsync(x.Id, x.Invocation.IdempotencyKey))
            .KeyLifetime(TimeSpan.FromDays(60))
            .Retry(new SagaRetry { Attempts = 3, Delay = TimeSpan.FromDays(6), DelayMax = TimeSpan.FromDays(6) }));
    }

    internal sealed class Worker(Node node) : IJob<Chore>
    {
        public Task RunAsync(Chore input, JobContext job, CancellationToken cancellationToken) => RunAsync(job.Id, job.IdempotencyKey);

        internal Task RunAsync(string id, string key) => node.Work[id](key);
    }

    private sealed class Books : ISubscriber
    {
        public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
            => context.Event.Key == "outage" ? throw new AggregateException(new OutageException("Down.")) : Task.CompletedTask;
    }
}
