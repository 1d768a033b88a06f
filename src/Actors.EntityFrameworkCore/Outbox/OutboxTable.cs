using System.Globalization;
using Actors.Hosting;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.EntityFrameworkCore;

/// <summary>Reads and changes the outbox of one type of context, each time through a new context.</summary>
/// <param name="scopes">The application's services.</param>
/// <param name="contextOf">Returns a context that its scope disposes.</param>
internal sealed class OutboxTable(IServiceScopeFactory scopes, Func<IServiceProvider, DbContext> contextOf) : IDisposable
{
    /// <summary>The application needs the rest of its pool.</summary>
    private const int ConnectionsMax = 4;

    private readonly SemaphoreSlim _connections = new(ConnectionsMax);

    public void Dispose() => _connections.Dispose();

    internal static IEntityType RequireInModel(DbContext context) => context.Model.FindEntityType(typeof(OutboxMessage))
        ?? throw new ActorsSetupException(
            $"The model of {context.GetType().Name} has no outbox. "
            + "Call modelBuilder.AddActorsOutbox() in OnModelCreating, and add a migration.");

    /// <summary>Checks what needs no connection.</summary>
    internal void RequireUsable()
    {
        using var one = scopes.CreateScope();
        using var other = scopes.CreateScope();
        var context = contextOf(one.ServiceProvider);
        RequireInModel(context);
        OutboxWriter.Of(context);
        if (context.Database.IsRelational() && !SharesConnection(context, contextOf(other.ServiceProvider))) return;

        throw new ActorsSetupException(
            $"The outbox of {context.GetType().Name} needs a relational database, and connections of its own, so that it reads only what "
            + "is committed. Configure the context with a connection string. In a test, use SQLite with a temporary file.");
    }

    internal async Task<bool> HasDueAsync(DueRange due, CancellationToken cancellationToken)
    {
        const string DueAt = nameof(OutboxMessage.DueAt);
        var times = await AggregateAsync([("MIN", DueAt), ("MAX", DueAt)], cancellationToken).ConfigureAwait(false);
        return times.OfType<long>().Any(due.Contains);
    }

    internal Task<List<string>> ListDueTargetsAsync(DueRange due, int limit, CancellationToken cancellationToken) => UseAsync(
        (_, rows) => Due(rows, due).OrderBy(row => row.DueAt).Select(row => row.Target).Take(limit).ToListAsync(cancellationToken),
        cancellationToken);

