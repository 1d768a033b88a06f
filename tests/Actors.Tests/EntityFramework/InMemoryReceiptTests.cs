using Actors.Hosting;
using Actors.Sagas;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;

namespace Actors.Tests.EntityFramework;

/// <summary><c>ExecuteOnceAsync</c> in an application's tests on EF Core's in-memory provider.</summary>
public sealed class InMemoryReceiptTests
{
    private readonly DbContextOptions _options = new DbContextOptionsBuilder().UseInMemoryDatabase($"{Guid.NewGuid()}").Options;

    [Fact]
    public async Task Attempts_at_the_same_time_write_once_and_get_the_same_result()
    {
        var attempts = Enumerable.Range(0, 3).Select(_ => Task.Run(() => WriteAsync(Step("raced")), Cancel));

        var results = await Task.WhenAll(attempts).WaitAsync(Eventually.DefaultTimeout, Cancel);

        Assert.Single(results.Distinct());
        Assert.Equal(["raced"], await LinesAsync());
    }

    [Fact]
    public async Task An_undo_runs_once_and_a_later_step_is_refused()
    {
        await WriteAsync(Step("late"));
        await WriteAsync(Undo("late"));
        await WriteAsync(Undo("late"));

        Assert.Equal("step-undone", (await Assert.ThrowsAsync<StepRefusedException>(() => WriteAsync(Step("late")))).Code);
        Assert.Equal(["late", "late/undo"], await LinesAsync());
    }

    [Fact]
    public async Task An_undo_in_doubt_without_a_receipt_lets_the_saga_repeat_the_step()
    {
        var refusal = await Assert.ThrowsAsync<StepRefusedException>(() => WriteAsync(Undo("unknown")));
        await WriteAsync(Step("unknown"));

        Assert.Equal(SagaErrorCodes.NoReceipt, refusal.Code);
        Assert.Equal(["unknown"], await LinesAsync());
    }

    [Fact]
    public async Task A_final_refusal_is_kept_without_its_changes()
    {
        var step = Step("refused") with { IsRefusalFinal = true };

        await Assert.ThrowsAsync<StepRefusedException>(() => WriteAsync(step, new StepRefusedException("sold-out", "No.")));

        Assert.Equal("sold-out", (await Assert.ThrowsAsync<StepRefusedException>(() => WriteAsync(step))).Code);
        Assert.Empty(await LinesAsync());
    }

    [Fact]
    public async Task Work_that_has_failed_runs_again()
    {
        await Assert.ThrowsAsync<TimeoutException>(() => WriteAsync(Step("failed"), new TimeoutException()));
        await WriteAsync(Step("failed"));

        Assert.Equal(["failed"], await LinesAsync());
    }

    [Fact]
    public async Task A_model_without_receipts_is_told_what_to_add()
    {
        await using var context = new DbContext(_options);

        var refusal = await Assert.ThrowsAsync<ActorsSetupException>(
            () => context.ExecuteOnceAsync(Step("a"), () => Task.CompletedTask, Cancel));

        Assert.Contains("modelBuilder.AddActors()", refusal.Message, StringComparison.Ordinal);
    }

    private static StepInvocation Step(string key) => new() { IdempotencyKey = key };

    private static StepInvocation Undo(string step) => new() { IdempotencyKey = $"{step}/undo", Undoes = step, IsInDoubt = true };

    private async Task<string[]> LinesAsync()
    {
        await using var books = new Books(_options);
        return await books.Lines.OrderBy(line => line.Id).Select(line => line.Text).ToArrayAsync(Cancel);
    }

    private async Task<Guid> WriteAsync(StepInvocation invocation, Exception? failure = null)
    {
        await using var books = new Books(_options);
        return await books.ExecuteOnceAsync(invocation, WorkAsync, Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);

        async Task<Guid> WorkAsync()
        {
            await books.WriteAsync(invocation.IdempotencyKey);
            await Task.Yield();
            return failure is null ? Guid.NewGuid() : throw failure;
        }
    }
}
