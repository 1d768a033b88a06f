using Actors.Leases;
using Actors.Records;
using Actors.Security;
using Actors.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans.Concurrency;

namespace Actors.Sessions;

/// <summary>The grain around <see cref="SessionMachine"/>. The session is stored; its leases and the callers that wait for it are in memory.</summary>
[Reentrant, GrainType(GrainTypes.Session)]
internal sealed partial class SessionGrain(
    TimeProvider time, IOptions<SessionOptions> options, LocalSessions local, StoreListings listings, ILogger<SessionGrain> logger)
    : WatchedGrain<SessionState>(SessionState.Type), ISessionGrain
{
    private const int ListedLocksMax = 1000;

    private readonly SessionOptions _options = options.Value;
    private readonly SessionLeases _leases = new(options.Value.LeasesMax, time);
    private bool _isTakenOver;

    public override async Task OnActivateAsync(CancellationToken cancellationToken)
    {
        await base.OnActivateAsync(cancellationToken);
        _isTakenOver = Cell.Image.Exists;
        local.Add(Key.Key, _leases);
    }

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        local.Remove(Key.Key, _leases);
        _leases.Close();
        return base.OnDeactivateAsync(reason, cancellationToken);
    }

    public async Task<SessionReply> OpenAsync(OpenSession command, CancellationToken cancellationToken)
    {
        if (!Cell.Image.Exists) RequireRoom();
        var by = CalledBy.Current;
        var reply = await ExecuteAsync((image, now) => SessionMachine.Open(image, Key.Key, command, _options, now, by));
        if (reply is SessionReply.Open) SessionInstruments.Opened();
        return reply;
    }

    public async Task<SessionReply> RenewAsync(RenewSession command, CancellationToken cancellationToken)
    {
        var by = CalledBy.Current;
        var reply = await ExecuteAsync((image, now) => SessionMachine.Renew(image, command, _options, now, by));
        if (reply is SessionReply.Open) SessionInstruments.Renewed();
        return reply;
    }

    public Task<SessionReply> EndAsync(EndSession command, CancellationToken cancellationToken)
    {
        var by = CalledBy.Current;
        return ExecuteAsync((image, now) => SessionMachine.End(image, _options, now, by));
    }

    public Task<SessionReply> ListenAsync(ListenToSession request, CancellationToken cancellationToken)
    {
        var by = CalledBy.Current;
        return PollAsync(
            (image, now) => SessionMachine.Listen(image, request, _options, now, by),
            reply => reply is SessionReply.Open { Notes.IsEmpty: true },
            request.Wait,
            cancellationToken);
    }

    public Task<SessionReply> WatchAsync(WatchSession request, CancellationToken cancellationToken) => PollAsync(
        (image, now) => SessionMachine.Watch(image, request, _options, now),
        reply => reply is SessionReply.Open,
        request.Wait,
        cancellationToken);

    public Task<SessionDescription?> DescribeAsync(CancellationToken cancellationToken) => Cell.ReadAsync(Describe);

    public async Task<SessionReply> JoinAsync(JoinSession command, CancellationToken cancellationToken)
    {
        var fits = _leases.TryAdd(command);
        var by = CalledBy.Current.Name;
        var reply = await ExecuteAsync((image, now) => SessionMachine.Join(image, fits, _options, now, by));
        if (reply is not SessionReply.Open) _leases.Remove(new LeaveSession(command.Subject, command.LeaseId));
        return reply;
    }

    public Task LeaveAsync(LeaveSession command, CancellationToken cancellationToken)
    {
        _leases.Remove(command);
        return Task.CompletedTask;
    }

    public async Task<SessionReply> NoteAsync(NoteForSession command, CancellationToken cancellationToken)
    {
        var reply = await ExecuteAsync((image, now) => SessionMachine.Note(image, command, _options, now));
        if (reply is not SessionReply.Open) return reply;
        SessionInstruments.Noted();
        Signal();
        return reply;
    }

    public override Task WakeAsync(CancellationToken cancellationToken)
        => ExecuteAsync((image, now) => SessionMachine.Wake(image, _options, now));

    protected override TimeSpan? NextDue(Moment now) => Cell.Image.State is { EndedAt: null } state ? LeaseMachine.Remaining(state.Lease, now) : null;

    protected override TimeSpan WitnessedTtl(SessionState state) => state.EndedAt is null ? state.Lease.Ttl : TimeSpan.Zero;

    protected override Task SettleAsync() => ExecuteAsync((image, now) => SessionMachine.Expire(image, _options, now));

    private async Task<SessionReply> PollAsync(
        Func<RecordImage<SessionState>, Moment, Decision<SessionState, SessionReply>> decide,
        Func<SessionReply, bool> waits,
        TimeSpan wait,
        CancellationToken cancellationToken)
    {
        var started = Time.GetTimestamp();
        if (wait > SessionRules.WaitMax) wait = SessionRules.WaitMax;
        while (true)
        {
            var changed = Changed;
            var reply = await ExecuteAsync(decide);
            var left = wait - Time.GetElapsedTime(started);
            if (!waits(reply) || left <= TimeSpan.Zero || EndsWaits) return reply;
            await WaitAsync(changed, left, cancellationToken);
        }
    }

    private async Task<SessionReply> ExecuteAsync(Func<RecordImage<SessionState>, Moment, Decision<SessionState, SessionReply>> decide)
    {
        Decision<SessionState, SessionReply> decision = default;
        var executing = Cell.ExecuteAsync((image, now) => decision = decide(image, now));

        // The end may not be durable yet, but no new lease may join a session that is about to end.
        if (Cell.Image.State is not { EndedAt: null }) _leases.Close();
        var reply = await executing;
        Arm();
        if (reply is SessionReply.Open open && Cell.Image.State is { EndedAt: null } state && !Cell.Image.IsVoid(open.Token))
        {
            _leases.Open(open, LeaseMachine.Remaining(state.Lease, Cell.Now), state.Lease.By);
        }

        if (decision.Writes) Observe(decision);

        // A reply without a write depends on memory alone. "Ended" is final, so it is certain. Other refusals have to be confirmed with the store,
        // because another activation may have taken over.
        else if (reply is not SessionReply.Open && Cell.Image.State?.EndedAt is null) await ConfirmAsync();

        return reply;
    }

    private void Observe(Decision<SessionState, SessionReply> decision)
    {
        foreach (var happened in decision.Events)
        {
            var expired = happened.Type == SessionEvents.Expired;
            SessionInstruments.Ended(expired);
            if (expired) LogExpired(Key.Key, ((SessionEventData)happened.Data).Owner);
            Signal();

            // In one database, check_fence reads the session's row, so the search would not be worth its cost.
            _ = _isTakenOver && listings.HasSeveralDatabases
                ? SessionSubjects.FindAndWakeAsync(Key.Key, listings, GrainFactory, logger, SiloEnding)
                : SessionSubjects.WakeAsync(_leases.Subjects(int.MaxValue), GrainFactory, logger, SiloEnding);
        }
    }

    private SessionDescription? Describe(RecordImage<SessionState> image, Moment now) => image.State is not { } state ? null : new SessionDescription
    {
        SessionId = Key.Key,
        IsOpen = state.EndedAt is null && !LeaseMachine.HasExpired(state.Lease, now) && !image.IsVoid(state.Lease.Token),
        Owner = state.Lease.Owner,
        Ttl = state.Lease.Ttl,
        OpenedAt = state.Lease.AcquiredAt,
        ExpiresAt = state.EndedAt ?? LeaseMachine.ExpiresAt(state.Lease, now),
        Leases = _leases.Count,
        Locks = _leases.Subjects(ListedLocksMax),
        At = now.Utc,
        Metadata = state.Lease.Metadata,
        Version = image.Version,
    };

    [LoggerMessage(Level = LogLevel.Information, Message = "The session '{Session}' of '{Owner}' was not renewed in time and has ended.")]
    private partial void LogExpired(string session, string owner);
}
