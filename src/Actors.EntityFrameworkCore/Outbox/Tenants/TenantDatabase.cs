using System.Collections.Immutable;
using System.Threading.Channels;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>The database of one or more tenants. It is swept while it is in use, and otherwise only counted now and then.</summary>
internal sealed class TenantDatabase : OutboxDatabase
{
    private const long NeverActive = long.MinValue;

    /// <summary>How long it is swept after a save. A transaction that somebody else commits has ended by then, as a rule.</summary>
    private static readonly TimeSpan ActiveTime = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan IdlePeriodMin = TimeSpan.FromSeconds(30);

    /// <summary>The periods grow with the number of databases, so that all of them together cost the same.</summary>
    private static readonly TimeSpan IdlePeriodPerDatabase = TimeSpan.FromMilliseconds(500);

    /// <inheritdoc cref="IdlePeriodPerDatabase"/>
    private static readonly TimeSpan SweepPeriodPerDatabase = TimeSpan.FromMilliseconds(100);

    private readonly Channel<bool> _wakeUps = Channel.CreateBounded<bool>(1);
    private readonly ShardKey _key;
    private readonly TenantCalls _calls;
    private readonly TenantConnections _connections;
    private readonly TenantDirectory _directory;
    private readonly TimeProvider _time;
    private long _activeAt = NeverActive;
    private int _failedEntries;
    private bool _hasBeenRead;
    private volatile bool _isSwept;

    internal TenantDatabase(
        TenantLocation location, TenantCalls calls, ConnectionBudget budget, TenantDirectory directory, TimeProvider time, ILogger logger)
    {
        (_key, Facts) = location;
        _calls = calls;
        _connections = new TenantConnections(budget, time, logger, () => Name) { IsInUse = () => IsActive || _isSwept };
        _directory = directory;
        _time = time;
    }

