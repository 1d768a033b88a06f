using System.Collections.Concurrent;
using System.Threading.Channels;
using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>The outbox of a context whose table depends on the tenant. The README beside it has the safety argument.</summary>
internal sealed class TenantShards : IOutboxShards, IDisposable
{
    /// <summary>How long a save waits for the directory. That is enough for a lookup that hangs, and one more after it.</summary>
    private static readonly TimeSpan SaveTimeout = CallDeadline.ForLookup * 2.5;

    /// <summary>For this time after a search for a table has entered all tenants in vain, no other search for it does.</summary>
    private static readonly TimeSpan MissMemory = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<ShardKey, long> _misses = [];
    private readonly DbContextSource _source;
    private readonly TenantDirectory _directory;
    private readonly TenantFailures _failures;
    private readonly TimeProvider _time;
    private readonly TimeProvider _deadlines;

    /// <param name="source">Creates the contexts.</param>
    /// <param name="budget">Has the connections.</param>
    /// <param name="time">The host's clock.</param>
    /// <param name="deadlines">The clock of deadlines.</param>
    /// <param name="logger">The outbox's log.</param>
    internal TenantShards(DbContextSource source, ConnectionBudget budget, TimeProvider time, TimeProvider deadlines, ILogger logger)
    {
        _source = source;
        _directory = new TenantDirectory(new TenantCalls(source, deadlines), budget, time, logger);
        _failures = new TenantFailures(_directory.Map, logger);
        _time = time;
        _deadlines = deadlines;
    }

    public OutboxStatus Status
    {
        get
        {
            List<OutboxCensus> counts = [.. All.Select(shard => shard.Census).OfType<OutboxCensus>()];
            return new OutboxStatus(counts.Count == 0 ? null : OutboxCensus.Sum(counts), Unreadable.Count);
        }
    }

    public bool AreSweptSeldom => true;

    public IReadOnlyList<OutboxShard> All => _directory.Map.Shards;

    public IReadOnlyList<string> Unreadable
    {
        get
        {
            var down = All.Where(IsDown).Select(shard => shard.Database.Label);
            List<string> places = [.. down, .. _directory.Map.Lost.Select(TenantDatabase.LabelOf)];
            if (_directory.IsListMissing) places.Add("the list of tenants");
            return places;
        }
    }

    internal string ContextName => _source.Type.Name;

    public void Dispose() => _directory.Dispose();

    public Task<FailureList> ListFailedAsync(int limit, CancellationToken giveUp) => _failures.ListAsync(limit, giveUp);

    public Task<LocatedMessage?> FindFailedAsync(Guid id, CancellationToken cancellationToken)
        => _failures.FindAsync(id, cancellationToken);

    /// <summary>A context needs a tenant, and their list can be in a database that is not migrated yet.</summary>
    public void RequireUsable()
    {
    }

    public OutboxShard? FindForMessage(DbContext context, bool isGuarded)
    {
        if (isGuarded) return null;

        // Only the first message to a table waits.
        var key = ShardKey.FromSettings(context) ?? throw NeedsInterceptors(context);
        return RequireAsync(key).GetAwaiter().GetResult();
    }

    public Task<OutboxShard> FindForSaveAsync(DbContext context, string place)
        => RequireAsync(ShardKey.FromSettings(context) ?? new ShardKey(place));

    public bool Serves(DbContext context, bool isOwn)
    {
        if (isOwn) return true;
        return ShardKey.FromSettings(context) is { } key && FindAsync(key).GetAwaiter().GetResult() is not null;
    }

    public Task RunAsync(Func<OutboxShard, CancellationToken, Task> serve, CancellationToken stopping)
        => Task.WhenAll(ServeAllAsync(serve, stopping), TickAsync(stopping));

    public Task RefreshAsync(CancellationToken cancellationToken)
        => _directory.AskAsync(LookupScope.Unlocated, table: null, tenant: null, cancellationToken);

    public Task<OutboxStatus> CheckAsync(CancellationToken cancellationToken) => Task.FromResult(Status);

    /// <exception cref="ActorsSetupException">No listed tenant is known to have the table.</exception>
    internal async Task<OutboxShard> RequireAsync(ShardKey key)
        => await FindAsync(key).ConfigureAwait(false) ?? throw new ActorsSetupException(
            $"This {ContextName} saves its messages in {key.Table}, but no listed tenant has that table, so nothing would deliver "
            + "them. Nothing was saved. Make sure that ListAsync returns a new tenant before its first message, and that the context is "
            + "created only after EnterAsync has selected the tenant. If one of them has failed or hangs, the log says so.");

