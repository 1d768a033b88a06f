using Actors.Leases;

namespace Actors.Leaders;

/// <summary>
/// One term of leadership. The handle sends heartbeats by itself. Act as the leader only until <see cref="Lost"/> is cancelled, and
/// pass <see cref="Term"/> to the systems that you write to, so that they can reject an older leader. Dispose the handle after your
/// work has stopped; this resigns.
/// </summary>
public sealed class LeaderHandle : IAsyncDisposable
{
    private readonly LeaderClient _leaders;
    private readonly Campaign _heartbeat;
    private readonly TimeProvider _time;
    private readonly LeaseKeeper _keeper;
    private readonly CancellationTokenSource _yield = new();
    private bool _refused;
    private bool _resigned;
    private int _disposed;

    internal LeaderHandle(
        LeaderClient leaders, string role, Campaign campaign, LeaderReply.Leading won, TimeSpan stopAllowance, long sent, TimeProvider time)
    {
        _leaders = leaders;

        // Sent once only: a heartbeat with the first value would overwrite what has been published since.
        _heartbeat = campaign with { ExpectedTerm = won.Term, Value = null, Metadata = null, Labels = null };
        _time = time;
        Role = role;
        Term = won.Term;
        YieldRequested = _yield.Token;
        OnReply(won);
        var deadline = HolderDeadline.After(time, sent, campaign.Ttl);
        _keeper = new LeaseKeeper(time, campaign.Ttl, deadline, HeartbeatAsync, stopAllowance, leaders.Logger);
    }

    /// <summary>The name of the role.</summary>
    public string Role { get; }

    /// <summary>The candidate id.</summary>
    public string Candidate => _heartbeat.Candidate;

    /// <summary>The term, which is the fencing token: higher than that of every earlier leader.</summary>
    public long Term { get; }

    /// <summary>
    /// Cancelled when the term can no longer be trusted: one TTL after the last acknowledged heartbeat was sent, by the local clock and
    /// independent of the network, or as soon as the service reports the end of the term. Cancelled before another leader can exist,
    /// unless an operator ends the term. Resigning does not cancel it.
    /// </summary>
    public CancellationToken Lost => _keeper.Lost;

    /// <summary>
    /// Cancelled <see cref="CampaignOptions.StopAllowance"/> before <see cref="Lost"/>, if no heartbeat succeeds. Stop working now.
    /// </summary>
    public CancellationToken SteppingDown => _keeper.Warned;

    /// <summary>
    /// Cancelled when the role's policy wants another leader. Stop working, and resign. Heartbeats after the policy's grace period are
    /// refused, which cancels <see cref="Lost"/>. The request arrives with a heartbeat, so up to a third of the TTL late.
    /// </summary>
    public CancellationToken YieldRequested { get; }

    /// <summary>
    /// The time until <see cref="Lost"/> is cancelled if no further heartbeat succeeds; zero after the term was lost or resigned.
    /// </summary>
    public TimeSpan Remaining => _keeper.Remaining;

    /// <summary>When <see cref="Lost"/> is cancelled if no further heartbeat succeeds, by the local wall clock. For display only.</summary>
    public DateTimeOffset Deadline => _time.GetUtcNow() + Remaining;

    /// <summary>
    /// The resignation that the service has not confirmed, without which the lease lasts for its full TTL; null if it was confirmed.
    /// </summary>
    internal Resign? Owed => _resigned ? null : Resignation;

    private Resign Resignation => new() { Candidate = Candidate, Instance = _heartbeat.Instance, Term = Term };

    /// <summary>Ends the term and elects the next leader in one write. Call it after your work has stopped.</summary>
    /// <param name="handOffTo">
    /// The candidate to elect next. If it is not waiting, or if this is null, the policy selects the next leader.
    /// </param>
    /// <param name="cancellationToken">Cancels the call. The request may still be carried out.</param>
    /// <returns>The next leader, or null if no candidate waited or the term had already ended.</returns>
    /// <exception cref="ActorsException">
    /// The candidate id to hand over to is invalid, or the outcome is unknown. The term then ends after its TTL.
    /// </exception>
    public async Task<string?> ResignAsync(string? handOffTo = null, CancellationToken cancellationToken = default)
    {
        await _keeper.StopAsync().ConfigureAwait(false);
        var left = await _leaders.ResignAsync(Role, Resignation with { HandOffTo = handOffTo }, cancellationToken).ConfigureAwait(false);
        _resigned = true;
        return left.Successor;
    }

    /// <summary>Publishes a value under this term. Null removes it.</summary>
    /// <exception cref="ActorsException">The term has ended, or the outcome is unknown; then repeat the call.</exception>
    public Task ProclaimAsync(string? value, CancellationToken cancellationToken = default)
        => _leaders.ProclaimAsync(Role, new Proclaim { Candidate = Candidate, Term = Term, Value = value }, cancellationToken);

    /// <summary>Resigns, unless the term was lost or has been resigned. Can be called repeatedly.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _disposed, 1) != 0) return;
        await _keeper.StopAsync().ConfigureAwait(false);
        try
        {
            // A leader whose heartbeats are refused may still have its lease, and the next one would wait for it. If the term was lost
            // for another reason, the service may not respond.
            if (!_resigned && (_refused || !Lost.IsCancellationRequested)) await ResignAsync().ConfigureAwait(false);
        }
        catch (ActorsException)
        {
            // There are no more heartbeats, so the term ends by itself. Call ResignAsync to see failures.
        }

        await _keeper.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Sends one heartbeat. Any reply except one that continues this term means that the term has ended.</summary>
    private async Task<long?> HeartbeatAsync(CancellationToken cancellationToken)
    {
        var (reply, sent) = await _leaders.SendAsync(Role, _heartbeat, cancellationToken).ConfigureAwait(false);
        _refused = reply is LeaderReply.Refused;
        if (reply is not LeaderReply.Leading leading || leading.Term != Term) return null;
        OnReply(leading);
        return HolderDeadline.After(_time, sent, _heartbeat.Ttl);
    }

    private void OnReply(LeaderReply.Leading leading)
    {
        // Callbacks are user code: they run on another thread.
        if (leading.YieldRequested is not null) _yield.CancelInBackground(_leaders.Logger);
    }
}