    /// <summary>Only the <see cref="TenantMap"/> sets it. No tenant sorts first, and is the cheapest to enter.</summary>
    internal ImmutableSortedSet<string> Tenants { get; set; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    internal override string Name => Tenants.Max is null or DbContextSource.NoTenant
        ? $"The database of {_calls.Source.Type.Name} outside of any tenant"
        : $"The database of {_calls.Source.Type.Name} for the tenant '{Tenants.Max}'";

    internal override string Label => LabelOf(Tenants.Max);

    /// <summary>The context outside of any tenant does not count, because it often falls back to one tenant's database.</summary>
    internal override string? Tenant => Tenants.Remove(DbContextSource.NoTenant) is { Count: 1 } listed ? listed.Max : null;

    /// <summary>Whether several listed tenants have it. With none, the lookup of its tenant may still be under way.</summary>
    internal bool HasSeveralTenants => Tenants.Remove(DbContextSource.NoTenant).Count > 1;

    /// <summary>A context without a tenant can have no database, or one without the table.</summary>
    internal override bool IsExpected
        => Tenants.Max != DbContextSource.NoTenant || _hasBeenRead || Volatile.Read(ref _activeAt) != NeverActive;

    internal bool IsActive
    {
        get
        {
            var activeAt = Volatile.Read(ref _activeAt);
            return activeAt != NeverActive && _time.GetElapsedTime(activeAt) < ActiveTime;
        }
    }

    /// <summary>Whether a query has missed its deadline, and none has succeeded since.</summary>
    internal bool IsHanging { get; private set; }

    internal override DatabaseFacts Facts { get; }

    /// <summary>With more databases in use than the budget has connections, each sweep needs a new one.</summary>
    internal override TimeSpan SweepPeriod
    {
        get
        {
            var active = _directory.Map.Shards.Count(shard => ((TenantDatabase)shard.Database).IsActive);
            return Longer(OutboxRelay.SweepPeriod, SweepPeriodPerDatabase * active);
        }
    }

    internal static string LabelOf(string? tenant)
        => tenant is null or DbContextSource.NoTenant ? "the database outside of any tenant" : $"the database of the tenant '{tenant}'";

    internal override void NoteAnswer() => _connections.NoteAnswer();

    internal override void NoteActivity()
    {
        Volatile.Write(ref _activeAt, _time.GetTimestamp());
        _wakeUps.Writer.TryWrite(true);
    }

    internal override async Task WaitForWorkAsync(Func<Task<OutboxCensus?>> count, CancellationToken stopping)
    {
        _isSwept = false;
        while (true)
        {
            // Before the activity is read, so that a later one ends the rest.
            _wakeUps.Reader.TryRead(out _);
            var census = await count().ConfigureAwait(false);
            _hasBeenRead |= census is not null;
            var rest = RestAfter(census);
            _isSwept = IsActive || rest <= OutboxRelay.SweepPeriod;
            if (_isSwept) return;

            await using var timer = _time.CreateTimer(_ => _wakeUps.Writer.TryWrite(true), state: null, rest, Timeout.InfiniteTimeSpan);
            await _wakeUps.Reader.ReadAsync(stopping).ConfigureAwait(false);
        }
    }

    internal override Task<T> QueryAsync<T>(DatabaseQuery<T> query, CancellationToken cancellationToken)
    {
        // The messages of a large save can take longer than the active time.
        if (IsActive) Volatile.Write(ref _activeAt, _time.GetTimestamp());
        return base.QueryAsync(query, cancellationToken);
    }

    protected override async Task<T> WithContextAsync<T>(DatabaseQuery<T> query, CancellationToken cancellationToken)
    {
        try
        {
            var result = await EnterAnyAsync(query, cancellationToken).ConfigureAwait(false);
            IsHanging = false;
            return result;
        }
        catch (TimeoutException)
        {
            // The next count can be queued behind dozens of queries that hang too.
            IsHanging = true;
            throw;
        }
    }

    private static TimeSpan Longer(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private async Task<T> EnterAnyAsync<T>(DatabaseQuery<T> query, CancellationToken cancellationToken)
    {
        // Read first, because a tenant that has moved is removed before its failure arrives here.
        var hasOtherTenants = Tenants.Count > 1;
        var attempt = new Attempt();
        try
        {
            return await EnterAsync(query, attempt, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception) when (!attempt.HasReachedTable && hasOtherTenants && !cancellationToken.IsCancellationRequested)
        {
            // Another tenant's save can be waiting for this. A fault that is not the first tenant's own is thrown again.
            return await EnterAsync(query, new Attempt { Passed = attempt.Tenant }, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task<T> EnterAsync<T>(DatabaseQuery<T> query, Attempt attempt, CancellationToken cancellationToken)
    {
        var tenants = attempt.Passed is { } passed ? Tenants.Remove(passed) : Tenants;
        if (tenants.IsEmpty) throw new InvalidOperationException("No listed tenant has this database any more.");

        var failedEntries = Volatile.Read(ref _failedEntries);
        var tenant = attempt.Tenant = tenants[failedEntries % tenants.Count];
        try
        {
            return await _calls.UseAsync(tenant, UseIfUnmovedAsync, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            // A tenant that was just deleted must not close the database to those that share it.
            if (!attempt.HasReachedTable) Interlocked.CompareExchange(ref _failedEntries, failedEntries + 1, failedEntries);
        }

        Task<T> UseIfUnmovedAsync(DbContext context, CallDeadline deadline)
        {
            attempt.HasReachedTable = ShardKey.FromSettings(context) is not { } current || current == _key;
            if (attempt.HasReachedTable) return _connections.UseAsync(context, query, deadline);

            _directory.Relocate(tenant, _key);
            throw new InvalidOperationException($"The tenant '{tenant}' has moved to another database, to which the outbox follows it.");
        }
    }

    private TimeSpan RestAfter(OutboxCensus? census)
    {
        // After a fault, messages may be waiting.
        var hasFault = census is null && IsExpected;
        var period = hasFault ? IdlePeriodMin : Longer(IdlePeriodMin, IdlePeriodPerDatabase * _directory.Map.Shards.Count);

        // The random part keeps the databases, and the instances of the application, from counting at the same time.
        var idle = period * (1 - (Random.Shared.NextDouble() / 4));
        if (census?.NextDueAt is not { } dueAt || dueAt == OutboxMessage.Never) return idle;

        var due = DueRange.At(_time.GetUtcNow());
        if (due.Contains(dueAt)) return TimeSpan.Zero;
        return TimeSpan.FromMilliseconds(Math.Min(dueAt - due.Now, idle.TotalMilliseconds));
    }

    /// <summary>One attempt to reach the table through one of its tenants.</summary>
    private sealed class Attempt
    {
        /// <summary>The tenant through which the attempt before it has failed, or null.</summary>
        internal string? Passed { get; init; }

        internal string? Tenant { get; set; }

        internal bool HasReachedTable { get; set; }
    }
}
