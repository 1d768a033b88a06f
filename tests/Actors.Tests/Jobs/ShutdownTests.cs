using Actors.Calls;
using Actors.Entities.Counters;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static Actors.Tests.Jobs.Chores;

namespace Actors.Tests.Jobs;

/// <summary>A single node stops while jobs, steps and subscribers run.</summary>
public sealed class ShutdownTests : IAsyncDisposable
{
    /// <summary>Enough for what must not happen to happen.</summary>
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(300);

    private readonly Chores _chores = new();
    private ActorsTestHost _host = null!;

    private ActorsClient Client => _host.Client;

    public async ValueTask DisposeAsync()
    {
        foreach (var run in _chores.Running) run.Return();
        await _host.DisposeAsync();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_running_job_finishes_and_the_next_one_waits_for_the_restart(bool concurrently)
    {
        await StartAsync(WorkTime.Ample, services => services.Configure<HostOptions>(host => host.ServicesStopConcurrently = concurrently));
        await EnqueueAsync("first");
        var first = await _chores.UntilBegunAsync("first");
        await EnqueueAsync("second");
        _chores.Hurry("first", "second");

        var restart = await BeginRestartAsync();
        var wasSignalled = first.Token.IsCancellationRequested;
        first.Return();
        await restart;
        await Client.Jobs.UntilCountAsync(JobStatus.Succeeded, 2);

        Assert.False(wasSignalled);
        Assert.Equal(["first", "second"], _chores.Begun);
        Assert.NotEqual(first.Silo, (await _chores.UntilBegunAsync("second")).Silo);
    }

    [Theory]
    [InlineData("throws")]
    [InlineData("returns")]
    [InlineData("runs on")]
    public async Task A_job_that_outlasts_the_time_is_signalled_and_repeated_without_using_an_attempt(string reaction)
    {
        await StartAsync(WorkTime.Short);
        await EnqueueAsync("long");
        var run = await _chores.UntilBegunAsync("long");
        _chores.Hurry("long");

        var restart = await BeginRestartAsync();
        await run.UntilSignalledAsync();
        if (reaction == "throws") run.Throw();
        if (reaction == "returns") run.Return();
        await restart;
        await Client.Jobs.UntilCountAsync(JobStatus.Succeeded, 1);

        Assert.Equal(["long", "long"], _chores.Begun);
        await _chores.UntilLoggedAsync("'chore/long' is interrupted");
    }

    [Fact]
    public async Task A_running_step_finishes_and_the_next_one_waits_for_the_restart()
    {
        await StartAsync(WorkTime.Ample);
        var saga = await Client.Sagas.StartAsync("s", new ErrandInput(), cancellationToken: Cancel);
        var first = await _chores.UntilBegunAsync("s.1");
        _chores.Hurry("s.1", "s.2");

        var restart = await BeginRestartAsync();
        first.Return();
        await restart;
        await saga.WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.Equal(["s.1", "s.2"], _chores.Begun);
        Assert.NotEqual(first.Silo, (await _chores.UntilBegunAsync("s.2")).Silo);
    }

    [Fact]
    public async Task The_stop_waits_for_a_step_that_has_outlived_its_timeout()
    {
        await StartAsync(WorkTime.Ample);
        await Client.Sagas.StartAsync("slow", new NarrowInput(), cancellationToken: Cancel);
        var slow = await _chores.UntilBegunAsync("slow");
        await _host.AdvanceAsync(TimeSpan.FromMinutes(1));
        await slow.UntilSignalledAsync();
        var stopped = _host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopped;

        var restart = await BeginRestartAsync();
        await Task.WhenAny(restart, Task.Delay(Moment * 3, Cancel));
        var hasStopped = stopped.IsCancellationRequested;
        slow.Return();
        await restart;

        Assert.False(hasStopped);
        await _chores.UntilLoggedAsync("the stop waits for the method of step 'only'");
    }

    [Fact]
    public async Task A_wait_for_a_running_job_lasts_through_the_stop()
    {
        await StartAsync(WorkTime.Ample);
        await EnqueueAsync("awaited");
        var awaited = await _chores.UntilBegunAsync("awaited");
        await Client.Jobs.EnqueueAsync(new Watch(), cancellationToken: Cancel);
        await _chores.UntilBegunAsync("watching");

        var restart = await BeginRestartAsync();
        awaited.Return();
        await restart;

        Assert.Equal(["awaited", "seen", "watching"], _chores.Begun);
    }

    [Fact]
    public async Task A_job_that_waits_for_one_that_cannot_begin_is_repeated_without_using_an_attempt()
    {
        await StartAsync(TimeSpan.FromSeconds(1));
        await Client.Jobs.EnqueueAsync(new Chore(), new JobOptions { Id = "awaited", Delay = TimeSpan.FromHours(1) }, Cancel);
        await Client.Jobs.EnqueueAsync(new Watch(), cancellationToken: Cancel);
        await _chores.UntilBegunAsync("watching");

        await _host.RestartAsync();

        await _chores.UntilBegunAsync("watching", attempt: 2);
        await Client.Jobs.Get<Chore>("awaited").CancelAsync(cancellationToken: Cancel);
        await Client.Jobs.UntilCountAsync(JobStatus.Succeeded, 1);
    }

    [Fact]
    public async Task A_request_waits_through_the_stop_for_a_job_that_runs_but_not_for_one_that_cannot_begin()
    {
        await StartAsync(WorkTime.Ample, services => services.AddHostedService<WebServer>());
        var jobs = ClientOfNode(_host.Services.GetRequiredService<GrainCalls>()).Jobs;
        await EnqueueAsync("first");
        var first = await _chores.UntilBegunAsync("first");
        await EnqueueAsync("second");
        _chores.Hurry("second");
        var (running, queued) = (jobs.Get<Chore>("first").WaitAsync(Cancel), jobs.Get<Chore>("second").WaitAsync(Cancel));
        WebServer.Of(_host).Request = running;

        var restart = await BeginRestartAsync();
        var ended = await Assert.ThrowsAsync<OperationCanceledException>(() => queued.WaitAsync(TimeSpan.FromSeconds(10), Cancel));
        first.Return();
        var finished = await running.WaitAsync(Eventually.DefaultTimeout, Cancel);
        await restart;

        Assert.Contains("after the restart", ended.Message, StringComparison.Ordinal);
        Assert.Equal(JobStatus.Succeeded, finished.Status);
    }

    [Fact]
    public async Task A_step_that_waits_for_its_slot_does_not_begin()
    {
        await StartAsync(WorkTime.Ample);
        await Client.Sagas.StartAsync("a", new NarrowInput(), cancellationToken: Cancel);
        var first = await _chores.UntilBegunAsync("a");
        await Client.Sagas.StartAsync("b", new NarrowInput(), cancellationToken: Cancel);
        _chores.Hurry("a", "b");

        var restart = await BeginRestartAsync();
        first.Return();
        await restart;

        Assert.NotEqual(first.Silo, (await _chores.UntilBegunAsync("b")).Silo);
        Assert.Equal(["a", "b"], _chores.Begun);
    }

    [Theory]
    [InlineData("group")]
    [InlineData("loop")]
    public async Task Of_a_round_only_the_requests_that_are_left_are_repeated(string round)
    {
        await StartAsync(WorkTime.Short);
        var saga = round == "group"
            ? await Client.Sagas.StartAsync("s", new PairInput(), cancellationToken: Cancel)
            : await Client.Sagas.StartAsync("s", new ManyInput(), cancellationToken: Cancel);
        await _chores.UntilBegunAsync("s.1");
        (await _chores.UntilBegunAsync("s.2")).Return();
        _chores.Hurry("s.1", "s.2");

        await _host.RestartAsync().WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.Equal(SagaStatus.Completed, (await saga.WaitAsync(Eventually.DefaultTimeout, Cancel)).Status);
        Assert.Equal(["s.1", "s.1", "s.2"], _chores.Begun);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_saga_goes_on_while_running_work_waits_for_it(bool hasChild)
    {
        await StartAsync(WorkTime.Ample);
        await EnqueueAsync("request");
        var request = await _chores.UntilBegunAsync("request");
        var sagas = Client.Sagas;
        _chores.Hurry("s.1", "s.2");

        var restart = await BeginRestartAsync();
        var saga = hasChild
            ? await sagas.StartAsync("s", new OuterInput(), cancellationToken: Cancel)
            : await sagas.StartAsync("s", new ErrandInput(), cancellationToken: Cancel);
        var ended = await saga.WaitAsync(Eventually.DefaultTimeout, Cancel);
        request.Return();
        await restart;

        Assert.Equal(SagaStatus.Completed, ended.Status);
        Assert.Equal(request.Silo, (await _chores.UntilBegunAsync("s.2")).Silo);
    }

    [Fact]
    public async Task No_subscriber_begins_an_event_while_another_one_finishes()
    {
        await StartAsync(WorkTime.Ample, services => services
            .AddSubscriber<Worker>("stops-last", options => options.On("entity/counter").KeyPrefix = "new")
            .AddSubscriber<Worker>("stops-first", options => options.On("entity/counter").KeyPrefix = "old"));
        _chores.Hurry("new-1", "new-2");
        await CountAsync("new-1");
        await CountAsync("old");
        await _chores.UntilBegunAsync("new-1");
        var handler = await _chores.UntilBegunAsync("old");
        var entities = Client.Entities;

        var restart = await BeginRestartAsync();
        await entities.Get<Counter>("new-2").ExecuteAsync(new Counter.Add(1), cancellationToken: Cancel);
        await Task.Delay(Moment, Cancel);
        handler.Return();
        await restart;
        await _host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal(["new-1", "new-2", "old"], _chores.Begun);
        Assert.NotEqual(handler.Silo, (await _chores.UntilBegunAsync("new-2")).Silo);
    }

    [Fact]
    public async Task A_subscriber_that_outlasts_the_time_is_signalled_and_gets_its_event_again()
    {
        await StartAsync(WorkTime.Short, services => services.AddSubscriber<Worker>("chores", options => options.On("entity/counter")));
        await CountAsync("long");
        var handler = await _chores.UntilBegunAsync("long");
        _chores.Hurry("long");

        var restart = await BeginRestartAsync();
        await handler.UntilSignalledAsync();
        handler.Return();
        await restart;
        await _host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal(["long", "long"], _chores.Begun);
        await _chores.UntilLoggedAsync("is interrupted");
    }

    /// <summary>The client of a test host outlives a restart. This one ends with its node, as in an application.</summary>
    private static ActorsClient ClientOfNode(GrainCalls calls) => new(calls, TimeProvider.System);

    private Task<JobHandle> EnqueueAsync(string id) => Client.Jobs.EnqueueAsync(new Chore(), new JobOptions { Id = id }, Cancel);

    private Task<CounterValue> CountAsync(string id)
        => Client.Entities.Get<Counter>(id).ExecuteAsync(new Counter.Add(1), cancellationToken: Cancel);

    private async Task StartAsync(TimeSpan workTime, Action<IServiceCollection>? services = null)
        => _host = await ActorsTestHost.StartAsync(actors =>
        {
            services?.Invoke(actors.Services);
            _chores.AddTo(actors);
            actors.AddJob<Worker, Chore>(job => job.ConcurrencyMax(1).Retry(attempts: 1));
            actors.AddJob<Watcher, Watch>(job => job.Retry(attempts: 1));
            WorkTime.Set(actors.Services, workTime);
        });

    /// <summary>Returns the restart when the node has begun to stop, and would have ended if it did not wait.</summary>
    private async Task<Task> BeginRestartAsync()
    {
        var stopping = _host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        var restart = _host.RestartAsync().WaitAsync(Eventually.DefaultTimeout, Cancel);
        await Eventually.HoldsAsync(() => stopping.IsCancellationRequested);
        await Task.WhenAny(restart, Task.Delay(Moment, Cancel));
        return restart;
    }

    public sealed record Watch;

    /// <summary>Holds the stop until its request has ended. Otherwise the node can be gone before the reply arrives.</summary>
    private sealed class WebServer : IHostedService
    {
        internal Task Request { get; set; } = Task.CompletedTask;

        public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.WhenAny(Request).WaitAsync(cancellationToken);

        internal static WebServer Of(ActorsTestHost host) => host.Services.GetServices<IHostedService>().OfType<WebServer>().Single();
    }

    /// <summary>Waits for the job "awaited".</summary>
    internal sealed class Watcher(GrainCalls calls, Chores chores, Worker worker) : IJob<Watch>
    {
        public async Task RunAsync(Watch input, JobContext job, CancellationToken cancellationToken)
        {
            chores.Hurry("watching", "seen");
            await worker.RunAsync("watching", cancellationToken);
            await ClientOfNode(calls).Jobs.Get<Chore>("awaited").WaitAsync(cancellationToken);
            await worker.RunAsync("seen", cancellationToken);
        }
    }
}
