using Actors.Hosting;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Actors.Storage.Postgres;

/// <summary>Verifies what a connection leads to, and recovers a restored store. See src/Actors.Storage/Recovery/README.md.</summary>
internal sealed partial class ServerCheck(string place, RecoveryWrites writes, LastCommits commits, ILogger logger)
{
    /// <summary>Whether a restored store is accepted as it is, because the operator's recovery follows.</summary>
    internal bool DefersRecovery { get; set; }

    /// <param name="connection">A connection outside a transaction.</param>
    /// <param name="before">The server that was verified last, if any.</param>
    /// <param name="standby">What was seen of its synchronous standbys.</param>
    /// <param name="cancellationToken">Cancels the check.</param>
    /// <exception cref="ActorsSetupException">It is not the store, or it needs the operator.</exception>
    internal async Task<VerifiedServer> RunAsync(
        NpgsqlConnection connection, VerifiedServer? before, StandbyWitness standby, CancellationToken cancellationToken)
    {
        var id = await IdentifyAsync(connection, before?.Id, cancellationToken).ConfigureAwait(false);
        bool? lacksReplicated = null;

        // Each round that changes nothing returns. Another round follows only a change, by this silo or another.
        while (true)
        {
            var facts = await StoredFacts.ReadAsync(connection, cancellationToken).ConfigureAwait(false);
            if (await NeonBranch.FollowAsync(connection, facts, cancellationToken).ConfigureAwait(false)) continue;

            var stamp = await ServerStamp.ReadAsync(connection, cancellationToken).ConfigureAwait(false);
            var lacksCommit = await commits.IsAnyMissingAsync(connection, facts, cancellationToken).ConfigureAwait(false);
            if (before is not null && before.Epoch.Number == facts.Epoch.Number && before.Stamp.HasOtherTimeline(stamp))
            {
                // Only once: a change by this silo takes a transaction number.
                lacksReplicated ??= await standby.IsMissingAsync(connection, cancellationToken).ConfigureAwait(false);
                lacksCommit |= lacksReplicated.Value;
            }

            var seen = before is null ? null : new SeenBefore(before, standby.HasStandby, lacksCommit);
            if (!DefersRecovery && await ChangeAsync(connection, facts, stamp, seen, cancellationToken).ConfigureAwait(false)) continue;

            if (before is null && !stamp.IsComplete) LogWithheld(place);
            return new VerifiedServer(facts.Token, id, stamp, facts.Epoch, facts.EventOffset)
            {
                Layout = facts.Layout,
            };
        }
    }

    private async Task<string> IdentifyAsync(NpgsqlConnection connection, string? expected, CancellationToken cancellationToken)
    {
        if (await PostgresSchema.CheckVersionAsync(connection, cancellationToken).ConfigureAwait(false) is null)
        {
            throw new ActorsSetupException($"{place} is empty, but should have the store. Correct its address, or restore a backup.");
        }

        var id = await PostgresSchema.MetaAsync(connection, "id", cancellationToken).ConfigureAwait(false);
        if (id is not null && id == (expected ?? id)) return id;
        throw new ActorsSetupException(
            $"{place} belongs to another store: its id is {id ?? "missing"} instead of {expected}. Correct its address. To use that store, "
            + "restart all silos.");
    }

    /// <summary>Returns false if nothing had to be changed.</summary>
    private async Task<bool> ChangeAsync(
        NpgsqlConnection connection, StoredFacts facts, ServerStamp stamp, SeenBefore? seen, CancellationToken cancellationToken)
    {
        if (RestoreSigns.Find(facts, stamp, seen) is { } sign)
        {
            var highest = Math.Max(facts.Epoch.Number, seen?.Server.Epoch.Number ?? 0);
            if (Epochs.ExplainClock(place, facts.Now, highest, facts.LastEventAt) is { } fault)
            {
                throw new ActorsSetupException(fault) { IsTransient = true };
            }

            // Nobody would resume a spare, and it would pause the store when it is added.
            var pauses = facts.IsMember && !RestoreSigns.MayBeFailover(facts, stamp, seen);
            var next = facts.Epoch.Next(Epochs.At(facts.Now), hold: null, pauses);
            var wasFirst = await writes.RecoverAsync(connection, facts, stamp, next, cancellationToken).ConfigureAwait(false);
            if (wasFirst) LogRecovered(place, sign);
            return true;
        }

        if (facts.HasEventsAhead)
        {
            if (await writes.OffsetEventsAsync(connection, facts, stamp, cancellationToken).ConfigureAwait(false)) LogMoved(place);
            return true;
        }

        if (facts.Stamp is { } stored && !stored.IsOutdatedBy(stamp)) return false;
        await writes.StampAsync(connection, facts, stamp, cancellationToken).ConfigureAwait(false);
        return true;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Place} {Sign}. Writes may have been lost, so the store is recovered.")]
    private partial void LogRecovered(string place, string sign);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Place} comes from another server, where an earlier release used it. Its events continue. If it lacks writes that "
            + "were made there, run 'actors store restored' now, so that its old leases end.")]
    private partial void LogMoved(string place);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Place} does not reveal its system identifier or its timeline, so a restore can go unnoticed. Run 'actors store "
            + "restored' after each.")]
    private partial void LogWithheld(string place);
}
