using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Actors.EntityFrameworkCore;

/// <summary>Tells <see cref="StrategyRuns"/> what a context writes, also before its first message.</summary>
internal sealed class RetryWatcher : SaveChangesInterceptor, IDbCommandInterceptor
{
    public override InterceptionResult<int> SavingChanges(DbContextEventData eventData, InterceptionResult<int> result)
    {
        StrategyRuns.NoteSave(eventData.Context!);
        return result;
    }

    public override ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
        => new(SavingChanges(eventData, result));

    public DbCommand CommandInitialized(CommandEndEventData eventData, DbCommand result)
    {
        // Outside of a transaction, the current strategy is usually that of this command alone.
        var isInTransaction = result.Transaction is not null || System.Transactions.Transaction.Current is not null;
        var isTracked = eventData.CommandSource is CommandSource.SaveChanges or CommandSource.LinqQuery or CommandSource.ValueGenerator;
        if (isInTransaction && !isTracked) StrategyRuns.NoteOtherWrite();
        return result;
    }
}