    /// <summary>Keeps the sweeps of other processes from these targets for a while. It only saves work.</summary>
    internal Task ClaimAsync(List<string> targets, DueRange due, long until, CancellationToken cancellationToken) => UseAsync(
        (_, rows) => Due(rows, due)
            .Where(row => targets.Contains(row.Target))
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.DueAt, until), cancellationToken),
        cancellationToken);

    /// <summary>Returns the message that is next for a target, or null.</summary>
    internal Task<OutboxMessage?> ReadHeadAsync(string target, CancellationToken cancellationToken) => UseAsync(
        (_, rows) =>
        {
            var ready = rows.Where(row => row.Target == target && !rows.Any(earlier => earlier.Id == row.Follows));

            // A signal that was saved before its saga's start would otherwise block that start.
            var ordered = target.StartsWith(Sagas.SagaKeys.KindPrefix, StringComparison.Ordinal)
                ? ready.OrderBy(row => row.TypeNumber == (int)MessageType.Start ? 0 : 1).ThenBy(row => row.Sequence)
                : ready.OrderBy(row => row.Sequence);
            return ordered.FirstOrDefaultAsync(cancellationToken);
        },
        cancellationToken);

    internal Task DeleteAsync(Guid id, CancellationToken cancellationToken)
        => UseAsync((_, rows) => rows.Where(row => row.Id == id).ExecuteDeleteAsync(cancellationToken), cancellationToken);

    /// <summary>Stores a failure, unless an operator has begun the message again.</summary>
    internal Task FailAsync(OutboxMessage message, Failure failure, long retryAt, CancellationToken cancellationToken) => UseAsync(
        (_, rows) => rows.Where(row => row.Id == message.Id && row.Since == message.Since).ExecuteUpdateAsync(
            set => set.SetProperty(row => row.Attempts, row => row.Attempts + 1)
                .SetProperty(row => row.ErrorCode, failure.Code)
                .SetProperty(row => row.ErrorDetail, failure.Detail)
                .SetProperty(row => row.RetryAt, retryAt),
            cancellationToken),
        cancellationToken);

    /// <summary>Sets when a sweep next looks at a target.</summary>
    internal Task SetDueAsync(string target, long dueAt, CancellationToken cancellationToken) => UseAsync(
        (_, rows) => rows.Where(row => row.Target == target && row.DueAt != dueAt)
            .ExecuteUpdateAsync(set => set.SetProperty(row => row.DueAt, dueAt), cancellationToken),
        cancellationToken);

    internal Task<List<string>> ListTargetsAsync(CancellationToken cancellationToken)
        => UseAsync((_, rows) => rows.Select(row => row.Target).Distinct().ToListAsync(cancellationToken), cancellationToken);

    internal Task<List<OutboxMessage>> ListFailedAsync(int limit, CancellationToken cancellationToken)
        => UseAsync((_, rows) => Failed(rows).OrderBy(row => row.Sequence).Take(limit).ToListAsync(cancellationToken), cancellationToken);

    internal Task<OutboxMessage?> FindFailedAsync(Guid id, CancellationToken cancellationToken) => UseAsync(
        (_, rows) => Failed(rows).Where(row => row.Id == id).OrderBy(row => row.Sequence).FirstOrDefaultAsync(cancellationToken),
        cancellationToken);

    internal Task RetryAsync(Guid id, long since, CancellationToken cancellationToken) => UseAsync(
        (_, rows) => rows.Where(row => row.Id == id).ExecuteUpdateAsync(
            set => set.SetProperty(row => row.RetryAt, (long?)null).SetProperty(row => row.Since, since), cancellationToken),
        cancellationToken);

    internal async Task<OutboxCensus> CountAsync(CancellationToken cancellationToken)
    {
        (string, string)[] aggregates =
            [("COUNT", nameof(OutboxMessage.Sequence)), ("COUNT", nameof(OutboxMessage.ErrorCode)), ("MIN", nameof(OutboxMessage.Since))];
        var values = await AggregateAsync(aggregates, cancellationToken).ConfigureAwait(false);
        return new OutboxCensus(Pending: values[0]!.Value, Failed: values[1]!.Value, OldestSince: values[2]);
    }

    /// <summary>For commands that bypass EF Core.</summary>
    internal Task<T> UseOpenAsync<T>(Func<DbContext, Task<T>> use, CancellationToken cancellationToken) => UseAsync(
        async (context, _) =>
        {
            await context.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
            try
            {
                return await use(context).ConfigureAwait(false);
            }
            finally
            {
                // A pooled context would keep its connection open for the application's next request.
                await context.Database.CloseConnectionAsync().ConfigureAwait(false);
            }
        },
        cancellationToken);

    private static IQueryable<OutboxMessage> Failed(IQueryable<OutboxMessage> rows) => rows.Where(row => row.ErrorCode != null);

    private static IQueryable<OutboxMessage> Due(IQueryable<OutboxMessage> rows, DueRange due)
        => rows.Where(row => row.DueAt <= due.Now || row.DueAt > due.Horizon);

    private static bool SharesConnection(DbContext one, DbContext other)
        => one.Database.GetDbConnection() == other.Database.GetDbConnection();

    private static long? NumberOf(object value) => value is DBNull ? null : Convert.ToInt64(value, CultureInfo.InvariantCulture);

    /// <summary>EF Core logs each of its commands. An idle application sends these every few seconds, so they bypass it.</summary>
    private Task<long?[]> AggregateAsync((string Function, string Property)[] aggregates, CancellationToken cancellationToken)
    {
        return UseOpenAsync(ReadAsync, cancellationToken);

        async Task<long?[]> ReadAsync(DbContext context)
        {
            var type = RequireInModel(context);
            var columns = aggregates.Select(one => $"{one.Function}({DatabaseAddress.ColumnOf(context, type, one.Property)})");
            await using var command = context.Database.GetDbConnection().CreateCommand();
            command.CommandText = $"SELECT {string.Join(", ", columns)} FROM {DatabaseAddress.TableOf(context, type)}";
            await using var row = await command.ExecuteReaderAsync(cancellationToken).ConfigureAwait(false);
            await row.ReadAsync(cancellationToken).ConfigureAwait(false);
            return [.. Enumerable.Range(0, aggregates.Length).Select(index => NumberOf(row[index]))];
        }
    }

    private async Task<T> UseAsync<T>(Func<DbContext, IQueryable<OutboxMessage>, Task<T>> use, CancellationToken cancellationToken)
    {
        await _connections.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            using var untraced = OutboxInstruments.HideQueries();
            await using var scope = scopes.CreateAsyncScope();
            var context = contextOf(scope.ServiceProvider);
            return await use(context, context.Set<OutboxMessage>().IgnoreQueryFilters().AsNoTracking()).ConfigureAwait(false);
        }
        finally
        {
            _connections.Release();
        }
    }
}

/// <summary>What an outbox holds.</summary>
/// <param name="Pending">All messages.</param>
/// <param name="Failed">Those whose last attempt has failed.</param>
/// <param name="OldestSince">When the oldest was saved; null if there is none.</param>
internal sealed record OutboxCensus(long Pending, long Failed, long? OldestSince)
{
    internal TimeSpan AgeAt(DateTimeOffset now)
        => TimeSpan.FromMilliseconds(Math.Max(now.ToUnixTimeMilliseconds() - (OldestSince ?? long.MaxValue), 0));
}

/// <summary>The times that are due. One beyond the horizon was set by a wrong clock, and is due too.</summary>
internal sealed record DueRange(long Now, long Horizon)
{
    internal static DueRange At(DateTimeOffset now) => new(now.ToUnixTimeMilliseconds(), now.AddMinutes(10).ToUnixTimeMilliseconds());

    internal bool Contains(long time) => time <= Now || time > Horizon;
}
