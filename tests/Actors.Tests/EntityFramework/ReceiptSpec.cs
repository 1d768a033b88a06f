using System.Data;
using System.Data.Common;
using Actors.Sagas;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Tests.EntityFramework;

/// <summary>What <c>ExecuteOnceAsync</c> promises on every database.</summary>
public abstract class ReceiptSpec(BooksHost app)
{
    [Fact]
    public async Task A_step_that_fails_after_its_commit_writes_once()
    {
        var saga = await app.Host.Client.Sagas.StartAsync("flaky", new Claim("flaky"), cancellationToken: Cancel);
        await saga.SignalAsync("approved", new Approval("ada"), Cancel);

        await Eventually.HoldsAsync(async () => (await saga.DescribeAsync(Cancel)).Status == SagaStatus.Completed);
        Assert.Equal(1, await app.CountLinesAsync("flaky"));
    }

    [Fact]
    public async Task A_subscriber_that_fails_after_its_commit_writes_once()
    {
        var journal = app.Host.Client.Entities.Get<Journal>("copied");
        await journal.ExecuteAsync(new Append("copy-1"), cancellationToken: Cancel);
        await journal.ExecuteAsync(new Append("copy-2"), cancellationToken: Cancel);

        await Eventually.StepAsync(
            async () => await app.CountLinesAsync("copy-2") > 0, () => app.Host.AdvanceAsync(TimeSpan.FromSeconds(2)));
        Assert.Equal(1, await app.CountLinesAsync("copy-1"));
    }

    [Fact]
    public async Task Attempts_at_the_same_time_write_once_and_get_the_same_result()
    {
        var results = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => Task.Run(() => WriteAsync(Step("raced0")), Cancel)));

        Assert.Single(results.Distinct());
        Assert.Equal(1, await app.CountLinesAsync("raced0"));
    }

    [Fact]
    public async Task A_step_that_arrives_after_its_undo_is_refused()
    {
        await WriteAsync(Step("late"));
        await WriteAsync(Undo("late", isInDoubt: false));

        Assert.Equal("step-undone", (await Assert.ThrowsAsync<StepRefusedException>(() => WriteAsync(Step("late")))).Code);
    }

    [Theory]
    [InlineData("charged", 1)]
    [InlineData("declined", 0)]
    public async Task A_step_in_doubt_without_a_receipt_is_decided_before_its_undo(string outcome, int refunds)
    {
        var saga = await app.Host.Client.Sagas.StartAsync<Charge>(outcome, new Approval(outcome), cancellationToken: Cancel);

        await Eventually.HoldsAsync(async () => (await saga.DescribeAsync(Cancel)).Status == SagaStatus.Compensated);
        Assert.Equal(refunds, await app.CountLinesAsync($"refund {outcome}"));
    }

    [Fact]
    public async Task An_undo_in_doubt_undoes_an_executed_step_once()
    {
        await WriteAsync(Step("undone"));

        await WriteAsync(Undo("undone", isInDoubt: true));
        await WriteAsync(Undo("undone", isInDoubt: true));
        await WriteAsync(Undo("undone", isInDoubt: false) with { IdempotencyKey = "undone/restored" });

        Assert.Equal((1, 0), (await app.CountLinesAsync("undone/undo"), await app.CountLinesAsync("undone/restored")));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task A_refusal_rolls_back_and_stops_late_attempts_only_if_it_is_final(bool isFinal, int lines)
    {
        var step = Step($"refused-{isFinal}") with { IsRefusalFinal = isFinal };
        await using var books = app.NewContext();
        await Assert.ThrowsAsync<StepRefusedException>(() => books.ExecuteOnceAsync(step, RefuseAsync, Cancel));
        await books.SaveChangesAsync(Cancel);

        var late = await Record.ExceptionAsync(() => WriteAsync(step with { }));

        Assert.Equal(isFinal ? "sold-out" : null, (late as StepRefusedException)?.Code);
        Assert.Equal(lines, await app.CountLinesAsync(step.IdempotencyKey));

        async Task RefuseAsync()
        {
            await books.WriteAsync(step.IdempotencyKey);
            await books.SaveChangesAsync(Cancel);
            await books.WriteAsync(step.IdempotencyKey);
            throw new StepRefusedException("sold-out", "Nothing is left.");
        }
    }

    [Fact]
    public async Task A_second_call_in_one_attempt_is_refused_instead_of_skipped()
    {
        var step = Step("twice");
        await WriteAsync(step);

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => WriteAsync(step));

        Assert.Contains("Make all changes in one call", refusal.Message);
    }

    [Fact]
    public async Task Changes_from_outside_of_the_work_are_refused()
    {
        await using var books = app.NewContext();
        await books.WriteAsync("outside");

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => books.ExecuteOnceAsync(Step("outside"), () => Task.CompletedTask, Cancel));

        Assert.Contains("unsaved changes", refusal.Message);
    }

    [Fact]
    public async Task A_result_that_a_repeat_would_lose_is_refused()
    {
        await using var books = app.NewContext();

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => books.ExecuteOnceAsync(Step("tuple"), () => Task.FromResult((Id: 7, Cents: 500)), Cancel));

        Assert.Contains("Return an id or a record", refusal.Message);
    }

    [Fact]
    public async Task A_missing_table_says_what_to_do()
    {
        var options = new DbContextOptionsBuilder();
        (await app.CreateDatabaseAsync())(options);
        await using var books = new Books(options.Options);

        var failure = await Assert.ThrowsAnyAsync<InvalidOperationException>(
            () => books.ExecuteOnceAsync(Step("no-table"), () => Task.CompletedTask, Cancel));

        Assert.Contains("AddActors()", failure.Message);
    }

    // A pooled context would keep it for the application's next request.
    [Theory]
    [InlineData(ConnectionState.Closed)]
    [InlineData(ConnectionState.Open)]
    public async Task A_transaction_that_does_not_begin_leaves_the_connection_as_it_was(ConnectionState before)
    {
        using var instance = app.NewInstance(useDatabase: null, new CancelledBegin());
        await using var scope = instance.Services.CreateAsyncScope();
        var books = scope.ServiceProvider.GetRequiredService<Books>();
        if (before == ConnectionState.Open) await books.Database.OpenConnectionAsync(Cancel);

        await Assert.ThrowsAsync<OperationCanceledException>(
            () => books.ExecuteOnceAsync(Step("not-begun"), () => Task.CompletedTask, Cancel));

        Assert.Equal(before, books.Database.GetDbConnection().State);
    }

    private static StepInvocation Step(string key) => new() { IdempotencyKey = key };

    private static StepInvocation Undo(string step, bool isInDoubt)
        => new() { IdempotencyKey = $"{step}/undo", Undoes = step, IsInDoubt = isInDoubt };

    private async Task<Guid> WriteAsync(StepInvocation invocation)
    {
        await using var books = app.NewContext();
        return await books.ExecuteOnceAsync(invocation, WorkAsync, Cancel);

        async Task<Guid> WorkAsync()
        {
            await books.WriteAsync(invocation.IdempotencyKey);
            return Guid.NewGuid();
        }
    }

    private sealed class CancelledBegin : DbTransactionInterceptor
    {
        public override ValueTask<InterceptionResult<DbTransaction>> TransactionStartingAsync(
            DbConnection connection,
            TransactionStartingEventData eventData,
            InterceptionResult<DbTransaction> result,
            CancellationToken cancellationToken = default)
            => throw new OperationCanceledException();
    }
}
