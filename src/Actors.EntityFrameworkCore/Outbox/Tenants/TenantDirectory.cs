using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// The loop that lists the tenants and finds their tables. It alone starts lookups and changes the <see cref="TenantMap"/>. Others ask
/// it, and wait for the answer.
/// </summary>
internal sealed partial class TenantDirectory : IDisposable
{
    private static readonly TimeSpan ListPeriod = TimeSpan.FromMinutes(1);

    /// <summary>How often a tenant is entered to see whether it has moved.</summary>
    private static readonly TimeSpan LocatePeriod = TimeSpan.FromMinutes(10);

    private static readonly Backoff Retries = new(TickPeriod, ListPeriod);

    private readonly Channel<Action> _inbox = Channel.CreateUnbounded<Action>(new UnboundedChannelOptions { SingleReader = true });
    private readonly CancellationTokenSource _disposal = new();
    private readonly List<Question> _questions = [];
    private readonly Lookup _listing = new();
    private readonly TenantCalls _calls;
    private readonly TenantLocator _locator;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;

    /// <summary>Numbers the questions and the lookups, so that an answer can require a lookup that has begun after its question.</summary>
    private long _moment;

    private volatile bool _isListMissing;

    internal TenantDirectory(TenantCalls calls, ConnectionBudget budget, TimeProvider time, ILogger logger)
    {
        _calls = calls;
        _time = time;
        _logger = logger;
        Map = new TenantMap(CreateShard, calls.Source.Type.Name, logger);
        _locator = new TenantLocator(calls, Map, budget, time);
        using var unshared = ExecutionContext.SuppressFlow();
        _ = Task.Run(RunAsync);

        OutboxShard CreateShard(TenantLocation location) => new(new TenantDatabase(location, calls, budget, this, time, logger), logger);
    }

    internal static TimeSpan TickPeriod => TimeSpan.FromSeconds(5);

    internal TenantMap Map { get; }

    /// <summary>Whether the latest listing has failed.</summary>
    internal bool IsListMissing => _isListMissing;

    private string ContextName => _calls.Source.Type.Name;

    /// <summary>The source has no timer, so it needs no disposal.</summary>
    public void Dispose()
    {
        _inbox.Writer.TryComplete();
        _disposal.Cancel();
    }

    /// <summary>Starts the lookups that are due. Call it every <see cref="TickPeriod"/> while the host runs.</summary>
    internal void Tick() => Post(() =>
    {
        if (IsDue(_listing, ListPeriod)) _listing.WantedAfter = _moment;
        foreach (var tenant in Map.Tenants.Where(tenant => IsDue(tenant.Lookup, LocatePeriod))) tenant.Lookup.WantedAfter = _moment;
    });

    /// <summary>Takes a tenant from the shard that is no longer its own, and finds its new one.</summary>
    internal void Relocate(string id, ShardKey left) => Post(() =>
    {
        if (Map.FindTenant(id) is not { } tenant || tenant.Key != left) return;

        Map.Leave(tenant);
        tenant.Lookup.WantedAfter = _moment;
    });

    /// <summary>Lists the tenants, and waits for the lookups of some of them. Returns the table's shard, or null.</summary>
    /// <param name="scope">Which tenants.</param>
    /// <param name="table">The table that the answer is about, or null.</param>
    /// <param name="tenant">A tenant that is entered again whatever the scope is, or null.</param>
    /// <param name="cancellationToken">Withdraws the question.</param>
    /// <exception cref="ObjectDisposedException">The host has ended.</exception>
    internal Task<OutboxShard?> AskAsync(LookupScope scope, ShardKey? table, string? tenant, CancellationToken cancellationToken)
    {
        var question = new Question(scope, table, cancellationToken) { Tenant = tenant };
        ObjectDisposedException.ThrowIf(!_inbox.Writer.TryWrite(() => Accept(question)), this);
        return question.Answer.Task.WaitAsync(cancellationToken);
    }

    private void Post(Action change) => _inbox.Writer.TryWrite(change);

    private async Task RunAsync()
    {
        while (await _inbox.Reader.WaitToReadAsync().ConfigureAwait(false))
        {
            while (_inbox.Reader.TryRead(out var change)) change();
            if (_disposal.IsCancellationRequested) break;

            if (_listing.IsWanted) _ = ListAsync(Begin(_listing));
            foreach (var tenant in Map.Tenants.Where(tenant => tenant.Lookup.IsWanted)) _ = LocateAsync(tenant, Begin(tenant.Lookup));
            Map.Publish();
            _questions.RemoveAll(TryAnswer);
        }

        while (_inbox.Reader.TryRead(out var change)) change();
        foreach (var question in _questions) question.Answer.SetException(new ObjectDisposedException(nameof(TenantDirectory)));
    }

    private bool IsDue(Lookup lookup, TimeSpan period)
    {
        if (lookup.IsRunning) return false;
        if (lookup.EndedAt is not { } endedAt) return true;

        var pause = lookup.Failures == 0 ? period : Retries.After(lookup.Failures);
        return _time.GetElapsedTime(endedAt) >= pause;
    }

