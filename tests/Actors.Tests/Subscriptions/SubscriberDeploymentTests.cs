using System.Collections.Concurrent;
using Actors.Subscriptions;
using Actors.Testing;
using Actors.Tests.Silos;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Testing;
using static Actors.Tests.Jobs.RepeatedWorkTests;

namespace Actors.Tests.Subscriptions;

/// <summary>A host registers what its subscribers select before it can cause an event.</summary>
[SecondTier]
public sealed class SubscriberDeploymentTests
{
    private readonly Handled _handled = new();

    [Fact]
    public async Task A_new_build_has_its_selections_stored_before_its_silo_becomes_active()
    {
        SiloCluster? running = null;
        List<string?> stored = [];
        await using var cluster = running = await SiloCluster.StartAsync(1, (build, actors) =>
        {
            actors.AddEntity<Note>().AddEntity<Copy>().Services.AddSingleton(_handled);
            if (build == 0)
            {
                actors.Services.AddSubscriber<Recorder>("changed", options => options.On("entity/copy"));
                return;
            }

            actors.Services.AddSubscriber<Recorder>("changed", options => options.On("entity/copy").On("entity/note"));
            actors.Services.AddSubscriber<Recorder>("added", options => options.On("entity/note"));
            actors.Services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(new BeforeActive(EmitAsync));
        });
        await Eventually.HoldsAsync(async () => await KindOfAsync("changed") is not null);

        await cluster.AddAsync();

        Assert.Equal(["entity", "entity/note"], stored);
        await Eventually.HoldsAsync(() => _handled.Keys.Count(key => key == "first") >= 2);

        async Task EmitAsync()
        {
            stored.AddRange([await KindOfAsync("changed"), await KindOfAsync("added")]);
            await running!.Client.Entities.Get<Note>("first").ExecuteAsync(new Write(1));
        }

        async Task<string?> KindOfAsync(string name) => (await running!.Client.Subscriptions.DescribeAsync(name))?.Events.Kind;
    }

    [Fact]
    public async Task A_single_node_has_created_its_subscription_before_its_first_service_starts()
    {
        var found = new TaskCompletionSource<SubscriptionDescription?>();

        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Note>(), silo =>
        {
            silo.Services.AddSingleton(_handled);
            silo.Services.AddHostedService(services => new Starting(
                async () => found.SetResult(await services.GetRequiredService<ActorsClient>().Subscriptions.DescribeAsync("added"))));
            silo.Services.AddSubscriber<Recorder>("added", options => options.On("entity/note"));
        });

        Assert.NotNull(await found.Task.WaitAsync(Eventually.DefaultTimeout, Cancel));
    }

    [Fact]
    public async Task A_host_that_cannot_register_a_selection_warns_and_starts()
    {
        using var logs = new FakeLoggerProvider();

        await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity<Note>(), silo => silo
            .ConfigureLogging(logging => logging.AddProvider(logs))
            .Services.AddSubscriber<Recorder>("refused", options => options.On("unknown")));

        var warnings = logs.Collector.GetSnapshot().Where(log => log.Level == LogLevel.Warning).Select(log => log.Message);
        Assert.Contains(warnings, warning => warning.Contains("'refused' could not be registered", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_build_that_registers_late_gets_the_events_that_the_old_one_has_passed_over()
    {
        var isRefusing = false;
        await using var cluster = await SiloCluster.StartAsync(1, (build, actors) =>
        {
            actors.AddEntity<Note>().AddEntity<Till>().Services.AddSingleton(_handled);
            actors.Services.AddSingleton<IIncomingGrainCallFilter>(new RefusedOpening(() => Volatile.Read(ref isRefusing)));
            actors.Services.AddSubscriber<Recorder>("changed", options =>
            {
                options.On("entity/note");
                if (build > 0) options.On("entity/till");
            });
        });
        await WriteAndAwaitAsync("old-before");

        Volatile.Write(ref isRefusing, true);
        await cluster.AddAsync();
        await cluster.Client.Entities.Get<Till>("new-early").ExecuteAsync(new Pay(), cancellationToken: Cancel);

        // Each lane gets a later event, and saves a position after the new one.
        await Task.WhenAll(Enumerable.Range(0, 64).Select(number => WriteAndAwaitAsync($"old-{number}")));
        await Eventually.HoldsAsync(async () => await cluster.Client.Subscriptions.DescribeAsync("changed") is { Lag.Events: 0 });
        Volatile.Write(ref isRefusing, false);

        await Eventually.HoldsAsync(() => _handled.Keys.Contains("new-early"));
        Assert.Single(_handled.Keys, "old-before");

        async Task WriteAndAwaitAsync(string key)
        {
            await cluster.Client.Entities.Get<Note>(key).ExecuteAsync(new Write(1));
            await Eventually.HoldsAsync(() => _handled.Keys.Contains(key));
        }
    }

    private sealed class RefusedOpening(Func<bool> isRefusing) : IIncomingGrainCallFilter
    {
        public Task Invoke(IIncomingGrainCallContext context)
        {
            var isOpening = context.Grain is ISubscriptionGrain && context.MethodName == nameof(ISubscriptionGrain.OpenAsync);
            return isOpening && isRefusing() ? throw new InvalidOperationException("Not yet.") : context.Invoke();
        }
    }

    private sealed class Handled
    {
        internal ConcurrentQueue<string> Keys { get; } = [];
    }

    private sealed class Recorder(Handled handled) : ISubscriber
    {
        public Task HandleAsync(EventContext context, CancellationToken cancellationToken)
        {
            handled.Keys.Enqueue(context.Event.Key);
            return Task.CompletedTask;
        }
    }

    private sealed class BeforeActive(Func<Task> run) : ILifecycleParticipant<ISiloLifecycle>
    {
        public void Participate(ISiloLifecycle lifecycle)
            => lifecycle.Subscribe(nameof(BeforeActive), ServiceLifecycleStage.BecomeActive - 1, _ => run());
    }

    private sealed class Starting(Func<Task> run) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) => run();

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
