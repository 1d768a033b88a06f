using System.Data.Common;
using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Metadata;
using Microsoft.EntityFrameworkCore.Storage;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Gives messages new numbers when their transaction has locked the rows that it changes, and before its commit. EF Core can insert a
/// message first, and another save can then take a higher number, but change those rows earlier.
/// </summary>
internal sealed class MessageNumbering : SaveChangesInterceptor, IDbTransactionInterceptor
{
    private const int MessagesPerCommand = 100;

    /// <summary>The last transaction that each context was given. Others may commit it without telling the context.</summary>
    private readonly ConditionalWeakTable<DbContext, StrongBox<Guid>> _foreign = [];

    public DbTransaction TransactionUsed(DbConnection connection, TransactionEventData eventData, DbTransaction result)
    {
        if (eventData.Context is { } context) _foreign.AddOrUpdate(context, new StrongBox<Guid>(eventData.TransactionId));
        return result;
    }

    public ValueTask<DbTransaction> TransactionUsedAsync(
        DbConnection connection, TransactionEventData eventData, DbTransaction result, CancellationToken cancellationToken = default)
        => new(TransactionUsed(connection, eventData, result));

    public override int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        Renumber(eventData.Context, TakeAfterSave(eventData.Context!));
        return result;
    }

    public override async ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default)
    {
        await RenumberAsync(eventData.Context, TakeAfterSave(eventData.Context!), cancellationToken).ConfigureAwait(false);
        return result;
    }

    public InterceptionResult TransactionCommitting(DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        Renumber(eventData.Context, TakeBeforeCommit(eventData.Context));
        return result;
    }

    public async ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default)
    {
        await RenumberAsync(eventData.Context, TakeBeforeCommit(eventData.Context), cancellationToken).ConfigureAwait(false);
        return result;
    }

    /// <summary>Whether the save in progress can wait for another one's rows after it has inserted its messages.</summary>
    internal static bool ChangesRows(DbContext context)
    {
        // The save has detected its changes, and must get no others.
        var tracker = context.ChangeTracker;
        var detects = tracker.AutoDetectChangesEnabled;
        tracker.AutoDetectChangesEnabled = false;
        try
        {
            return tracker.Entries().Any(entry => entry.State is EntityState.Modified or EntityState.Deleted);
        }
        finally
        {
            tracker.AutoDetectChangesEnabled = detects;
        }
    }

    private static List<long> TakeBeforeCommit(DbContext? context) => DbContextEvents.Find(context)?.TakeNumbersBeforeCommit() ?? [];

    private static void Renumber(DbContext? context, List<long> numbers)
    {
        foreach (var some in Chunk(context, numbers))
        {
            using var command = CreateCommand(context!, some);
            context!.Database.OpenConnection();
            try
            {
                command.ExecuteNonQuery();
            }
            finally
            {
                context.Database.CloseConnection();
            }
        }
    }

    private static async Task RenumberAsync(DbContext? context, List<long> numbers, CancellationToken cancellationToken)
    {
        foreach (var some in Chunk(context, numbers))
        {
            await using var command = CreateCommand(context!, some);
            await context!.Database.OpenConnectionAsync(cancellationToken).ConfigureAwait(false);
            try
            {
                await command.ExecuteNonQueryAsync(cancellationToken).ConfigureAwait(false);
            }
            finally
            {
                await context.Database.CloseConnectionAsync().ConfigureAwait(false);
            }
        }
    }

    /// <summary>SQLite has one writer at a time, and other providers may not take the statements.</summary>
    private static IEnumerable<long[]> Chunk(DbContext? context, List<long> numbers)
    {
        if (context is null || numbers.Count == 0) return [];
        return Providers.Of(context) is Provider.Postgres or Provider.SqlServer or Provider.MySql ? numbers.Chunk(MessagesPerCommand) : [];
    }

    /// <summary>
    /// Copies each row, because not every database can change such a number. Each statement names one key: a scan could wait for the
    /// messages of a save that waits for this one.
    /// </summary>
    private static DbCommand CreateCommand(DbContext context, long[] numbers)
    {
        var type = OutboxTable.RequireInModel(context);
        var table = DatabaseAddress.TableOf(context, type);
        var key = DatabaseAddress.ColumnOf(context, type, nameof(OutboxMessage.Sequence));

        // A convention of the application can have added columns, also some that only the database writes.
        var copied = type.GetProperties()
            .Where(property => !property.IsPrimaryKey())
            .Where(property => property.GetBeforeSaveBehavior() == PropertySaveBehavior.Save);
        var columns = string.Join(", ", copied.Select(property => DatabaseAddress.ColumnOf(context, type, property.Name)));
        var statements = numbers
            .Select(number => FormattableString.Invariant($"FROM {table} WHERE {key} = {number}"))
            .Select(row => $"INSERT INTO {table} ({columns}) SELECT {columns} {row}; DELETE {row};");

        var command = context.Database.GetDbConnection().CreateCommand();
        command.Transaction = context.Database.CurrentTransaction?.GetDbTransaction();
        command.CommandText = string.Join('\n', statements);
        return command;
    }

    /// <summary>The commit of an ambient or a foreign transaction comes without notice, so each of its saves must do this.</summary>
    private List<long> TakeAfterSave(DbContext context)
    {
        if (DbContextEvents.Find(context) is not { } messages) return [];

        var transaction = context.Database.CurrentTransaction;
        var isForeign = _foreign.TryGetValue(context, out var given) && given.Value == transaction?.TransactionId;
        return transaction is null || isForeign ? messages.TakeProvisionalNumbers() : [];
    }
}
