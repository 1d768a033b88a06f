using Actors.Jobs;
using Microsoft.EntityFrameworkCore;

namespace Actors.Tests.EntityFramework;

/// <summary>Jobs with keys in the outbox.</summary>
[Collection(nameof(SqliteBooks))]
public sealed class KeyedJobMessageTests(SqliteBooks app)
{
    private static readonly JobOptions Later = new() { Replace = true, Delay = TimeSpan.FromHours(1) };

    [Fact]
    public async Task The_last_of_the_saved_inputs_runs()
    {
        var options = Later with { Key = "last" };
        await app.SaveAsync(books => books.Enqueue(new Memo("replaced"), options));
        await app.SaveAsync(books =>
        {
            books.Enqueue(new Memo("replaced"), options);
            Assert.Equal("last", books.Enqueue(new Memo("replacing"), options));
        });

        await RunAsync("last");

        Assert.Equal((0, 1), (await app.CountLinesAsync("replaced"), await app.CountLinesAsync("replacing")));
    }

    [Fact]
    public async Task Each_run_of_a_key_writes_once()
    {
        for (var run = 0; run < 2; run++)
        {
            await app.SaveAsync(books => books.Enqueue(new Memo("each run"), new() { Key = "each" }));
            await app.Host.SettleAsync(cancellationToken: Cancel);
        }

        Assert.Equal(2, await app.CountLinesAsync("each run"));
    }

    [Fact]
    public async Task A_key_can_be_enqueued_behind_its_cancellation()
    {
        var options = Later with { Key = "again", Replace = false };
        await app.SaveAsync(books => books.Enqueue(new Memo("cancelled key"), options));
        await app.SaveAsync(books =>
        {
            books.CancelJob<Memo>("again");
            books.Enqueue(new Memo("key again"), options);
        });

        await RunAsync("again");

        Assert.Equal((0, 1), (await app.CountLinesAsync("cancelled key"), await app.CountLinesAsync("key again")));
    }

    [Fact]
    public Task Another_type_with_the_name_of_a_job_is_refused_before_the_save() => app.SaveAsync(books =>
    {
        Action[] ways = [() => books.Enqueue(new OtherModule.Memo("other")), () => books.CancelJob<OtherModule.Memo>("any")];

        Assert.All(ways, way => Assert.Matches("and not .*OtherModule.Memo", Assert.Throws<ActorsException>(way).Message));
    });

    private async Task RunAsync(string key)
    {
        await app.Host.SettleAsync(cancellationToken: Cancel);
        await app.Host.Client.Jobs.Get<Memo>(key).RetryAsync(cancellationToken: Cancel);
        await app.Host.SettleAsync(cancellationToken: Cancel);
    }

    private static class OtherModule
    {
        internal sealed record Memo(string Text);
    }
}
