using System.Collections.Concurrent;
using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Actors.Storage;

/// <summary>Recovers a database that is older than the cluster has seen it. See "The high-water mark" in README.md.</summary>
internal sealed partial class HighWaterMarks(IReadOnlyList<IStoreDriver> databases, SlotRouter router, ILogger logger)
{
    // Each mark leaves a dead row in the table that every guard reads, for as long as a backup runs.
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    // A stop does not wait longer for a database or a witness that is down.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    private readonly int[] _hasCommits = new int[databases.Count];
    private readonly ConcurrentDictionary<string, HighWaterMark> _unchecked = new();
    private volatile IStoreWitness? _witness;
    private long? _markedAt;

    /// <summary>Whether the start fails if the witness knows only the databases of another store.</summary>
    internal bool RefusesOtherStore { get; init; }

    /// <summary>Checks the databases that are open. Call this before the store is used.</summary>
    internal async Task StartAsync(IStoreWitness witness, CancellationToken cancellationToken)
    {
        var seen = await ReadAsync(witness, cancellationToken).ConfigureAwait(false);
        foreach (var (id, text) in seen)
        {
            if (HighWaterMark.TryParse(text) is { } mark) _unchecked[id] = mark;
        }

        var isKnown = databases.Any(database => seen.ContainsKey(database.Id));
        if (RefusesOtherStore && seen.Count > 0 && !isKnown) throw RefuseOtherStore(seen.Keys);
        await CheckAsync(cancellationToken).ConfigureAwait(false);
        _witness = witness;
    }

    internal void NoteCommit(int database) => Volatile.Write(ref _hasCommits[database], 1);

    /// <summary>Checks the databases that were opened late, and records a mark if one is due. An idle store is asked nothing.</summary>
    internal async Task AdvanceAsync(CancellationToken cancellationToken)
    {
        if (_witness is not { } witness) return;
        await CheckAsync(cancellationToken).ConfigureAwait(false);
        if (!_hasCommits.Contains(1) || (_markedAt is { } last && Stopwatch.GetElapsedTime(last) < Period)) return;
        _markedAt = Stopwatch.GetTimestamp();
        await MarkAllAsync(witness, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Records the last commits, and nothing after them.</summary>
    internal async Task StopAsync()
    {
        if (_witness is not { } witness) return;
        _witness = null;
        using var limit = new CancellationTokenSource(Patience);
        try
        {
            await MarkAllAsync(witness, limit.Token).WaitAsync(limit.Token).ConfigureAwait(false);
        }
        catch (Exception exception)
        {
            LogFailed(exception.Message);
        }
    }

    private Exception RefuseOtherStore(IEnumerable<string> earlierIds) => databases[0].Member.Refuse(
        $"{databases[0].Member.Place} is not the store that was used here before ({string.Join(", ", earlierIds)}), so it lacks that "
        + "store's locks, jobs and entities. Correct the address. Or, if this store is new, remove it and restore a backup. "
        + $"To go on with this store, set Actors:Storage:ExpectedId to {databases[0].Id}.");

    private async Task<IReadOnlyDictionary<string, string>> ReadAsync(IStoreWitness witness, CancellationToken cancellationToken)
    {
        try
        {
            return await witness.ReadAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // Such as a user of Redis that may only use the key of the members. Its silos must still start.
            LogUnreadable(exception.Message);
            return new Dictionary<string, string>();
        }
    }

    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        foreach (var index in router.Map.Members)
        {
            var (id, member) = (databases[index].Id, databases[index].Member);
            if (member.Epoch is null || !_unchecked.TryGetValue(id, out var seen)) continue;
            var report = await member.RefreshAsync(cancellationToken).ConfigureAwait(false);
            if (HighWaterMark.Of(report).IsBefore(seen)) await RecoverAsync(member, report, seen, cancellationToken).ConfigureAwait(false);
            _unchecked.TryRemove(id, out _);
        }
    }

    // The other members follow, as after every recovery of one.
    private async Task RecoverAsync(IStoreMember member, DatabaseReport report, HighWaterMark seen, CancellationToken cancellationToken)
    {
        var fault = Epochs.ExplainClock(member.Place, report.Now, seen.Epoch, report.LastEventAt);
        if (fault is not null) throw member.Refuse(fault, isTransient: true);
        await member.RecoverAsync(Epochs.At(report.Now), hold: null, pauses: true, cancellationToken).ConfigureAwait(false);
        LogOlder(member.Place);
    }

    private Task MarkAllAsync(IStoreWitness witness, CancellationToken cancellationToken)
        => Task.WhenAll(Enumerable.Range(0, databases.Count).Select(index => MarkAsync(witness, index, cancellationToken)));

    // The database first, so that the witness is never ahead of one that has lost nothing.
    private async Task MarkAsync(IStoreWitness witness, int index, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _hasCommits[index], 0) == 0 || databases[index].Member.Meta is not { } meta) return;
        try
        {
            var mark = await meta.AdvanceAsync(cancellationToken).ConfigureAwait(false);
            await witness.WriteAsync(databases[index].Id, mark.ToString(), cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            // The stop records it. Other failures wait for the next commit, so that no writes pile up on a database that is stuck.
            NoteCommit(index);
            throw;
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Place} is older than when it was last used: a snapshot or a copy has replaced it. The store is recovered and paused.")]
    private partial void LogOlder(string place);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The store's high-water mark cannot be read, so a restore from a snapshot would go unnoticed. {Fault}")]
    private partial void LogUnreadable(string fault);

    [LoggerMessage(Level = LogLevel.Information, Message = "The store's high-water mark was not recorded this time. {Fault}")]
    internal partial void LogFailed(string fault);
}
