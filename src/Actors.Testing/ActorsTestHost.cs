using Actors.Calls;
using Actors.Clustering;
using Actors.Hosting;
using Actors.Sagas.Definitions;
using Actors.Storage;
using Actors.Telemetry;
using Actors.Testing.Storage;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using Orleans.Serialization.TypeSystem;
using Orleans.Statistics;

namespace Actors.Testing;

/// <summary>
/// Runs a complete node in the test process: silo, client and HTTP API on free loopback ports. It keeps its state in memory, and its clock
/// can be moved.
/// </summary>
/// <example>
/// <code>
/// await using var host = await ActorsTestHost.StartAsync(actors => actors.AddEntity&lt;Account&gt;());
/// AccountState account = await host.Client.Entities.Get&lt;Account&gt;("alice").ExecuteAsync(new Deposit(10));
/// </code>
/// </example>
public sealed class ActorsTestHost : IAsyncDisposable
{
    // Orleans allocates its default, a million entries, at the start.
    internal const int DirectoryCacheSize = 10_000;

    // A new one would search all loaded assemblies for each of thousands of names.
    private static readonly TypeResolver SharedTypes = new CachedTypeResolver();

    private readonly Action<ActorsBuilder>? _actors;
    private readonly Action<ISiloBuilder>? _silo;
    private readonly TestTime _time = new();
    private readonly TestStore _store = new();
    private readonly LostCommits _lost = new();

    // The node whose background services are running the current code. Null in the test itself.
    private readonly AsyncLocal<IGrainFactory?> _callingNode = new();
    private readonly AsyncLocal<OrleansLifetime?> _callingLifetime = new();
    private WebApplication? _node;
    private GrainCalls? _calls;
    private IGrainFactory? _grains;

    private ActorsTestHost(Action<ActorsBuilder>? actors, Action<ISiloBuilder>? silo) => (_actors, _silo) = (actors, silo);

    /// <summary>
    /// The .NET client of the node. Handles of entities and sagas stay valid after a restart. Locks, roles and sessions end with the node; get
    /// the client again to acquire new ones.
    /// </summary>
    public ActorsClient Client => Services.GetRequiredService<ActorsClient>();

    /// <summary>Calls the HTTP API. After a restart, get it again.</summary>
    public HttpClient Http { get; internal set; } = new();

    /// <summary>Calls your own grains. After a restart, get them again.</summary>
    public IGrainFactory Grains => Services.GetRequiredService<IGrainFactory>();

    /// <summary>The node's services.</summary>
    public IServiceProvider Services => _node?.Services ?? throw new ObjectDisposedException(nameof(ActorsTestHost));

    /// <summary>
    /// Probable mistakes in your saga classes that do not keep a silo from starting, such as a misspelt name in a branch. A silo logs them.
    /// The test host writes them to the standard error stream.
    /// </summary>
    public IReadOnlyList<string> SagaWarnings => Services.GetRequiredService<SagaRegistry>().Warnings;

    /// <summary>Settings for all hosts of a process, which the suites of Actors itself set before their first test.</summary>
    internal static Dictionary<string, string?> SuiteSettings { get; } = [];

    /// <summary>Like <see cref="SuiteSettings"/>, for services.</summary>
    internal static Action<IServiceCollection>? SuiteServices { get; set; }

