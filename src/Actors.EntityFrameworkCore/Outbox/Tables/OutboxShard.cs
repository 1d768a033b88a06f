using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>One table of an outbox, with what this process knows about it. Shards share no queue and no connection.</summary>
internal sealed partial class OutboxShard
{
    private readonly ILogger _logger;
    private int _hasWarnedOfSharing;
    private long _failures;
    private long _countedFailures;

    internal OutboxShard(OutboxDatabase database, ILogger logger)
    {
        var memory = new MemoryRows();
        _logger = logger;
        Database = database;
        Place = new RelayDatabase(database);
        Table = new OutboxTable(database, memory);
        Binding = new StoreBinding(database, logger);
        Handover = new Handover(database, memory, Queue);
    }

    internal OutboxDatabase Database { get; }

    internal RelayDatabase Place { get; }

    internal OutboxTable Table { get; }

    internal StoreBinding Binding { get; }

    internal TargetQueue Queue { get; } = new();

    internal Handover Handover { get; }

    /// <summary>The latest count that has succeeded.</summary>
    internal OutboxCensus? Census { get; private set; }

    /// <summary>Whether the latest count has failed, or the table belongs to another store.</summary>
    internal bool IsUnreachable
    {
        get => field || Binding.Refusal is not null;
        private set;
    }

    /// <summary>Whether a count has found a failed message, or this process has stored a failure since.</summary>
    internal bool HasFailures => Census?.Failed > 0 || Volatile.Read(ref _failures) != Volatile.Read(ref _countedFailures);

    internal void NoteFailure() => Interlocked.Increment(ref _failures);

    internal async Task<OutboxCensus> CountAsync(CancellationToken cancellationToken)
    {
        var failures = Volatile.Read(ref _failures);
        try
        {
            await Place.PlaceAsync().WaitAsync(cancellationToken).ConfigureAwait(false);
            var census = await Table.CountAsync(cancellationToken).ConfigureAwait(false);
            (Census, IsUnreachable) = (census, false);
            Volatile.Write(ref _countedFailures, failures);
            return census;
        }
        catch
        {
            IsUnreachable = true;
            throw;
        }
    }

    /// <exception cref="ActorsSetupException">The relay has no connection of its own.</exception>
    internal void RequireReach(DbContext context)
    {
        if (!Database.IsShared) return;
        if (Database.Reach == DatabaseReach.InMemory)
        {
            if (Interlocked.Exchange(ref _hasWarnedOfSharing, 1) == 0) LogHeld(_logger, context.GetType().Name);
            return;
        }

        throw new ActorsSetupException(
            $"All contexts of {context.GetType().Name} share one connection, but the outbox needs connections of its own, so that it reads "
            + "only what is committed. Configure the context with a connection string. In a test, a database in memory works too.");
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "All contexts of {Context} share one connection, which steps and requests cannot use at the same time. So its messages "
            + "wait until a test with WithActorsTestHost calls SettleAsync. To have them delivered at once, keep that connection open, "
            + "but give it and the contexts the connection string 'Data Source=NAME;Mode=Memory;Cache=Shared', with a new name for "
            + "each factory.")]
    private static partial void LogHeld(ILogger logger, string context);
}
