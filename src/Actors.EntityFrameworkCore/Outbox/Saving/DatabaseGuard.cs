using System.Data.Common;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Actors.EntityFrameworkCore;

/// <summary>Checks before the commands of a save with messages that the relay reads the same table.</summary>
internal sealed class DatabaseGuard(OutboxWriter writer, IOutboxShards shards) : DbCommandInterceptor
{
    internal OutboxWriter Writer => writer;

    public override InterceptionResult<DbDataReader> ReaderExecuting(
        DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result)
    {
        if (FindUnchecked(eventData) is not { } context) return result;

        var shard = FindShardAsync(context, RelayDatabase.PlaceOf(context)).GetAwaiter().GetResult();
        BeginWriting(context, command, shard);
        return result;
    }

    public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
        DbCommand command,
        CommandEventData eventData,
        InterceptionResult<DbDataReader> result,
        CancellationToken cancellationToken = default)
    {
        if (FindUnchecked(eventData) is not { } context) return result;

        var place = await RelayDatabase.PlaceOfAsync(context, context.Database.GetDbConnection(), cancellationToken).ConfigureAwait(false);
        var shard = await FindShardAsync(context, place).WaitAsync(cancellationToken).ConfigureAwait(false);
        BeginWriting(context, command, shard);
        return result;
    }

    private static void BeginWriting(DbContext context, DbCommand command, OutboxShard shard)
    {
        var messages = DbContextEvents.Find(context)!;
        messages.SaveTo(shard);
        messages.BeginWriting(hasTransaction: command.Transaction is not null);
    }

    private static DbContext? FindUnchecked(CommandEventData command)
    {
        if (command is not { CommandSource: CommandSource.SaveChanges, Context: { } context }) return null;
        return DbContextEvents.Find(context) is { NeedsCheck: true } ? context : null;
    }

    private async Task<OutboxShard> FindShardAsync(DbContext context, string place)
    {
        var shard = await shards.FindForSaveAsync(context, place).ConfigureAwait(false);
        shard.RequireReach(context);
        await shard.Place.RequireAsync(context, place).ConfigureAwait(false);
        return shard;
    }
}
