using Microsoft.EntityFrameworkCore;

namespace Actors.Tests.EntityFramework;

/// <summary>A message copies the id of a row before its save, and is added after that save.</summary>
[Collection(nameof(SqliteBooks))]
public sealed class SavedIdTests(SqliteBooks app)
{
    [Theory]
    [InlineData("""{"lineId":0}""")]
    [InlineData("""{"line_ids":[7,0]}""")]
    [InlineData("""{"id":0}""")]
    [InlineData("{}", "0")]
    public async Task A_message_that_was_made_before_the_save_is_refused_after_it(string input, string id = "early")
    {
        await using var books = app.NewContext();
        await using var transaction = await books.Database.BeginTransactionAsync(Cancel);
        await books.WriteAsync("new");
        await books.SaveChangesAsync(Cancel);

        var refusal = Assert.Throws<InvalidOperationException>(() => books.StartSaga("in-json", id, input));

        Assert.Contains("Line.Id", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"previousLineId":0}""")]
    [InlineData("""{"option":{"id":0},"parentId":0,"discount":0}""")]
    [InlineData("""{"text":"See line:0 and ?line=0"}""")]
    public async Task Other_zeros_pass_after_the_save(string input)
    {
        await using var books = app.NewContext();
        await using var transaction = await books.Database.BeginTransactionAsync(Cancel);
        await books.WriteAsync("new");
        await books.SaveChangesAsync(Cancel);

        books.StartSaga("in-json", "meant", input);

        Assert.Equal(1, await books.SaveChangesAsync(Cancel));
        await transaction.RollbackAsync(Cancel);
    }

    [Fact]
    public async Task The_rows_of_an_earlier_use_of_a_pooled_context_do_not_count()
    {
        await using (var earlier = app.NewContext())
        {
            await using var undone = await earlier.Database.BeginTransactionAsync(Cancel);
            await earlier.WriteAsync("new");
            await earlier.SaveChangesAsync(Cancel);
        }

        await using var books = app.NewContext();
        await using var transaction = await books.Database.BeginTransactionAsync(Cancel);
        books.StartSaga("in-json", "none", """{"lineId":0}""");

        Assert.Equal(1, await books.SaveChangesAsync(Cancel));
        await transaction.RollbackAsync(Cancel);
    }
}
