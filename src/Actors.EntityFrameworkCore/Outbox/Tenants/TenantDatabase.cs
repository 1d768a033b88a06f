using System.Collections.Immutable;
using System.Data.Common;
using System.Threading.Channels;
using Microsoft.EntityFrameworkCore;

namespace Actors.EntityFrameworkCore;

/// <summary>The database of one or more tenants. It is swept while it is in use, and otherwise only counted now and then.</summary>
/// <param name="key">Identifies its table.</param>
/// <param name="facts">What the context of its first tenant has said about it.</param>
/// <param name="source">Creates the contexts.</param>
/// <param name="directory">Has the other databases.</param>
/// <param name="time">The clock.</param>
internal sealed class TenantDatabase(
    ShardKey key, DatabaseFacts facts, DbContextSource source, TenantDirectory directory, TimeProvider time) : OutboxDatabase
{
    private const long NeverActive = long.MinValue;

    /// <summary>How long it is swept after a save. A transaction that somebody else commits has ended by then, as a rule.</summary>
    private static readonly TimeSpan ActiveTime = TimeSpan.FromMinutes(1);

    /// <summary>All outboxes of the process share it, because they usually share the servers.</summary>
    private static readonly PatientGate IdleCounts = new(places: 4);

    /// <summary>After an outage, hundreds of idle databases can have messages at once.</summary>
    private static readonly PatientGate IdleQueries = new(places: 8);

    private readonly Channel<bool> _wakeUps = Channel.CreateBounded<bool>(1);
    private readonly UnpooledConnections _unpooled = new();
    private long _activeAt = NeverActive;
    private int _failedEntries;
    private bool _hasBeenRead;

    /// <summary>Only the <see cref="TenantDirectory"/> sets it. No tenant sorts first, and is the cheapest to enter.</summary>
    internal ImmutableSortedSet<string> Tenants { get; set; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    internal override string Name => Tenants.Max is null or DbContextSource.NoTenant
        ? $"The database of {source.Type.Name} outside of any tenant"
        : $"The database of {source.Type.Name} for the tenant '{Tenants.Max}'";

    internal override string Label => LabelOf(Tenants.Max);

    internal override string? Tenant => Tenants is { Count: 1, Max: not DbContextSource.NoTenant and var only } ? only : null;

    /// <summary>A context without a tenant can have no database, or one without the table.</summary>
    internal override bool IsExpected
        => Tenants.Max != DbContextSource.NoTenant || _hasBeenRead || Volatile.Read(ref _activeAt) != NeverActive;

    internal bool IsActive
    {
        get
        {
            var activeAt = Volatile.Read(ref _activeAt);
            return activeAt != NeverActive && time.GetElapsedTime(activeAt) < ActiveTime;
        }
    }

    internal override DatabaseFacts Facts => facts;

    internal static string LabelOf(string? tenant)
        => tenant is null or DbContextSource.NoTenant ? "the database outside of any tenant" : $"the database of the tenant '{tenant}'";

    internal override void NoteActivity()
    {
        Volatile.Write(ref _activeAt, time.GetTimestamp());
        _wakeUps.Writer.TryWrite(true);
    }

    internal override async Task WaitForWorkAsync(Func<Task<OutboxCensus?>> count, CancellationToken stopping)
    {
        while (true)
        {
            // Before the activity is read, so that a later one ends the rest.
            _wakeUps.Reader.TryRead(out _);
            var census = await (IsActive ? count() : IdleCounts.RunAsync(count, stopping)).ConfigureAwait(false);
            _hasBeenRead |= census is not null;
            var rest = RestAfter(census);
            if (IsActive || rest <= OutboxRelay.SweepPeriod) return;

            await using var timer = time.CreateTimer(_ => _wakeUps.Writer.TryWrite(true), state: null, rest, Timeout.InfiniteTimeSpan);
            await _wakeUps.Reader.ReadAsync(stopping).ConfigureAwait(false);
        }
    }

    internal override Task<T> QueryAsync<T>(Func<DbContext, Task<T>> query, CancellationToken cancellationToken)
    {
        // The messages of a large save can take longer than the active time, and are several times faster with the pool.
        if (IsActive) Volatile.Write(ref _activeAt, time.GetTimestamp());
        return UseAsync(context => IsActive ? query(context) : QueryIdleAsync(context), cancellationToken);

        Task<T> QueryIdleAsync(DbContext context)
            => IdleQueries.RunAsync(() => _unpooled.QueryAsync(context, query, cancellationToken), cancellationToken);
    }

    protected override async Task<T> WithContextAsync<T>(Func<DbContext, Task<T>> use, CancellationToken cancellationToken)
    {
        // Read first, because a tenant that has moved is removed before its failure arrives here.
        var hasOtherTenants = Tenants.Count > 1;
        var isUsed = false;
        try
        {
            return await EnterAsync(NoteUseAsync, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception) when (!isUsed && hasOtherTenants && !cancellationToken.IsCancellationRequested)
        {
            // Another tenant's save can be waiting for this. A fault that is not the first tenant's own is thrown again.
            return await EnterAsync(use, cancellationToken).ConfigureAwait(false);
        }

        Task<T> NoteUseAsync(DbContext context)
        {
            isUsed = true;
            return use(context);
        }
    }

    protected override Task<T> ConnectAsync<T>(DbContext context, Func<DbConnection, Task<T>> use, CancellationToken cancellationToken)
    {
        if (IsActive) return base.ConnectAsync(context, use, cancellationToken);
        return _unpooled.UseAsync(context, use, () => base.ConnectAsync(context, use, cancellationToken), cancellationToken);
    }

    private async Task<T> EnterAsync<T>(Func<DbContext, Task<T>> use, CancellationToken cancellationToken)
    {
        var tenants = Tenants;
        if (tenants.IsEmpty) throw new InvalidOperationException("No listed tenant has this database any more.");

        var failedEntries = Volatile.Read(ref _failedEntries);
        var tenant = tenants[failedEntries % tenants.Count];
        var isEntered = false;
        try
        {
            return await source.UseAsync(tenant, UseIfUnmovedAsync, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            // A tenant that was just deleted must not close the database to those that share it.
            if (!isEntered) Interlocked.CompareExchange(ref _failedEntries, failedEntries + 1, failedEntries);
        }

        Task<T> UseIfUnmovedAsync(DbContext context)
        {
            isEntered = true;
            if (ShardKey.FromSettings(context) is not { } current || current == key) return use(context);

            directory.Relocate(tenant);
            throw new InvalidOperationException($"The tenant '{tenant}' has moved to another database, to which the outbox follows it.");
        }
    }

    private TimeSpan RestAfter(OutboxCensus? census)
    {
        // After a fault, messages may be waiting.
        var period = census is null && IsExpected ? TenantDirectory.IdlePeriodMin : directory.IdlePeriod;

        // The random part keeps the databases, and the instances of the application, from counting at the same time.
        var idle = period * (1 - (Random.Shared.NextDouble() / 4));
        if (census?.NextDueAt is not { } dueAt || dueAt == OutboxMessage.Never) return idle;

        var due = DueRange.At(time.GetUtcNow());
        if (due.Contains(dueAt)) return TimeSpan.Zero;
        return TimeSpan.FromMilliseconds(Math.Min(dueAt - due.Now, idle.TotalMilliseconds));
    }
}
