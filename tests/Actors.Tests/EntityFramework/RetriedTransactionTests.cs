using System.Data.Common;
using System.Transactions;
using Actors.Jobs;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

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
        await app.SaveAsync(books => books.Add(new Tariff { Id = how, Text = "" }));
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

    [Theory]
    [InlineData("other-data")]
    [InlineData("other-row")]
    [InlineData("other-value")]
    [InlineData("other-row-before")]
    [InlineData("own-sql")]
    [InlineData("other-complex-value")]
    [InlineData("generated-key")]
    public async Task A_retry_that_may_be_other_work_is_rolled_back_after_a_commit_without_a_reply(string how)
    {
        await app.SaveAsync(books => books.AddRange(new Tariff { Id = $"{how} 0", Text = "" }, new Tariff { Id = $"{how} 1", Text = "" }));
        var lostReply = new LostCommitReply();
        using var instance = app.NewInstance(interceptors: lostReply);
        await using var books = NewContext(instance);

        var working = books.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            var run = lostReply.Commits;
            books.ChangeTracker.Clear();
            await using var transaction = await books.Database.BeginTransactionAsync(Cancel);
            books.Update(new Tariff { Id = $"{how} {(how.Contains("row") ? run : 0)}", Text = $"{(how == "other-value" ? run : 0)}" });
            if (how == "other-complex-value") books.ChangeTracker.Entries<Tariff>().Single().Entity.Price = new Price(run);
            if (how == "generated-key") books.Lines.Add(new Line { Text = how });
            if (how == "other-row-before") await books.SaveChangesAsync(Cancel);
            if (how == "own-sql") await books.Lines.Where(line => line.Text == how).ExecuteDeleteAsync(Cancel);
            books.SendCommand(how, new Append($"{(how == "other-data" ? run : 0)}"));
            await books.SaveChangesAsync(Cancel);
            await transaction.CommitAsync(Cancel);
        });

        Assert.Contains("may have been committed", (await Assert.ThrowsAsync<InvalidOperationException>(() => working)).Message);
        Assert.Equal(1, lostReply.Commits);
        Assert.Empty(await app.DropFailedAsync(how));
        Assert.Equal(["0"], await app.EntriesAsync(how));
    }

    [Theory]
    [InlineData("same-jobs")]
    [InlineData("other-row-jobs")]
    public async Task A_retry_after_a_commit_without_a_reply_returns_the_ids_of_the_first_jobs_or_throws(string how)
    {
        await app.SaveAsync(books => books.AddRange(new Tariff { Id = $"{how} 0", Text = "" }, new Tariff { Id = $"{how} 1", Text = "" }));
        var lostReply = new LostCommitReply();
        using var instance = app.NewInstance(interceptors: lostReply);
        await using var books = NewContext(instance);
        var later = new JobOptions { Delay = TimeSpan.FromMilliseconds(1) };
        List<string> ids = [];

        var failure = await Record.ExceptionAsync(() => books.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            books.ChangeTracker.Clear();
            await using var transaction = await books.Database.BeginTransactionAsync(Cancel);
            books.Update(new Tariff { Id = $"{how} {(how == "same-jobs" ? 0 : lostReply.Commits)}", Text = "changed" });
            ids.Add(books.Enqueue(new Memo(how), later));
            ids.Add(books.Enqueue(new Memo(how), later));
            ids.Add(books.Enqueue(new Memo(how), later with { Id = how }));
            await books.SaveChangesAsync(Cancel);
            await transaction.CommitAsync(Cancel);
        }));

        Assert.Equal(how == "same-jobs" ? null : true, failure?.Message.Contains("the job 'memo' may have been committed"));
        Assert.Equal(ids[..3], ids[3..]);
        Assert.Empty(await app.DropFailedAsync(how));
        Assert.Equal(3, await app.CountLinesAsync(how));
    }

    [Fact]
    public async Task A_delegate_that_saves_a_note_of_its_failure_sends_once()
    {
        using var instance = app.NewInstance(interceptors: new LostCommitReply());
        await using var books = NewContext(instance);

        await books.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            try
            {
                await CommitAsync(books, "noted", "a");
            }
            catch (NpgsqlException)
            {
                await app.SaveAsync(log => log.Add(new Tariff { Id = "note", Text = "failed" }));
                throw;
            }
        });

        Assert.Empty(await app.DropFailedAsync("noted"));
        Assert.Equal(["a"], await app.EntriesAsync("noted"));
    }

    [Fact]
    public async Task A_retry_after_a_commit_that_the_database_has_refused_may_send_other_data()
    {
        using var instance = app.NewInstance(interceptors: new RefusedCommit());
        await using var books = NewContext(instance);
        var run = 0;

        await books.Database.CreateExecutionStrategy().ExecuteAsync(() => CommitAsync(books, "refused-commit", $"run {++run}"));

        Assert.Empty(await app.DropFailedAsync("refused-commit"));
        Assert.Equal(["run 2"], await app.EntriesAsync("refused-commit"));
    }

    [Fact]
    public async Task A_save_of_a_delegate_whose_own_commit_has_no_reply_sends_once()
    {
        var lostReply = new LostCommitReply();
        using var instance = app.NewInstance(interceptors: lostReply);
        await using var books = NewContext(instance);
        books.Database.AutoTransactionBehavior = AutoTransactionBehavior.Always;

        await books.Database.CreateExecutionStrategy().ExecuteAsync(() =>
        {
            books.ChangeTracker.Clear();
            books.SendCommand("own-commit", new Append("a"));
            return books.SaveChangesAsync(Cancel);
        });

        Assert.Empty(await app.DropFailedAsync("own-commit"));
        Assert.Equal(2, lostReply.Commits);
        Assert.Equal(["a"], await app.EntriesAsync("own-commit"));
    }

    [Theory]
    [InlineData("before-first-save", false)]
    [InlineData("before-second-save", false)]
    [InlineData("before-first-save", true)]
    [InlineData("before-second-save", true)]
    public async Task A_command_that_a_failed_run_has_left_in_the_context_is_refused_until_that_is_cleared(string failure, bool clears)
    {
        var id = $"{failure}-{clears}";
        await using var books = app.NewContext();
        var run = 0;

        var refusal = await Record.ExceptionAsync(() => books.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            run++;
            if (clears) books.ChangeTracker.Clear();
            await using var transaction = await books.Database.BeginTransactionAsync(Cancel);
            books.SendCommand(id, new SetClosed(false));
            FailOnce("before-first-save");
            await books.SaveChangesAsync(Cancel);
            books.SendCommand(id, new Append($"run {run}"));
            FailOnce("before-second-save");
            await books.SaveChangesAsync(Cancel);
            await transaction.CommitAsync(Cancel);
        }));

        Assert.Empty(await app.DropFailedAsync(id));
        Assert.Equal(clears ? null : true, refusal?.Message.Contains("ChangeTracker.Clear()"));
        Assert.Equal(clears ? ["run 2"] : [], await app.EntriesAsync(id));

        void FailOnce(string place)
        {
            if (run == 1 && place == failure) throw new TimeoutException();
        }
    }

    [Theory]
    [InlineData("committed")]
    [InlineData("committed-in-scope")]
    public async Task A_retry_after_a_known_commit_does_not_send_its_command_again(string id)
    {
        using var instance = app.NewInstance();
        await using var books = NewContext(instance);
        var sent = 0;

        var working = books.Database.CreateExecutionStrategy().ExecuteAsync(async () =>
        {
            using (var ambient = id == "committed" ? null : new TransactionScope(TransactionScopeAsyncFlowOption.Enabled))
            {
                books.SendCommand(id, new Append("a"));
                await books.SaveChangesAsync(Cancel);
                ambient?.Complete();
            }

            if (++sent == 1) throw new TimeoutException();
        });

        Assert.Contains("after its commit", (await Assert.ThrowsAsync<InvalidOperationException>(() => working)).Message);
        await app.Host.SettleAsync(cancellationToken: Cancel);
        Assert.Equal(["a"], await app.EntriesAsync(id));
    }

    private static Books NewContext(IHost instance) => ActivatorUtilities.CreateInstance<Books>(instance.Services);

    private static async Task CommitAsync(Books books, string id, params string[] texts)
    {
        await using var transaction = await books.Database.BeginTransactionAsync(Cancel);
        var tariff = await books.FindAsync<Tariff>([id], Cancel);
        if (tariff is not null) books.Update(tariff).Entity.Text = "changed";
        books.StartSaga(id, new Meal("pizza"));
        books.SignalSaga<Deliver>(id, "accepted", new Approval("ada"));
        foreach (var text in texts) books.SendCommand(id, new Append(text));
        await books.SaveChangesAsync(Cancel);
        await transaction.CommitAsync(Cancel);
    }

    private sealed class RefusedCommit : DbTransactionInterceptor
    {
        private int _commits;

        public override ValueTask<InterceptionResult> TransactionCommittingAsync(
            DbTransaction transaction, TransactionEventData eventData, InterceptionResult result, CancellationToken cancellationToken)
            => ++_commits == 1 ? throw new PostgresException("Not serializable.", "ERROR", "ERROR", "40001") : new(result);
    }
}
