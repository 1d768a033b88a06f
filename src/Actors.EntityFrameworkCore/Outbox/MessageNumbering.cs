using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Metadata;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// Gives messages new numbers after their save has locked the rows that it changes, and before its commit. EF Core can insert a message
/// first, and another save can then take a higher number, but change those rows earlier.
/// </summary>
internal sealed class MessageNumbering : SaveChangesInterceptor, IDbTransactionInterceptor
{
    private const int MessagesPerCommand = 100;

    /// <summary>For a save in the application's transaction.</summary>
    public override int SavedChanges(SaveChangesCompletedEventData eventData, int result)
    {
        Renumber(eventData.Context!, TakeProvisional(eventData.Context));
        return result;
    }

    public override async ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default)
    {
        await RenumberAsync(eventData.Context!, TakeProvisional(eventData.Context), cancellationToken).ConfigureAwait(false);
        return result;
    }

    /// <summary>For a save that has its own transaction.</summary>
    public InterceptionResult TransactionCommitting(DbTransaction transaction, TransactionEventData eventData, InterceptionResult result)
    {
        Renumber(eventData.Context!, ReadOfSaveInProgress(eventData.Context));
        return result;
    }

    public async ValueTask<InterceptionResult> TransactionCommittingAsync(
        DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken = default)
    {
        await RenumberAsync(eventData.Context!, ReadOfSaveInProgress(eventData.Context), cancellationToken).ConfigureAwait(false);
        return result;
    }

    /// <summary>Whether the save in progress can wait for another one's rows after it has inserted its messages.</summary>
    internal static bool IsNeeded(DbContext context)
    {
        // SQLite has one writer at a time, and other providers may not take the statements.
        if (Providers.Of(context) is not (Provider.Postgres or Provider.SqlServer or Provider.MySql)) return false;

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

    private static List<long> ReadOfSaveInProgress(DbContext? context)
        => ContextEvents.Find(context)?.Unsaved is { ChangesRows: true } unsaved ? unsaved.ReadNumbers() : [];

    private static List<long> TakeProvisional(DbContext? context)
    {
        if (ContextEvents.Find(context) is not { } messages) return [];

        List<long> numbers = [.. messages.ProvisionalNumbers];
        messages.ProvisionalNumbers.Clear();
        return numbers;
    }

    private static void Renumber(DbContext context, List<long> numbers)
    {
        foreach (var some in numbers.Chunk(MessagesPerCommand)) context.Database.ExecuteSqlRaw(CommandOf(context, some));
    }

    private static async Task RenumberAsync(DbContext context, List<long> numbers, CancellationToken cancellationToken)
    {
        foreach (var some in numbers.Chunk(MessagesPerCommand))
        {
            var command = CommandOf(context, some);
            object[] parameters = [];
            await context.Database.ExecuteSqlRawAsync(command, parameters, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Copies each row, because not every database can change such a number. Each statement names one key: a scan could wait for the
    /// messages of a save that waits for this one.
    /// </summary>
    private static string CommandOf(DbContext context, long[] numbers)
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

        // EF Core takes the text for a format.
        return string.Join('\n', statements).Replace("{", "{{", StringComparison.Ordinal).Replace("}", "}}", StringComparison.Ordinal);
    }
}
