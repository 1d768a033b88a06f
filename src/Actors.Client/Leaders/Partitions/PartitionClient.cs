using System.Runtime.CompilerServices;
using Actors.Calls;
using Actors.Records;
using Microsoft.Extensions.Logging;

namespace Actors.Leaders.Partitions;

/// <summary>Divides the partitions of a group among its members. Each partition has at most one owner at a time.</summary>
/// <example>
/// <code>
/// var groups = actors.Leaders.Partitions;
/// var reply = await groups.HeartbeatAsync("mailboxes", new MemberHeartbeat { Member = "anna", Partitions = 8 });
/// var now = await groups.DescribeAsync("mailboxes");
/// var next = await groups.WaitAsync("mailboxes", now.Generation, wait: TimeSpan.FromSeconds(1));
/// IAsyncEnumerable&lt;GroupDescription&gt; changes = groups.ObserveAsync("mailboxes");
/// var all = await groups.ListAsync(new ListGroups());
/// await groups.LeaveAsync("mailboxes", "anna");
/// </code>
/// </example>
public sealed class PartitionClient(GrainCalls calls, TimeProvider time)
{
    /// <inheritdoc cref="GrainCalls.Logger"/>
    internal ILogger Logger => calls.Logger;

    /// <summary>
    /// Joins a group, and from then on runs <paramref name="work"/> once for each partition that this member owns. A partition moves to
    /// another member only after its work here has ended. Work that returns early is not started again in the same term.
    /// </summary>
    /// <param name="group">The name of the group: 1 to 512 bytes of UTF-8 without control characters and '/'.</param>
    /// <param name="member">
    /// A member id that no other process uses, with the same limits as a group name. A restarted process waits until the membership of
    /// its predecessor has expired.
    /// </param>
    /// <param name="options">The options.</param>
    /// <param name="work">The work on one partition. Its token is <see cref="PartitionContext.Stopping"/>.</param>
    /// <param name="cancellationToken">Stops joining. If the member had already joined, its membership expires after its TTL.</param>
    /// <exception cref="ActorsException">
    /// The request was refused, or the service did not respond within <see cref="ActorsClientOptions.CallTimeout"/>.
    /// </exception>
    public async Task<PartitionMembership> JoinAsync(
        string group, string member, JoinOptions options, Func<PartitionContext, CancellationToken, Task> work, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(work);
        if (options.Validate() is { } invalid) throw new ActorsException(invalid);

        // All memberships of this process share one instance, so that it can join again at once after a loss.
        var heartbeat = options.For(member) with { Instance = Guid.NewGuid().ToString("N") };
        var stay = await StayAsync(cancellationToken).ConfigureAwait(false);
        return new PartitionMembership(group, member, stay, StayAsync, time);

        Task<JoinedGroup> StayAsync(CancellationToken cancellation) => JoinedGroup.JoinAsync(this, time, group, heartbeat, options.StopAllowanceOrDefault, work, cancellation);
    }

    /// <summary>
    /// Joins or sends one heartbeat, for callers that manage the timing themselves. A member may trust the reply for one TTL, counted
    /// from before this call. A refusal is returned, not thrown.
    /// </summary>
    /// <exception cref="ActorsException">The group name is invalid, or the outcome is unknown; then repeat the call.</exception>
    public async Task<PartitionReply> HeartbeatAsync(string group, MemberHeartbeat heartbeat, CancellationToken cancellationToken = default)
        => (await SendAsync(group, heartbeat, cancellationToken).ConfigureAwait(false)).Reply;