    private long Begin(Lookup lookup)
    {
        lookup.IsRunning = true;
        return ++_moment;
    }

    private void Accept(Question question)
    {
        question.AskedAt = _moment;
        _questions.Add(question);
        _listing.WantedAfter = _moment;
        foreach (var tenant in Map.Tenants.Where(tenant => question.Enters(tenant))) tenant.Lookup.WantedAfter = _moment;
    }

    /// <summary>Returns whether the question is settled.</summary>
    private bool TryAnswer(Question question)
    {
        if (question.IsWithdrawn) return true;

        var shard = question.Table is { } table ? Map.Find(table) : null;
        var isFound = shard is not null && question.Scope != LookupScope.New;
        if (!isFound && !HasLookedUp(question)) return false;

        question.Answer.SetResult(shard);
        return true;
    }

    private bool HasLookedUp(Question question)
    {
        // A list that hangs would otherwise delay every save until its next deadline.
        var isListHanging = _listing.Error is TimeoutException && question.Scope == LookupScope.New;
        if (isListHanging) return true;

        return _listing.BeganAt > question.AskedAt && !Map.Tenants.Any(question.WaitsFor);
    }

    private async Task ListAsync(long beganAt)
    {
        try
        {
            var listed = await _calls.ListAsync(_disposal.Token).ConfigureAwait(false);
            List<string> ids = [.. listed];
            Post(() => EndListing(beganAt, ids, error: null));
        }
        catch (Exception exception)
        {
            Post(() => EndListing(beganAt, ids: null, exception));
        }
    }

    private void EndListing(long beganAt, List<string>? ids, Exception? error)
    {
        var isNews = _listing.End(beganAt, _time.GetTimestamp(), error);
        _isListMissing = error is not null;
        if (isNews) LogNotListed(_logger, error!, ContextName);
        if (ids is not null) Map.SetListed(ids);
    }

    private async Task LocateAsync(ListedTenant tenant, long beganAt)
    {
        try
        {
            var location = await _locator.LocateAsync(tenant.Id, _disposal.Token).ConfigureAwait(false);
            Post(() => EndLocating(tenant, beganAt, location, error: null));
        }
        catch (Exception exception)
        {
            Post(() => EndLocating(tenant, beganAt, location: null, exception));
        }
    }

    private void EndLocating(ListedTenant tenant, long beganAt, TenantLocation? location, Exception? error)
    {
        // The tenant has left the list meanwhile.
        if (Map.FindTenant(tenant.Id) != tenant) return;

        var isNews = tenant.Lookup.End(beganAt, _time.GetTimestamp(), error);
        var level = tenant.IsAbsent ? LogLevel.Debug : LogLevel.Error;
        if (isNews) LogNotEntered(_logger, level, error!, ContextName, tenant.Id);
        if (location is not null) Map.Join(tenant, location);
    }

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "The outbox of {Context} cannot list the tenants, so it serves only those that it knows. It keeps trying.")]
    private static partial void LogNotListed(ILogger logger, Exception exception, string context);

    [LoggerMessage(
        Message = "The outbox cannot create a {Context} for the tenant '{Tenant}', so it may not deliver that tenant's messages. "
            + "It keeps trying.")]
    private static partial void LogNotEntered(ILogger logger, LogLevel level, Exception exception, string context, string tenant);

    private sealed class Question(LookupScope scope, ShardKey? table, CancellationToken withdrawal)
    {
        internal LookupScope Scope => scope;

        internal ShardKey? Table => table;

        internal string? Tenant { get; init; }

        internal long AskedAt { get; set; }

        internal bool IsWithdrawn => withdrawal.IsCancellationRequested;

        internal TaskCompletionSource<OutboxShard?> Answer { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>Whether it needs a lookup of the tenant that begins after it.</summary>
        internal bool Enters(ListedTenant tenant) => scope switch
        {
            LookupScope.All => true,
            LookupScope.Unlocated => tenant.Key is null,
            _ => tenant.Id == Tenant,
        };

        internal bool WaitsFor(ListedTenant tenant)
        {
            var lookup = tenant.Lookup;
            if (tenant.Key is null && lookup.Error is null) return true;

            // The search for a moved tenant follows, and must not wait for one that is known to hang.
            if (scope == LookupScope.Unlocated && lookup.Error is TimeoutException) return false;
            return Enters(tenant) && lookup.BeganAt <= AskedAt;
        }
    }
}

/// <summary>Which tenants a question to the directory enters, after it has listed them.</summary>
internal enum LookupScope
{
    Unknown = 0,

    /// <summary>Those that have not been entered yet. The answer waits for all of them, because any can share the table.</summary>
    New = 1,

    /// <summary>Also those whose lookups have failed. The answer comes as soon as the table is found.</summary>
    Unlocated = 2,

    /// <summary>All, because one can have moved. The answer comes as soon as the table is found.</summary>
    All = 3,
}
