using Actors.Jobs;
using Actors.Sagas;
using Microsoft.EntityFrameworkCore;

namespace Actors.Tests.EntityFramework;

/// <summary>A 0 beside a row whose id is generated is a value like any other.</summary>
[Collection(nameof(SqliteBooks))]
public sealed class MeantZeroTests(SqliteBooks app)
{
    [Theory]
    [InlineData("reindex-shard-0", "{}")]
    [InlineData("0", "{}")]
    [InlineData("a", """{"actorId":0}""")]
    [InlineData("a", """{"id":0,"lineId":0}""")]
    [InlineData("a", """{"link":"lines/0"}""")]
    public async Task A_message_with_a_zero_is_saved_with_a_new_row_and_after_it(string id, string input)
    {
        await using var books = app.NewContext();
        await using var undone = await books.Database.BeginTransactionAsync(Cancel);
        await books.WriteAsync("new");
        books.StartSaga("in-json", id, input);
        books.Enqueue(new Memo("zero"), new JobOptions { Key = id, Tags = ["line:0"] });
        var withRow = await books.SaveChangesAsync(Cancel);

        books.StartSaga("other", id, input);

        Assert.Equal((3, 1), (withRow, await books.SaveChangesAsync(Cancel)));
    }

    [Fact]
    public async Task A_step_that_adds_a_row_can_return_a_count_of_zero()
    {
        await using var books = app.NewContext();

        var count = await books.ExecuteOnceAsync(new StepInvocation { IdempotencyKey = "counts-zero" }, CountAsync, Cancel);

        Assert.Equal((0, 1), (count, await app.CountLinesAsync("counted")));

        async Task<long> CountAsync()
        {
            await books.WriteAsync("counted");
            return 0;
        }
    }
}
