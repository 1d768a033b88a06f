using System.Transactions;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.EntityFramework;

/// <summary>An execution strategy runs the application's code again.</summary>
[SecondTier, Collection(nameof(PostgresBooks))]
public sealed class RetriedTransactionTests(PostgresBooks app)
{
    [Theory]
    [InlineData("same-context")]
    [InlineData("cleared-context")]
    [InlineData("new-context")]
    public async Task A_transaction_whose_commit_has_no_reply_sends_once(string how)
    {
        var lostReply = new LostCommitReply();
        using var instance = app.NewInstance(interceptors: lostReply);
        await using var first = NewContext(instance);
        await using var second = NewContext(instance);

        await first.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            var books = how == "new-context" && lostReply.Commits > 0 ? second : first;
            if (how == "cleared-context") books.ChangeTracker.Clear();
            await app.Host.SettleAsync(cancellationToken: Cancel);
            await CommitAsync(books, how, "a", "a", "b");
        });

        Assert.Equal(2, lostReply.Commits);
        Assert.Empty(await app.DropFailedAsync(how));
        Assert.Equal(["a", "a", "b"], await app.EntriesAsync(how));
    }

    [Fact]
    public async Task A_retry_that_sends_other_data_after_a_commit_without_a_reply_waits_for_an_operator()
    {
        var lostReply = new LostCommitReply();
        using var instance = app.NewInstance(interceptors: lostReply);
        await using var books = NewContext(instance);

        await books.Database.CreateExecutionStrategy().ExecuteAsync(() => CommitAsync(books, "other-data", $"run {lostReply.Commits}"));
        await app.SaveAsync(later => later.SendCommand("other-data", new Append("later")));

        var failed = Assert.Single(await app.FailedAsync("other-data"));
        Assert.Equal("request-id-reused", failed.ErrorCode);
        Assert.Equal(["run 0", "later"], await app.EntriesAsync("other-data"));
        await app.Outbox.RetryAsync(failed.Id, Cancel);
        Assert.Empty(await app.FailedAsync("other-data"));
        Assert.Equal(["run 0", "later", "run 1"], await app.EntriesAsync("other-data"));
    }

    [Theory]
    [InlineData("before-first-save")]
    [InlineData("before-second-save")]
    [InlineData("before-commit")]
    public async Task A_retry_in_the_context_of_a_failed_run_sends_its_own_messages_once_and_in_order(string failure)
    {
        await using var books = app.NewContext();
        var run = 0;

        await books.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            run++;
            await using var transaction = await books.Database.BeginTransactionAsync(Cancel);
            books.StartSaga(failure, new Meal("pizza"));
            books.SendCommand(failure, new Append($"a{run}"));
            FailOnce("before-first-save");
            await books.SaveChangesAsync(Cancel);
            books.SendCommand(failure, new Append("b"));
            FailOnce("before-second-save");
            await books.SaveChangesAsync(Cancel);
            FailOnce("before-commit");
            await transaction.CommitAsync(Cancel);
        });

        Assert.Empty(await app.DropFailedAsync(failure));
        Assert.Equal(["a2", "b"], await app.EntriesAsync(failure));

        void FailOnce(string place)
        {
            if (run == 1 && place == failure) throw new TimeoutException();
        }
    }

    [Theory]
    [InlineData("committed")]
    [InlineData("committed-in-scope")]
    public async Task A_retry_that_goes_on_after_a_known_commit_loses_no_equal_command(string id)
    {
        using var instance = app.NewInstance();
        await using var books = NewContext(instance);
        var sent = 0;

        await books.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            using (var ambient = id == "committed" ? null : new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
            {
                books.SendCommand(id, new Append("a"));
                await books.SaveChangesAsync(Cancel);
                ambient?.Complete();
            }

            if (++sent == 1) throw new TimeoutException();
        });
        await app.Host.SettleAsync(cancellationToken: Cancel);

        Assert.Equal(["a", "a"], await app.EntriesAsync(id));
        Assert.Single(instance.Services.GetFakeLogCollector().GetSnapshot(), line => line.Message.Contains("after its commit"));
    }

    private static Books NewContext(IHost instance) => ActivatorUtilities.CreateInstance<Books>(instance.Services);

    private static async Task CommitAsync(Books books, string id, params string[] texts)
    {
        await using var transaction = await books.Database.BeginTransactionAsync(Cancel);
        books.StartSaga(id, new Meal("pizza"));
        books.SignalSaga<Deliver>(id, "accepted", new Approval("ada"));
        foreach (var text in texts) books.SendCommand(id, new Append(text));
        await books.SaveChangesAsync(Cancel);
        await transaction.CommitAsync(Cancel);
    }
}
