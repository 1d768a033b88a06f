using System.Runtime.CompilerServices;
using Actors.Calls;
using Actors.Leaders.Partitions;
using Actors.Records;
using Microsoft.Extensions.Logging;

namespace Actors.Leaders;

/// <summary>Elects leaders of roles. A role has at most one leader at a time, or as many as it has seats.</summary>
public sealed class LeaderClient(GrainCalls calls, TimeProvider time)
{
    /// <summary>Partition groups: divides a fixed number of partitions among the members of a group.</summary>
    public PartitionClient Partitions { get; } = new(calls, time);

    /// <inheritdoc cref="GrainCalls.Logger"/>
    internal ILogger Logger => calls.Logger;

    /// <summary>Campaigns and waits until elected, in the order of the role's <see cref="LeaderPolicy"/>.</summary>
    /// <param name="role">The name of the role: 1 to 512 bytes of UTF-8 without control characters and '/'.</param>
    /// <param name="candidate">
    /// The candidate id, with the same limits as a role name. Several campaigns under one id are separate candidates: a restarted
    /// process can lead only after the term of its predecessor has ended.
    /// </param>
    /// <param name="options">The options, or null for the defaults.</param>
    /// <param name="cancellationToken">Stops campaigning and leaves the queue.</param>
    /// <exception cref="ActorsException">
    /// The campaign was refused, or the service did not respond within <see cref="ActorsClientOptions.CallTimeout"/>.
    /// </exception>
    public async Task<LeaderHandle> CampaignAsync(
        string role, string candidate, CampaignOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new CampaignOptions();
        var campaign = options.For(candidate);
        var slice = options.Ttl / 3 < ObserveRole.WaitMax ? options.Ttl / 3 : ObserveRole.WaitMax;
        try
        {
            while (true)
            {
                var (handle, following) = await StandAsync(role, campaign, options, cancellationToken).ConfigureAwait(false);
                if (handle is not null) return handle;
                if (following is null) continue;
                await ObserveOnceAsync(role, following.Version, slice, cancellationToken, campaign.Instance).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            await AbandonAsync(role, campaign).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Campaigns once. Returns the handle if the candidate is elected immediately. Otherwise leaves the queue and returns null.
    /// </summary>
    /// <inheritdoc cref="CampaignAsync" path="/param"/>
    /// <exception cref="ActorsException">The campaign was refused, or its outcome is unknown.</exception>
    public async Task<LeaderHandle?> TryCampaignAsync(
        string role, string candidate, CampaignOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new CampaignOptions();
        var campaign = options.For(candidate);
        var (handle, _) = await StandAsync(role, campaign, options, cancellationToken).ConfigureAwait(false);
        if (handle is null) await LeaveAsync(role, campaign, cancellationToken).ConfigureAwait(false);
        return handle;
    }

    /// <summary>
    /// Campaigns or sends one heartbeat, for callers that manage the timing themselves. A leader may trust the reply for one TTL,
    /// counted from before this call. A refusal is returned, not thrown.
    /// </summary>
    /// <exception cref="ActorsException">The role name is invalid, or the outcome is unknown; then repeat the call.</exception>
    /// <example>
    /// <code>
    /// if (await actors.Leaders.HeartbeatAsync("mailer", new Campaign { Candidate = "anna" }) is LeaderReply.Leading leading)
    /// {
    ///     await actors.Leaders.ProclaimAsync("mailer", new Proclaim { Candidate = "anna", Term = leading.Term, Value = "ready" });
    ///     await actors.Leaders.ResignAsync("mailer", "anna", leading.Term);
    /// }
    /// </code>
    /// </example>
    public async Task<LeaderReply> HeartbeatAsync(string role, Campaign campaign, CancellationToken cancellationToken = default)
        => (await SendAsync(role, campaign, cancellationToken).ConfigureAwait(false)).Reply;

    /// <summary>
    /// Ends the candidate's term, or removes it from the queue. For candidates that campaigned without an instance. Idempotent.
    /// </summary>
    /// <param name="role">The role.</param>
    /// <param name="candidate">The candidate id.</param>
    /// <param name="term">Ends this term only. 0 only leaves the queue; null ends whatever the candidate has.</param>
    /// <param name="cancellationToken">Cancels the call. The request may still be carried out.</param>
    /// <returns>Whether this call ended a term.</returns>
    /// <exception cref="ActorsException">A name is invalid, or the outcome is unknown.</exception>
    public async Task<bool> ResignAsync(string role, string candidate, long? term = null, CancellationToken cancellationToken = default)
    {
        var left = await ResignAsync(role, new Resign { Candidate = candidate, Term = term }, cancellationToken).ConfigureAwait(false);
        return left.EndedTerm is not null;
    }

    /// <summary>
    /// Ends the candidate's term, and returns its successor. If a response was lost and the call is repeated, the term has ended
    /// already and no successor is returned.
    /// </summary>
    /// <exception cref="ActorsException">A name is invalid, or the outcome is unknown.</exception>
    public Task<LeaderReply.Left> ResignAsync(string role, Resign command, CancellationToken cancellationToken = default)
        => ExecuteAsync<LeaderReply.Left>(role, (grain, attempt) => grain.ResignAsync(command, attempt), cancellationToken);

    /// <summary>Ends the term of a leader that is known to have crashed, and elects the next candidate. Idempotent.</summary>
    /// <param name="role">The role.</param>
    /// <param name="term">The term to end. If it is not current, nothing changes.</param>
    /// <param name="reason">The reason, kept in the history. 1 to 512 characters.</param>
    /// <param name="cancellationToken">Cancels the call. The request may still be carried out.</param>
    /// <exception cref="ActorsException">
    /// The term is not current (<see cref="ActorsErrorCode.PreconditionFailed"/>), or the request failed otherwise.
    /// </exception>
    public Task BreakAsync(string role, long term, string reason, CancellationToken cancellationToken = default)
        => ExecuteAsync<LeaderReply.Left>(
            role, (grain, attempt) => grain.BreakAsync(new BreakTerm(term, reason), attempt), cancellationToken);

    /// <summary>
    /// Asks a leader to stop its work and resign, for example before its machine is taken down. Unlike <see cref="BreakAsync"/>, this is safe while the
    /// leader works: the next one is elected only when it has resigned, or when its lease has expired after the grace period. Idempotent.
    /// </summary>
    /// <param name="role">The role.</param>
    /// <param name="term">The leader's term. If it is not current, nothing changes.</param>
    /// <param name="reason">The reason, shown to the leader and kept in the history. 1 to 512 characters.</param>
    /// <param name="successor">The waiting candidate to elect next. Default: the policy selects one.</param>
    /// <param name="cancellationToken">Cancels the call. The request may still be carried out.</param>
    /// <exception cref="ActorsException">
    /// The term is not current, or the successor does not wait to lead (<see cref="ActorsErrorCode.PreconditionFailed"/>); or the request failed otherwise.
    /// </exception>
    public Task HandOverAsync(
        string role, long term, string reason, string? successor = null, CancellationToken cancellationToken = default)
        => ExecuteAsync<LeaderReply.Asked>(
            role, (grain, attempt) => grain.HandOverAsync(new HandOver(term, reason, successor), attempt), cancellationToken);

    /// <summary>Publishes a value under a leader's term.</summary>
    /// <exception cref="ActorsException">
    /// The candidate does not lead in this term, the command is invalid, or the outcome is unknown; then repeat the call.
    /// </exception>
    public Task<LeaderReply.Proclaimed> ProclaimAsync(string role, Proclaim command, CancellationToken cancellationToken = default)
        => ExecuteAsync<LeaderReply.Proclaimed>(role, (grain, attempt) => grain.ProclaimAsync(command, attempt), cancellationToken);

    /// <summary>
    /// Replaces the policy of a role. It takes effect at once, but no leader loses its term immediately: those that the new policy no
    /// longer wants are asked to yield.
    /// </summary>
    /// <exception cref="ActorsException">The policy is invalid, or the outcome is unknown; then repeat the call.</exception>
    public Task SetPolicyAsync(string role, LeaderPolicy policy, CancellationToken cancellationToken = default)
        => ExecuteAsync<LeaderReply.PolicySet>(role, (grain, attempt) => grain.SetPolicyAsync(policy, attempt), cancellationToken);

    /// <summary>Returns the policy of a role; the default policy if none was set.</summary>
    /// <exception cref="ActorsException">The role name is invalid, or the service does not respond.</exception>
    public async Task<LeaderPolicy> GetPolicyAsync(string role, CancellationToken cancellationToken = default)
        => (await DescribeAsync(role, cancellationToken).ConfigureAwait(false)).Policy;

    /// <summary>Returns the current state of a role. If there is no record of it, the term is 0 and there is no leader.</summary>
    /// <exception cref="ActorsException">The role name is invalid, or the service does not respond.</exception>
    public Task<LeaderDescription> DescribeAsync(string role, CancellationToken cancellationToken = default)
        => calls.ReadAsync(Grain(role).DescribeAsync, cancellationToken);

    /// <summary>
    /// Returns the role as soon as its version differs from <paramref name="seenVersion"/>, or its current state when the wait ends.
    /// </summary>
    /// <exception cref="ActorsException">The role name is invalid, or the service does not respond.</exception>
    public async Task<LeaderDescription> WaitAsync(string role, long seenVersion, TimeSpan wait, CancellationToken cancellationToken = default)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            var slice = GrainCalls.NextSlice(wait - time.GetElapsedTime(started), ObserveRole.WaitMax);
            var seen = await ObserveOnceAsync(role, seenVersion, slice, cancellationToken).ConfigureAwait(false);
            if (seen.Version != seenVersion || slice <= TimeSpan.Zero) return seen;
        }
    }

    /// <summary>
    /// Returns the role now and after each change of its <see cref="LeaderDescription.Version"/>, until cancelled. Terms never
    /// decrease. Changes in quick succession may be returned as one.
    /// </summary>
    /// <exception cref="ActorsException">The role name is invalid, or the service does not respond.</exception>
    public IAsyncEnumerable<LeaderDescription> ObserveAsync(string role, CancellationToken cancellationToken = default)
        => ObserveAsync(role, seenVersion: null, cancellationToken);

    /// <summary>
    /// Resumes: returns the role as soon as its version differs from <paramref name="seenVersion"/>, and then after each change, until
    /// cancelled.
    /// </summary>
    /// <inheritdoc cref="ObserveAsync(string, CancellationToken)" path="/exception"/>
    public async IAsyncEnumerable<LeaderDescription> ObserveAsync(
        string role, long? seenVersion, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var seen = seenVersion;
        var term = 0L;
        while (true)
        {
            var next = seen is { } version
                ? await ObserveOnceAsync(role, version, ObserveRole.WaitMax, cancellationToken).ConfigureAwait(false)
                : await DescribeAsync(role, cancellationToken).ConfigureAwait(false);

            // Versions only increase while the record exists. An older one is either outdated, or the idle record was removed; a fresh
            // read tells which.
            if (next.Version < seen) next = await DescribeAsync(role, cancellationToken).ConfigureAwait(false);
            if (next.Version == seen || (next.Version < seen && next.Version != 0)) continue;
            seen = next.Version;
            term = Math.Max(term, next.Term);
            yield return next with { Term = term };
        }
    }

    /// <summary>Returns one page of roles, ordered by name.</summary>
    /// <exception cref="ActorsException">The request is invalid, or the service does not respond.</exception>
    public Task<Page<LeaderDescription>> ListAsync(ListRoles request, CancellationToken cancellationToken = default)
        => calls.ListAsync(attempt => calls.Grain<ILeaderIndexGrain>(GrainTypes.RoleIndex, "0").ListAsync(request, attempt), cancellationToken);

    /// <summary>Campaigns once. Also returns when the attempt that was answered had been sent.</summary>
    internal async Task<(LeaderReply Reply, long Sent)> SendAsync(string role, Campaign campaign, CancellationToken cancellationToken)
    {
        var grain = Grain(role);
        return await calls.InvokeTimedAsync(attempt => grain.CampaignAsync(campaign, attempt), time, cancellationToken)
            .ConfigureAwait(false);
    }

    private async Task<(LeaderHandle? Handle, LeaderReply.Following? Following)> StandAsync(
        string role, Campaign campaign, CampaignOptions options, CancellationToken cancellationToken)
    {
        if (options.Validate() is { } invalid) throw new ActorsException(invalid);
        var (reply, sent) = await SendAsync(role, campaign, cancellationToken).ConfigureAwait(false);
        if (reply is LeaderReply.Refused refused) throw new ActorsException(refused.Refusal);

        // A response that arrives after its own deadline grants nothing.
        return reply is LeaderReply.Leading leading && time.GetElapsedTime(sent) < options.Ttl
            ? (new LeaderHandle(this, role, campaign, leading, options.StopAllowanceOrDefault, sent, time), null)
            : (null, reply as LeaderReply.Following);
    }

    private async Task<TReply> ExecuteAsync<TReply>(
        string role, Func<ILeaderGrain, CancellationToken, Task<LeaderReply>> call, CancellationToken cancellationToken)
        where TReply : LeaderReply
    {
        var grain = Grain(role);
        var reply = await calls.InvokeAsync(attempt => call(grain, attempt), repeatable: true, cancellationToken).ConfigureAwait(false);
        if (reply is LeaderReply.Refused refused) throw new ActorsException(refused.Refusal);
        return reply as TReply ?? throw new InvalidOperationException($"Unexpected reply '{reply}' from a role.");
    }

    private async Task AbandonAsync(string role, Campaign campaign)
    {
        try
        {
            await LeaveAsync(role, campaign, CancellationToken.None).ConfigureAwait(false);
        }
        catch (ActorsException)
        {
            // The candidate sends no more heartbeats, so it is removed after its TTL.
        }
    }

    /// <summary>
    /// Leaves the queue, or ends a term of which the response was lost. A late request cannot end a term that the same candidate id
    /// wins later, because that belongs to another instance.
    /// </summary>
    private Task<LeaderReply.Left> LeaveAsync(string role, Campaign campaign, CancellationToken cancellationToken)
        => ResignAsync(role, new Resign { Candidate = campaign.Candidate, Instance = campaign.Instance }, cancellationToken);

    private Task<LeaderDescription> ObserveOnceAsync(
        string role, long seenVersion, TimeSpan wait, CancellationToken cancellationToken, string? instance = null)
    {
        var grain = Grain(role);
        if (wait < TimeSpan.Zero) wait = TimeSpan.Zero;
        var request = new ObserveRole { SeenVersion = seenVersion, Wait = wait, Instance = instance };
        return calls.ReadAsync(attempt => grain.ObserveAsync(request, attempt), cancellationToken, request.Wait);
    }

    private ILeaderGrain Grain(string role)
        => LeaderRules.ValidateRole(role) is { } refusal ? throw new ActorsException(refusal) : calls.Grain<ILeaderGrain>(GrainTypes.Role, role);
}
