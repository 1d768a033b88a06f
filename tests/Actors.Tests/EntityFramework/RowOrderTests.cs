using System.Data.Common;
using System.Transactions;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.EntityFrameworkCore.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.EntityFramework;

/// <summary>A slow save has inserted its messages when a quick one changes the same row, and commits.</summary>
[SecondTier, Collection(nameof(PostgresBooks))]
public sealed class RowOrderTests(PostgresBooks app)
{
    [Theory]
    [InlineData("alone")]
    [InlineData("synchronously")]
    [InlineData("in-transaction")]
    [InlineData("in-scope")]
    [InlineData("in-two-saves")]
    [InlineData("in-two-saves-after-foreign")]
    [InlineData("in-foreign-transaction")]
    public async Task Saves_that_change_one_row_are_delivered_in_the_order_of_that_row(string how)
    {
        var id = $"row-order-{how}";
        await app.SaveAsync(books => books.Add(new Tariff { Id = id, Text = "first" }));
        var pause = new PauseBeforeRow();
        using var slowInstance = app.NewInstance(UseSingleStatements, pause);
        using var quickInstance = app.NewInstance();
        using var scope = slowInstance.Services.CreateScope();
        var slow = scope.ServiceProvider.GetRequiredService<Books>();

        Change(slow, id, "slow");
        var slowSave = Task.Run(() => SaveAsync(slow, how), Cancel);
        await pause.Reached.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);
        await OutboxSpec.SaveAsync(quickInstance, books => Change(books, id, "quick"));
        pause.Ended.SetResult();
        await slowSave.WaitAsync(Eventually.DefaultTimeout, Cancel);
        await app.Host.SettleAsync(cancellationToken: Cancel);

        await using var reader = app.NewContext();
        Assert.Equal("slow", (await reader.FindAsync<Tariff>([id], Cancel))!.Text);
        Assert.Equal(["quick 1", "quick 2", "slow 1", "slow 2"], await app.EntriesAsync(id));
    }

    private static void Change(Books books, string id, string text)
    {
        books.Update(new Tariff { Id = id, Text = text });
        books.SendCommand(id, new Append($"{text} 1"));
        books.SendCommand(id, new Append($"{text} 2"));
    }

    private static async Task SaveAsync(Books books, string how)
    {
        var options = new TransactionOptions { IsolationLevel = IsolationLevel.ReadCommitted };
        using var ambient = how == "in-scope"
            ? new TransactionScope(TransactionScopeOption.Required, options, TransactionScopeAsyncFlowOption.Enabled)
            : null;
        if (how == "in-two-saves-after-foreign")
        {
            // Npgsql uses the same object for the next transaction of the connection.
            await using var earlier = await UseForeignTransactionAsync(books);
            await books.Database.UseTransactionAsync(null, Cancel);
        }

        var savesTwice = how.StartsWith("in-two-saves", StringComparison.Ordinal);
        await using var transaction = how == "in-transaction" || savesTwice ? await books.Database.BeginTransactionAsync(Cancel) : null;
        await using var foreign = how == "in-foreign-transaction" ? await UseForeignTransactionAsync(books) : null;
        if (savesTwice) await SaveOnlyMessagesAsync(books);
        _ = how == "synchronously" ? books.SaveChanges() : await books.SaveChangesAsync(Cancel);
        transaction?.Commit();
        foreign?.Commit();
        ambient?.Complete();
    }

    private static async Task SaveOnlyMessagesAsync(Books books)
    {
        var row = books.ChangeTracker.Entries<Tariff>().Single();
        row.State = EntityState.Detached;
        await books.SaveChangesAsync(Cancel);
        books.Update(row.Entity);
    }

    private static async Task<DbTransaction> UseForeignTransactionAsync(Books books)
    {
        await books.Database.OpenConnectionAsync(Cancel);
        var transaction = await books.Database.GetDbConnection().BeginTransactionAsync(Cancel);
        await books.Database.UseTransactionAsync(transaction, Cancel);
        return transaction;
    }

    private void UseSingleStatements(DbContextOptionsBuilder options)
    {
        app.UseDatabase(options);
        options.UseNpgsql(npgsql => npgsql.MaxBatchSize(1).ExecutionStrategy(needs => new NonRetryingExecutionStrategy(needs)));
    }

    private sealed class PauseBeforeRow : DbCommandInterceptor
    {
        internal TaskCompletionSource Reached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal TaskCompletionSource Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override InterceptionResult<DbDataReader> ReaderExecuting(
            DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result)
        {
            PauseAsync(command).GetAwaiter().GetResult();
            return result;
        }

        public override async ValueTask<InterceptionResult<DbDataReader>> ReaderExecutingAsync(
            DbCommand command, CommandEventData eventData, InterceptionResult<DbDataReader> result, CancellationToken cancellationToken)
        {
            await PauseAsync(command);
            return result;
        }

        private Task PauseAsync(DbCommand command)
        {
            if (!command.CommandText.Contains("tariffs", StringComparison.Ordinal)) return Task.CompletedTask;

            Reached.SetResult();
            return Ended.Task.WaitAsync(Eventually.DefaultTimeout);
        }
    }
}
