using System.Data.Common;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Npgsql;

namespace Actors.Tests.EntityFramework;

/// <summary>Fails the first commit after it has succeeded.</summary>
internal sealed class LostCommitReply : DbTransactionInterceptor
{
    internal int Commits { get; private set; }

    public override Task TransactionCommittedAsync(
        DbTransaction transaction, TransactionEndEventData eventData, CancellationToken cancellationToken = default)
        => ++Commits == 1 ? throw new NpgsqlException("The connection was lost.", new IOException()) : Task.CompletedTask;
}
