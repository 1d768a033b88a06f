using System.Data.Common;
using System.Globalization;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Query;

namespace Actors.EntityFrameworkCore;

/// <summary>The messages in the application's table.</summary>
internal sealed class DatabaseRows(OutboxDatabase database) : IMessageRows
{
    public Task<List<T>> ReadAsync<T>(Func<IQueryable<OutboxMessage>, IQueryable<T>> query, CancellationToken cancellationToken)
        => database.QueryAsync((context, token) => query(RowsOf(context)).ToListAsync(token), cancellationToken);

    public Task<int> UpdateAsync(
        Func<IQueryable<OutboxMessage>, IQueryable<OutboxMessage>> which, MessageChange change, CancellationToken cancellationToken)
        => database.QueryAsync(
            (context, token) => which(RowsOf(context)).ExecuteUpdateAsync(set => Apply(change, set), token), cancellationToken);

    public Task<int> DeleteAsync(Func<IQueryable<OutboxMessage>, IQueryable<OutboxMessage>> which, CancellationToken cancellationToken)
        => database.QueryAsync((context, token) => which(RowsOf(context)).ExecuteDeleteAsync(token), cancellationToken);

    public async Task<bool> HasDueAsync(DueRange due, CancellationToken cancellationToken)
    {
        var times = await AggregateAsync(Query, cancellationToken).ConfigureAwait(false);
        return times.OfType<long>().Any(due.Contains);

        static string Query(string table, Func<string, string> columnOf)
        {
            var dueAt = columnOf(nameof(OutboxMessage.DueAt));
            return FormattableString.Invariant($"SELECT MIN({dueAt}), MAX({dueAt}) FROM {table} WHERE {dueAt} < {OutboxMessage.Never}");
        }
    }

    public async Task<OutboxCensus> CountAsync(CancellationToken cancellationToken)
    {
        var values = await AggregateAsync(Query, cancellationToken).ConfigureAwait(false);
        return new OutboxCensus(Pending: values[0]!.Value, Failed: values[1]!.Value, OldestSince: values[2], NextDueAt: values[3]);

        static string Query(string table, Func<string, string> columnOf)
        {
            var code = columnOf(nameof(OutboxMessage.ErrorCode));
            var since = columnOf(nameof(OutboxMessage.Since));
            var dueAt = columnOf(nameof(OutboxMessage.DueAt));
            var isMessage = $"{columnOf(nameof(OutboxMessage.TypeNumber))} <> {MessageType.StoreBinding:D}";
            return $"SELECT COUNT(*), COUNT({code}), MIN({since}), MIN({dueAt}) FROM {table} WHERE {isMessage}";
        }
    }

    private static IQueryable<OutboxMessage> RowsOf(DbContext context) => context.Set<OutboxMessage>().IgnoreQueryFilters().AsNoTracking();

    private static void Apply(MessageChange change, UpdateSettersBuilder<OutboxMessage> set)
    {
        if (change.DueAt is { } dueAt) set.SetProperty(row => row.DueAt, dueAt);
        if (change.RetryAt is { } retryAt) set.SetProperty(row => row.RetryAt, retryAt);
        if (change.Renewed is { } renewed)
        {
            set.SetProperty(row => row.Id, renewed.Id);
            set.SetProperty(row => row.Body, renewed.Body);
        }

        if (change.Failed is { } failed)
        {
            set.SetProperty(row => row.Attempts, row => row.Attempts + 1);
            set.SetProperty(row => row.ErrorCode, failed.Failure.Code);
            set.SetProperty(row => row.ErrorDetail, failed.Failure.Detail);
            set.SetProperty(row => row.RetryAt, failed.RetryAt);
        }

        if (change.RetriedSince is { } since)
        {
            set.SetProperty(row => row.Since, since);
            set.SetProperty(row => row.RetryAt, (long?)null);
        }
    }

    private static long? NumberOf(object value) => value is DBNull ? null : Convert.ToInt64(value, CultureInfo.InvariantCulture);

    /// <summary>EF Core logs each of its commands. An idle application sends these every few seconds, so they bypass it.</summary>
    private Task<long?[]> AggregateAsync(Func<string, Func<string, string>, string> query, CancellationToken cancellationToken)
    {
        return database.UseOpenAsync(ReadRowAsync, cancellationToken);

        async Task<long?[]> ReadRowAsync(DbContext context, DbConnection connection, CancellationToken token)
        {
            var type = OutboxTable.RequireInModel(context);
            await using var command = connection.CreateCommand();
            var table = DatabaseAddress.TableOf(context, type);
            command.CommandText = query(table, property => DatabaseAddress.ColumnOf(context, type, property));
            await using var row = await command.ExecuteReaderAsync(token).ConfigureAwait(false);
            await row.ReadAsync(token).ConfigureAwait(false);
            return [.. Enumerable.Range(0, row.FieldCount).Select(index => NumberOf(row[index]))];
        }
    }
}
