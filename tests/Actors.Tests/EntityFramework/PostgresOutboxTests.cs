using System.Data.Common;
using System.Transactions;
using Actors.EntityFrameworkCore;
using Actors.Hosting;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Actors.Tests.EntityFramework;

/// <summary>The context has <c>EnableRetryOnFailure</c> and a schema of its own.</summary>
[SecondTier, Collection(nameof(PostgresBooks))]
public sealed class PostgresOutboxTests(PostgresBooks app) : OutboxSpec(app)
{
    private readonly PostgresBooks _app = app;

    [Fact]
    public async Task A_save_that_is_retried_after_its_commit_sends_once()
    {
        var lostReply = new LostCommitReply();
        using var instance = _app.NewInstance(interceptors: lostReply);

        await SaveAsync(instance, books =>
        {
            books.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;
            books.SendCommand("retried", new Append("a"));
            books.SendCommand("retried", new Append("b"));
        });
        await _app.Host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal(2, lostReply.Commits);
        Assert.Equal(["a", "b"], await _app.EntriesAsync("retried"));
    }

    [Fact]
    public async Task An_open_transaction_holds_back_only_its_own_messages()
    {
        await using var slow = _app.NewContext();
        await slow.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            using var scope = new TransactionScope(TransactionScopeAsyncFlowOption.Enabled);
            slow.SendCommand("overtaken", new Append("slow"));
            slow.ChangeTracker.Entries<OutboxMessage>().Single().Entity.DueAt += 300_000;
            await slow.SaveChangesAsync(Cancel);
            using (new TransactionScope(TransactionScopeOption.Suppress, TransactionScopeAsyncFlowOption.Enabled))
            {
                await _app.SaveAsync(books => books.SendCommand("overtaken", new Append("quick")));
                await _app.Host.SettleAsync(cancellationToken: Cancel);
            }

            scope.Complete();
        });

        Assert.Equal(["quick", "slow"], await Eventually.ReadAsync(() => _app.EntriesAsync("overtaken"), entries => entries.Length == 2));
    }

    [Fact]
    public async Task A_session_that_an_interceptor_sends_to_another_database_saves_nothing()
    {
        var tenants = new Tenants();
        using var instance = _app.NewInstance(interceptors: tenants);
        await SaveAsync(instance, books => books.SendCommand("intercepted", new Append("a")));

        tenants.Database.Value = "postgres";

        var refusal = await Assert.ThrowsAsync<DbUpdateException>(
            () => SaveAsync(instance, books => books.StartSaga("id", new Claim("a"))));
        Assert.IsType<ActorsSetupException>(refusal.InnerException);
    }

    private sealed class Tenants : DbConnectionInterceptor
    {
        internal AsyncLocal<string> Database { get; } = new();

        public override ValueTask<InterceptionResult> ConnectionOpeningAsync(
            DbConnection connection, ConnectionEventData eventData, InterceptionResult result, CancellationToken cancellationToken)
        {
            if (Database.Value is { } database) connection.ConnectionString += $";Database={database}";
            return new(result);
        }
    }
}

[SecondTier, Collection(nameof(PostgresBooks))]
public sealed class PostgresReceiptTests(PostgresBooks app) : ReceiptSpec(app);

[CollectionDefinition(nameof(PostgresBooks))]
public sealed class PostgresBooksUsers : ICollectionFixture<PostgresBooks>;
