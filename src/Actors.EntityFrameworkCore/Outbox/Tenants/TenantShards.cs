using System.Threading.Channels;
using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>The outbox of a context whose table depends on the tenant. The README beside it has the safety argument.</summary>
internal sealed partial class TenantShards : IOutboxShards
{
    private static readonly TimeSpan ListPeriod = TimeSpan.FromMinutes(1);

    /// <summary>How often a tenant is entered to see whether it has moved.</summary>
    private static readonly TimeSpan LocatePeriod = TimeSpan.FromMinutes(10);

    private readonly DbContextSource _source;
    private readonly TenantDirectory _directory;
    private readonly TenantSearch _search;
    private readonly TenantFailures _failures;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    /// <summary>Why the latest listing has failed, or null.</summary>
    private string? _listError;

    internal TenantShards(DbContextSource source, TimeProvider time, ILogger logger)
    {
        _source = source;
        _directory = new TenantDirectory(source, time, logger);
        _search = new TenantSearch(_directory);
        _failures = new TenantFailures(_directory, logger);
        _time = time;
        _logger = logger;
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

    public IReadOnlyList<OutboxShard> All => _directory.Shards;

    public IReadOnlyList<string> Unreadable
    {
        get
        {
            var down = All.Where(shard => shard.IsUnreachable && shard.Database.IsExpected).Select(shard => shard.Database.Label);
            List<string> places = [.. down, .. _directory.Lost.Select(TenantDatabase.LabelOf)];
            if (_listError is not null) places.Add("the list of tenants");
            return places;
        }
    }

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
        return ShardKey.FromSettings(context) is { } key && _search.FindAsync(key).GetAwaiter().GetResult() is not null;
    }

    public Task RunAsync(Func<OutboxShard, CancellationToken, Task> serve, CancellationToken stopping)
        => Task.WhenAll(ServeAllAsync(serve, stopping), ListAsync(stopping));

    public Task RefreshAsync(CancellationToken cancellationToken) => _directory.RefreshAsync(TimeSpan.MaxValue, cancellationToken);

    public Task<OutboxStatus> CheckAsync(CancellationToken cancellationToken) => Task.FromResult(Status);

    private static ActorsSetupException NeedsInterceptors(DbContext context) => new(
        $"The options of this {context.GetType().Name} were built by hand and have a connection interceptor, so the outbox cannot tell "
        + "its tenant's database. Register it with AddDbContext, and pass the options of its constructor to DbContext.");

    private async Task<OutboxShard> RequireAsync(ShardKey key)
        => await _search.FindAsync(key).ConfigureAwait(false) ?? throw new ActorsSetupException(
            $"This {_source.Type.Name} saves its messages in {key.Table}, but no listed tenant has that table, so nothing would deliver "
            + "them. Nothing was saved. Make sure that ListAsync returns a new tenant before its first message, and that the context is "
            + "created only after EnterAsync has selected the tenant. If EnterAsync has failed, the log says why.");

    private async Task ListAsync(CancellationToken stopping)
    {
        while (true)
        {
            // A tenant that hangs must not stop the next listing.
            var pause = Task.Delay(ListPeriod, _time, stopping);
            await Task.WhenAny(TryRefreshAsync(stopping), pause).ConfigureAwait(false);
            await pause.ConfigureAwait(false);
        }
    }

    private async Task TryRefreshAsync(CancellationToken stopping)
    {
        try
        {
            await _directory.RefreshAsync(LocatePeriod, stopping).ConfigureAwait(false);
            _listError = null;
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            if (_listError != exception.Message) LogNotListed(_logger, exception, _source.Type.Name);
            _listError = exception.Message;
        }
    }

    /// <summary>Starts the relay of each new shard, and cancels that of each shard that is gone.</summary>
    private async Task ServeAllAsync(Func<OutboxShard, CancellationToken, Task> serve, CancellationToken stopping)
    {
        var changes = Channel.CreateBounded<bool>(1);
        var served = new Dictionary<OutboxShard, ServedShard>();
        _directory.Changed += () => changes.Writer.TryWrite(true);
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

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "The outbox of {Context} cannot list the tenants, so it serves only those that it knows. It tries again once a minute.")]
    private static partial void LogNotListed(ILogger logger, Exception exception, string context);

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
