using Actors.Calls;
using Actors.Cluster;
using Actors.Feed;
using Actors.Leases;
using Actors.Overview;
using Actors.Records;
using Actors.Sessions;

namespace Actors;

/// <summary>The client of an Actors cluster. Create one per process; it is safe for concurrent use.</summary>
public sealed class ActorsClient : IAsyncDisposable, IDisposable
{
    private readonly GrainCalls _calls;
    private readonly ClientSessions _session;

    /// <summary>Creates the client. Applications get it from <c>AddActorsClient</c>.</summary>
    public ActorsClient(GrainCalls calls, TimeProvider time)
        : this(calls, calls, time)
    {
    }

    /// <summary>Creates a client that reaches what its process holds, such as locks, in another way than everything else.</summary>
    internal ActorsClient(GrainCalls calls, GrainCalls held, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(calls);
        ArgumentNullException.ThrowIfNull(held);
        ArgumentNullException.ThrowIfNull(time);
        _calls = calls;

        // Leases need a clock that also runs while the machine sleeps.
        time = BootTimeProvider.For(time);
        Sessions = new Sessions.SessionClient(held, time);
        _session = new ClientSessions(
            Sessions, (session, note) => Locks!.ReleaseAsync(note.Subject, note.LeaseId, session), held.SessionTtl, time);
        Entities = new Entities.EntityClient(calls, time);
        Events = new EventFeed(calls);
        Leaders = new Leaders.LeaderClient(held, time);
        Locks = new Locks.LockClient(held, time, _session);
        JobStatistics = new Jobs.JobStatisticsClient(calls);
        Outboxes = new Outboxes.OutboxClient(calls);
        RateLimits = new RateLimits.RateLimitClient(calls, time);
        Sagas = new Sagas.SagaClient(calls, time);
        Jobs = new Jobs.JobClient(calls, time);
        Schedules = new Schedules.ScheduleClient(calls);
        Subscriptions = new Subscriptions.SubscriptionClient(calls, time);
    }

    /// <summary>Entities: durable state that commands change one at a time.</summary>
    public Entities.EntityClient Entities { get; }

    /// <summary>The feed of events.</summary>
    public EventFeed Events { get; }

    /// <summary>Jobs: work that runs in the background, with retries.</summary>
    public Jobs.JobClient Jobs { get; }

    /// <summary>Roles, each with one leader or several.</summary>
    public Leaders.LeaderClient Leaders { get; }

    /// <summary>Locks, with a fencing token for every grant.</summary>
    public Locks.LockClient Locks { get; }

    /// <summary>Rate limits that all processes of the cluster share.</summary>
    public RateLimits.RateLimitClient RateLimits { get; }

    /// <summary>Sagas: sequences of steps that either all complete or are compensated.</summary>
    public Sagas.SagaClient Sagas { get; }

    /// <summary>Schedules, which start a saga or send a command at fixed times.</summary>
    public Schedules.ScheduleClient Schedules { get; }

    /// <summary>Sessions that callers manage themselves. Locks use the client's own session.</summary>
    public Sessions.SessionClient Sessions { get; }

    /// <summary>Subscriptions, which carry events on.</summary>
    public Subscriptions.SubscriptionClient Subscriptions { get; }

    /// <summary>The failed messages in the outboxes of applications.</summary>
    internal Outboxes.OutboxClient Outboxes { get; }

    /// <summary>The backlogs and rates of jobs, for the HTTP API.</summary>
    internal Jobs.JobStatisticsClient JobStatistics { get; }

    /// <summary>Returns the cluster as one of its silos sees it. Fails if the storage of that silo does not respond.</summary>
    public Task<ClusterDescription> DescribeClusterAsync(CancellationToken cancellationToken = default)
        => _calls.ReadAsync(attempt => _calls.Grain<IClusterGrain>(GrainTypes.Cluster, "0").DescribeAsync(attempt), cancellationToken);

    /// <summary>Returns how many locks, roles and sagas there are in which state, and what needs attention.</summary>
    public Task<ClusterOverview> GetOverviewAsync(CancellationToken cancellationToken = default)
    {
        AllTenants.Require("The overview");
        return _calls.ReadAsync(
            attempt => _calls.Grain<IOverviewGrain>(GrainTypes.Overview, "0").DescribeAsync(attempt), cancellationToken);
    }

    /// <summary>
    /// Ends the client's session, which releases its locks at once, after notifying their handles. The host does this when it stops.
    /// </summary>
    public ValueTask DisposeAsync() => _session.DisposeAsync();

    /// <summary>Starts <see cref="DisposeAsync"/> without waiting for it.</summary>
    public void Dispose() => _ = _session.DisposeAsync().AsTask();
}