    /// <summary>Starts a node.</summary>
    /// <param name="actors">Adds your entity types and saga definitions, and can choose a store. Default: the built-in types, in memory.</param>
    /// <param name="silo">
    /// Configures the rest of the silo, as in <c>UseOrleans</c>: grain storage, services, and settings, such as
    /// <c>silo.Configuration["Actors:Locks:WaitersMax"] = "5"</c>.
    /// </param>
    public static async Task<ActorsTestHost> StartAsync(Action<ActorsBuilder>? actors = null, Action<ISiloBuilder>? silo = null)
    {
        var host = new ActorsTestHost(actors, silo);
        try
        {
            await host.StartAsync().ConfigureAwait(false);
            foreach (var warning in host.SagaWarnings) await Console.Error.WriteLineAsync($"warning: {warning}").ConfigureAwait(false);
            return host;
        }
        catch
        {
            // A failure to clean up must not hide why the host has not started.
            await host.DisposeAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    /// <summary>Stops the node and starts it again with the same configuration and data.</summary>
    /// <param name="crash">
    /// Whether the node ends as if its process was killed: it writes nothing more, so its locks stay held until they expire. Default: it stops
    /// gracefully, and gives running jobs, steps and subscribers 5 s to finish.
    /// </param>
    /// <remarks>
    /// A crash cannot end a method that is running in a grain or a request. If that calls <see cref="Client"/>, it can reach the new node.
    /// </remarks>
    public async Task RestartAsync(bool crash = false)
    {
        if (crash) await CrashAsync().ConfigureAwait(false);
        else await StopAsync(CancellationToken.None).ConfigureAwait(false);
        await StartAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Moves the clock of the node and its client forward, as if the machine had been suspended for that time. Leases expire, also those of
    /// locks that the test holds. Returns when due timers have fired, due schedules have run once, expired entities are deleted, and sagas
    /// that were waiting have continued. Due jobs begin, and timers and reminders of your own grains fire, but they may still be
    /// running. To wait for the jobs, call <see cref="SettleAsync"/>.
    /// </summary>
    /// <remarks>If the store is PostgreSQL, this does not move the database's clock.</remarks>
    /// <exception cref="InvalidOperationException">The test has registered its own <see cref="TimeProvider"/>.</exception>
    public Task AdvanceAsync(TimeSpan time) => AdvanceAsync(time, advanceDatabase: null);

    /// <inheritdoc cref="TestTime.AdvanceAsync"/>
    internal Task AdvanceAsync(TimeSpan time, Func<TimeSpan, Task<IDisposable>>? advanceDatabase)
        => _time.AdvanceAsync(Services, time, advanceDatabase);

    /// <summary>
    /// Waits until jobs, sagas, timers, sends, schedules, subscribers and outboxes have nothing to do. What needs time, a signal or an
    /// operator counts as settled: a saga that waits or is stuck, a timer that is not due, a dead letter, and a retry that is more than 4 s
    /// away.
    /// </summary>
    /// <remarks>
    /// It does not wait for leader services, or for events that a consumer has yet to pull. The rate limits of steps and jobs count in real
    /// time, so 100 calls at 10 a second take about ten seconds, however far the clock was moved.
    /// </remarks>
    /// <param name="timeout">How long to wait. Default: 30 s.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="TimeoutException">Something is still at work. The message names it.</exception>
    /// <exception cref="InvalidOperationException">A subscription has stopped, because events that it needs were deleted.</exception>
    public Task SettleAsync(TimeSpan? timeout = null, CancellationToken cancellationToken = default)
        => Settling.SettleAsync([Services], timeout, cancellationToken);

    /// <summary>
    /// Loses the database's reply to the next change of an entity, lock, role, saga or grain: the change is stored, but the node cannot know.
    /// The client then repeats the call with the same request id, so the caller gets its reply, and the change happens once. A call with
    /// <see cref="Entities.ExecuteOptions.AtMostOnce"/> fails with <see cref="ActorsErrorCode.OutcomeUnknown"/>.
    /// </summary>
    /// <param name="id">The id, such as <c>alice</c>.</param>
    public void LoseReply(string id) => _lost.Add(id, CommitFault.ThrowAfter);

    /// <summary>Like <see cref="LoseReply"/>, but the change does not reach the database, so nothing is stored.</summary>
    /// <param name="id">The id, such as <c>alice</c>.</param>
    public void LoseChange(string id) => _lost.Add(id, CommitFault.ThrowBefore);

    /// <summary>Stops the node gracefully. Jobs, steps and subscribers that still run are signalled at once.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_node is { } node) TestShutdown.Skip(node.Services);
        await StopAsync(CancellationToken.None).ConfigureAwait(false);
        _time.Dispose();
    }

    private async Task StartAsync()
    {
        ActorsContext.Empty.Enter();
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions
        {
            ApplicationName = typeof(ActorsTestHost).Assembly.GetName().Name,

            // Otherwise each host watches every folder below the current one.
            Args = ["--hostBuilder:reloadConfigOnChange=false"],
        });

        // The settings files and environment variables are meant for the application under test.
        builder.Configuration.Sources.Clear();
        builder.Configuration.AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Actors:Http:Urls"] = "http://127.0.0.1:0",
            ["Actors:Sweeping:Period"] = "00:00:00.1",
            ["Actors:Sweeping:Sweepers"] = "1",
        });
        builder.Configuration.AddInMemoryCollection(SuiteSettings);
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton<TimeProvider>(_time.Clock);
        builder.Services.AddSingleton(CreateClient);
        builder.UseOrleans(Configure);
        builder.ConfigureServer();
        builder.AddActorsHttp();
        _node = builder.Build();
        _node.MapServer();
        _callingNode.Value = Grains;
        _callingLifetime.Value = Services.GetService<OrleansLifetime>();
        try
        {
            await _node.StartOrDisposeAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch
        {
            _node = null;
            throw;
        }

        Http = new HttpClient { BaseAddress = new Uri(_node.Urls.First()), Timeout = TimeSpan.FromSeconds(90) };
        await TestTime.AwaitSchedulesAsync(Services).ConfigureAwait(false);
    }