    /// <summary>Leaves a group and frees the member's partitions at once. The member must have stopped its work. Idempotent.</summary>
    /// <param name="group">The name of the group.</param>
    /// <param name="member">The member id.</param>
    /// <param name="membership">Ends this membership only; null ends the current one.</param>
    /// <param name="cancellationToken">Cancels the call. The request may still be carried out.</param>
    /// <returns>Whether this call ended a membership.</returns>
    /// <exception cref="ActorsException">A name is invalid, or the outcome is unknown.</exception>
    public async Task<bool> LeaveAsync(string group, string member, long? membership = null, CancellationToken cancellationToken = default)
    {
        var grain = Grain(group);
        var command = new LeaveGroup { Member = member, Membership = membership };
        var reply = await calls.InvokeAsync(attempt => grain.LeaveAsync(command, attempt), repeatable: true, cancellationToken).ConfigureAwait(false);
        return reply is PartitionReply.Refused refused ? throw new ActorsException(refused.Refusal) : reply is PartitionReply.Left { Ended: true };
    }

    /// <summary>Returns the current state of a group. If there is no record of it, it has no members and no partitions.</summary>
    /// <exception cref="ActorsException">The group name is invalid, or the service does not respond.</exception>
    public Task<GroupDescription> DescribeAsync(string group, CancellationToken cancellationToken = default)
        => calls.ReadAsync(Grain(group).DescribeAsync, cancellationToken);

    /// <summary>
    /// Returns the group as soon as its generation differs from <paramref name="seenGeneration"/>, or its current state when the wait
    /// ends.
    /// </summary>
    /// <exception cref="ActorsException">The group name is invalid, or the service does not respond.</exception>
    public async Task<GroupDescription> WaitAsync(string group, long seenGeneration, TimeSpan wait, CancellationToken cancellationToken = default)
    {
        var started = time.GetTimestamp();
        while (true)
        {
            var slice = GrainCalls.NextSlice(wait - time.GetElapsedTime(started), ObserveGroup.WaitMax);
            var seen = await ObserveOnceAsync(group, seenGeneration, slice, cancellationToken).ConfigureAwait(false);
            if (seen.Generation != seenGeneration || slice <= TimeSpan.Zero) return seen;
        }
    }

    /// <summary>
    /// Returns the group now and after each change of its members or owners, until cancelled. Changes in quick succession may be
    /// returned as one.
    /// </summary>
    /// <exception cref="ActorsException">The group name is invalid, or the service does not respond.</exception>
    public async IAsyncEnumerable<GroupDescription> ObserveAsync(string group, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        var last = await DescribeAsync(group, cancellationToken).ConfigureAwait(false);
        while (true)
        {
            yield return last;
            var seen = last.Generation;
            do last = await ObserveOnceAsync(group, seen, ObserveGroup.WaitMax, cancellationToken).ConfigureAwait(false);
            while (last.Generation == seen);
        }
    }

    /// <summary>Returns one page of groups, ordered by name.</summary>
    /// <exception cref="ActorsException">The request is invalid, or the service does not respond.</exception>
    public Task<Page<GroupDescription>> ListAsync(ListGroups request, CancellationToken cancellationToken = default)
        => calls.ListAsync(
            attempt => calls.Grain<IPartitionIndexGrain>(GrainTypes.PartitionGroupIndex, "0").ListAsync(request, attempt), cancellationToken);

    /// <summary>Sends one heartbeat. Also returns when the attempt that was answered had been sent.</summary>
    internal async Task<(PartitionReply Reply, long Sent)> SendAsync(string group, MemberHeartbeat heartbeat, CancellationToken cancellationToken)
    {
        var grain = Grain(group);
        return await calls.InvokeTimedAsync(attempt => grain.HeartbeatAsync(heartbeat, attempt), time, cancellationToken)
            .ConfigureAwait(false);
    }

    internal Task<GroupDescription> ObserveOnceAsync(string group, long seenGeneration, TimeSpan wait, CancellationToken cancellationToken)
    {
        var grain = Grain(group);
        var request = new ObserveGroup { SeenGeneration = seenGeneration, Wait = wait > TimeSpan.Zero ? wait : TimeSpan.Zero };
        return calls.ReadAsync(attempt => grain.ObserveAsync(request, attempt), cancellationToken, request.Wait);
    }

    private IPartitionGrain Grain(string group)
        => PartitionRules.ValidateGroup(group) is { } refusal ? throw new ActorsException(refusal) : calls.Grain<IPartitionGrain>(GrainTypes.PartitionGroup, group);
}