    /// <summary>Returns the shard of a table, with its tenants according to a listing that begins after this call.</summary>
    /// <param name="key">The table.</param>
    /// <param name="tenant">A tenant that may have moved there, or null.</param>
    internal async Task<OutboxShard?> ConfirmAsync(ShardKey key, string? tenant = null)
    {
        using var deadline = new CancellationTokenSource(SaveTimeout, _deadlines);
        return await AskAsync(LookupScope.New, key, tenant, deadline.Token).ConfigureAwait(false);
    }

    /// <summary>Returns the only tenant of a table if the given one is known to have another table; otherwise null.</summary>
    internal string? FindOtherOwner(ShardKey key, string tenant)
    {
        if (_directory.Map.Find(key)?.Database.Tenant is not { } owner || owner == tenant) return null;
        return All.Any(shard => ((TenantDatabase)shard.Database).Tenants.Contains(tenant)) ? owner : null;
    }

    private static bool IsDown(OutboxShard shard)
    {
        var database = (TenantDatabase)shard.Database;
        return database.IsExpected && (shard.IsUnreachable || database.IsHanging);
    }

    private static ActorsSetupException NeedsInterceptors(DbContext context) => new(
        $"The options of this {context.GetType().Name} were built by hand and have a connection interceptor, so the outbox cannot tell "
        + "its tenant's database. Register it with AddDbContext, and pass the options of its constructor to DbContext.");

    /// <summary>Returns null if no listed tenant is known to have the table.</summary>
    private async Task<OutboxShard?> FindAsync(ShardKey key)
    {
        if (_directory.Map.Find(key) is { } known) return known;

        using var deadline = new CancellationTokenSource(SaveTimeout, _deadlines);
        var amongNew = await AskAsync(LookupScope.Unlocated, key, tenant: null, deadline.Token).ConfigureAwait(false);
        if (amongNew is not null || HasMissedLately(key)) return amongNew;

        var amongAll = await AskAsync(LookupScope.All, key, tenant: null, deadline.Token).ConfigureAwait(false);
        if (amongAll is null) _misses[key] = _time.GetTimestamp();
        return amongAll;
    }

    private bool HasMissedLately(ShardKey key)
    {
        foreach (var old in _misses.Where(miss => _time.GetElapsedTime(miss.Value) >= MissMemory)) _misses.TryRemove(old);
        return _misses.ContainsKey(key);
    }

    /// <summary>After the deadline, it returns what is known so far.</summary>
    private async Task<OutboxShard?> AskAsync(LookupScope scope, ShardKey key, string? tenant, CancellationToken deadline)
    {
        try
        {
            deadline.ThrowIfCancellationRequested();
            return await _directory.AskAsync(scope, key, tenant, deadline).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested)
        {
            return _directory.Map.Find(key);
        }
    }

    private async Task TickAsync(CancellationToken stopping)
    {
        while (true)
        {
            _directory.Tick();
            await Task.Delay(TenantDirectory.TickPeriod, _time, stopping).ConfigureAwait(false);
        }
    }

    /// <summary>Starts the relay of each new shard, and cancels that of each shard that is gone.</summary>
    private async Task ServeAllAsync(Func<OutboxShard, CancellationToken, Task> serve, CancellationToken stopping)
    {
        var changes = Channel.CreateBounded<bool>(1);
        var served = new Dictionary<OutboxShard, ServedShard>();
        _directory.Map.Changed += () => changes.Writer.TryWrite(true);
        try
        {
            while (true)
            {
                var shards = All;
                foreach (var added in shards.Except(served.Keys).ToList()) served[added] = new ServedShard(added, serve, stopping);
                foreach (var gone in served.Keys.Except(shards).ToList())
                {
                    served.Remove(gone, out var relay);

                    // A query of it can hang, and nothing depends on its end.
                    _ = relay!.EndAsync();
                }

                await changes.Reader.ReadAsync(stopping).ConfigureAwait(false);
            }
        }
        finally
        {
            await Task.WhenAll(served.Values.Select(relay => relay.EndAsync())).ConfigureAwait(false);
        }
    }

    /// <summary>The running relay of one shard.</summary>
    private sealed class ServedShard : IDisposable
    {
        private readonly CancellationTokenSource _ending;
        private readonly Task _running;

        internal ServedShard(OutboxShard shard, Func<OutboxShard, CancellationToken, Task> serve, CancellationToken stopping)
        {
            _ending = CancellationTokenSource.CreateLinkedTokenSource(stopping);
            _running = Task.Run(() => serve(shard, _ending.Token), CancellationToken.None);
        }

        public void Dispose() => _ending.Dispose();

        /// <summary>A relay ends only by its cancellation, because it logs all failures.</summary>
        internal async Task EndAsync()
        {
            await _ending.CancelAsync().ConfigureAwait(false);
            await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Dispose();
        }
    }
}