    // Handles of entities and sagas call the node that was started last. What a process holds ends with its own node.
    // So do its background services, or a subscriber of a crashed node could report the crash as a dead letter.
    private ActorsClient CreateClient(IServiceProvider node)
    {
        var (time, held) = (node.GetRequiredService<TimeProvider>(), node.GetRequiredService<GrainCalls>());
        var own = node.GetRequiredService<IGrainFactory>();
        _calls ??= new GrainCalls(own, node.GetRequiredService<IOptions<ActorsClientOptions>>(), time)
        {
            Grains = () => _callingNode.Value ?? _grains ?? own,
            Lifetime = () => _callingLifetime.Value,
        };
        return new ActorsClient(_calls, held, time);
    }

    // An observer keeps calling during a restart. Before this stage, Orleans fails a call with a NullReferenceException.
    private Task SwitchGrainsAsync(IServiceProvider node, CancellationToken cancellationToken)
    {
        _grains = node.GetRequiredService<IGrainFactory>();
        return Task.CompletedTask;
    }

    private void Configure(ISiloBuilder silo)
    {
        silo.UseLocalhostClustering(LoopbackPorts.Next(), LoopbackPorts.Next());
        EmbeddedTableFilter.AddTo(silo.Services);
        silo.Configure<SiloMessagingOptions>(messaging => messaging.ResponseTimeout = ClientMembershipExtensions.ResponseTimeout);
        silo.AddActors(_actors);
        silo.AddStartupTask(SwitchGrainsAsync, ServiceLifecycleStage.RuntimeServices);
        silo.Configure<GrainDirectoryOptions>(directory => directory.CacheSize = DirectoryCacheSize);
        TestTime.Prepare(silo.Services);
        TestShutdown.AddTo(silo.Services);
        silo.Services.AddSingleton<TestHostMark>();
        silo.Services.AddSingleton<IEnvironmentStatisticsProvider, NoEnvironmentStatistics>();
        silo.Services.AddSingleton(SharedTypes);

        // A test may start to listen after the host has started.
        TraceFilter.AddTo(silo.Services);
        SuiteServices?.Invoke(silo.Services);
        _silo?.Invoke(silo);
        _store.AddTo(silo.Services, _lost.Next);
    }

    private async Task CrashAsync()
    {
        // From now on it writes nothing.
        _callingNode.Value = Grains;
        foreach (var database in Services.GetServices<IRecordDatabase>()) await database.DisposeAsync().ConfigureAwait(false);

        // Do not wait for it: its client tries for seconds to end its session.
        _ = StopAsync(new CancellationToken(canceled: true));
    }

    private async Task StopAsync(CancellationToken cancellationToken)
    {
        Http.Dispose();
        if (_node is not { } node) return;
        _node = null;
        await using (node.ConfigureAwait(false)) await node.StopAsync(cancellationToken).ConfigureAwait(false);
    }
}
