using System.Collections.Concurrent;
using System.Diagnostics;
using System.Text.Json;
using Actors.Calls;
using Actors.Commands;
using Actors.Contracts;
using Actors.Feed;
using Actors.Hosting;
using Actors.Jobs;
using Actors.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Actors.Subscriptions;

/// <summary>Runs a subscriber as long as its process runs.</summary>
internal sealed class SubscriberService : BackgroundService
{
    private readonly string _name;
    private readonly bool _takesBatches;
    private readonly SubscriberOptions _options;
    private readonly Type _subscriber;
    private readonly Func<IServiceProvider, IReadOnlyList<EventContext>, CancellationToken, Task> _handle;
    private readonly GrainCalls _calls;
    private readonly IServiceScopeFactory _scopes;
    private readonly LoopReporter _loops;
    private readonly ILogger _logger;
    private readonly SubscriberHost _host;
    private readonly HostShutdown _shutdown;
    private readonly ConcurrentDictionary<IReadOnlyList<FeedEvent>, DeliveryRefusals> _running = new(ReferenceEqualityComparer.Instance);

    /// <param name="settings">The settings that the options resulted in.</param>
    /// <param name="options">Finds the type of an event's data.</param>
    /// <param name="subscriber">The class of the subscriber, for filters.</param>
    /// <param name="handle">Handles events with the services of a scope.</param>
    /// <param name="services">The services of the process.</param>
    internal SubscriberService(
        SubscriberSettings settings,
        SubscriberOptions options,
        Type subscriber,
        Func<IServiceProvider, IReadOnlyList<EventContext>, CancellationToken, Task> handle,
        IServiceProvider services)
    {
        (_name, _options, _subscriber, _handle) = (settings.Name, options, subscriber, handle);
        _takesBatches = settings.Batch is not null;
        _calls = services.GetRequiredService<GrainCalls>();
        _scopes = services.GetRequiredService<IServiceScopeFactory>();
        var time = services.GetRequiredService<TimeProvider>();
        var logger = services.GetRequiredService<ILogger<SubscriberHost>>();
        _logger = logger;
        _loops = new LoopReporter(_name, _calls, time, logger);
        _shutdown = services.GetRequiredService<HostShutdown>();
        _host = new SubscriberHost(
            settings with { Shutdown = _shutdown },
            new HandlerTarget(HandleAsync, services.GetRequiredService<BackgroundBudget>(), LeaveAsync),
            services.GetRequiredService<ActorsClient>(),
            time,
            logger);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (_calls.Lifetime() is { } orleans && !await orleans.WaitForPlaceAsync(stoppingToken).ConfigureAwait(false)) return;

        // The host would stop this service only after others, such as the one that waits for jobs.
        using var stopping = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, _shutdown.Begun);
        using var work = _shutdown.EnterWork();
        await _host.RunAsync(stopping.Token).ConfigureAwait(false);
    }

    private Task LeaveAsync(IReadOnlyList<FeedEvent> events)
        => _running.TryGetValue(events, out var refusals) ? refusals.StoreBeforeRetryAsync() : Task.CompletedTask;

    private async Task HandleAsync(IReadOnlyList<FeedEvent> events, long term, CancellationToken cancellationToken)
    {
        var refusals = new DeliveryRefusals(_name, _calls, _logger);
        _running[events] = refusals;
        try
        {
            await RunSubscriberAsync(events, term, refusals, cancellationToken).ConfigureAwait(false);

            // A handler that sees its token may return without having done its work.
            _shutdown.Signalled.ThrowIfCancellationRequested();
        }
        finally
        {
            _running.TryRemove(events, out _);
        }
    }

    private async Task RunSubscriberAsync(
        IReadOnlyList<FeedEvent> events, long term, DeliveryRefusals refusals, CancellationToken cancellationToken)
    {
        var contexts = new List<EventContext>(events.Count);
        foreach (var received in events.Select(_options.Name))
        {
            if (!_options.TryFind(received, out var type)) continue;
            var data = type is null
                ? JsonElement.Parse(SecretJson.Reveal(received.Data))
                : StoredJson.Default.Read(received.Data, type).Value;
            contexts.Add(new EventContext(_name, received, data, term, _calls, _loops, refusals));
        }

        if (contexts.Count == 0) return;
        var call = new ActorsCall { Context = contexts[0].Context, Target = _subscriber, CancellationToken = cancellationToken };
        if (!contexts.TrueForAll(one => one.Context.Equals(call.Context))) throw new UnreachableException("A batch has two contexts.");

        using var span = DeliveryTrace.Start(_name, events, _takesBatches);
        using var logged = _logger.BeginScope(DeliveryTrace.LogScopeOf(_name, events));

        // The services of the scope are disposed in it too.
        call.Context.Enter();
        try
        {
            var scope = _scopes.CreateAsyncScope();
            await using (scope.ConfigureAwait(false))
            {
                await CallAsync(scope.ServiceProvider, call, contexts).ConfigureAwait(false);
            }
        }
        catch (Exception exception)
        {
            if (span is not null) Traces.Fail(span, exception.GetType().Name);
            await refusals.StoreHandledAsync(escaped: exception).ConfigureAwait(false);
            throw;
        }

        await refusals.StoreHandledAsync(escaped: null).ConfigureAwait(false);
    }

    private async Task CallAsync(IServiceProvider services, ActorsCall call, List<EventContext> contexts)
    {
        // The event is not the cause, so it must not become a dead letter.
        if (FilteredCalls.ExplainMissingFilter(services) is { } missing) throw new OutageException(missing);

        RepeatedWork.Enter(SubscriptionRules.ReceiptRetention);
        using var work = UnsavedWork.Begin();
        await FilteredCalls.RunAsync(services, call, () => _handle(services, contexts, call.CancellationToken)).ConfigureAwait(false);
        if (work.Explain("subscriber") is { } unsaved) throw new InvalidOperationException(unsaved);
    }
}
