using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Actors.EntityFrameworkCore;

/// <summary>Checks before the commands of a save with messages that the relay reads the same table.</summary>
internal sealed class DatabaseGuard(OutboxWriter writer, RelayDatabase database) : DbCommandInterceptor
{
    internal OutboxWriter Writer => writer;

    public override InterceptionResult<DbDataReader> ReaderExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result)
    {
        if (FindUnchecked(eventData) is not { } context) return result;

        database.RequireSame(context);
        BeginWriting(context, command);
        return result;
    }

    public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command,
        CommandEventData eventData,
        InterceptionResult<DbDataReader> result,
        CancellationToken cancellationToken = default)
    {
        if (FindUnchecked(eventData) is not { } context) return result;

        await database.RequireSameAsync(context, cancellationToken).ConfigureAwait(false);
        BeginWriting(context, command);
        return result;
    }

    private static void BeginWriting(DbContext context, DbCommand command)
        => DbContextEvents.Find(context)!.BeginWriting(hasTransaction: command.Transaction is not null);

    private static DbContext? FindUnchecked(CommandEventData command)
    {
        if (command is not { CommandSource: CommandSource.SaveChanges, Context: { } context }) return null;
        return DbContextEvents.Find(context) is { NeedsCheck: true } ? context : null;
    }
}
