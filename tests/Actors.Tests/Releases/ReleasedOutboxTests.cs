using System.IO.Compression;
using Actors.EntityFrameworkCore;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Tests.Compatibility;
using Actors.Tests.EntityFramework;
using Actors.Tests.Support;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Actors.Tests.Releases;

/// <summary>
/// The outbox continues the application database that each release has recorded. The messages name <see cref="Journal"/>,
/// <see cref="Settle"/> and <see cref="Memo"/>, so those keep their names. Each key has its release, because all tests share one silo.
/// </summary>
[Collection(nameof(SqliteBooks))]
public sealed class ReleasedOutboxTests(SqliteBooks app) : IDisposable
{
    private const string FirstWithOutbox = "0.5.0";
    private const string FirstWithJobs = "0.6.0";
    private const string FirstWithKeys = "0.7.0";
    private const string FileName = "outbox.db.gz";

    private readonly TempFolder _folder = new();

    public static TheoryData<string> ReleasesWithJobs => Recordings.Since(FirstWithJobs);

    private string Database => _folder.Combine("books.db");

    [Fact]
    public async Task The_messages_of_the_first_outbox_are_delivered_without_a_migration()
    {
        await UnpackAsync(FirstWithOutbox);
        using var instance = app.NewReleasedInstance(UseDatabase);

        await ContinueAsync<ReleasedBooks>(instance, FirstWithOutbox);
    }

    [Theory]
    [MemberData(nameof(ReleasesWithJobs))]
    public async Task The_messages_and_jobs_of_a_release_are_delivered(string release)
    {
        await UnpackAsync(release);

        await ContinueWithJobsAsync(release);
    }

    [Fact]
    [SecondTier]
    [Trait("Category", "Record")]
    public async Task The_messages_that_this_build_records_are_delivered()
    {
        var releaseFolder = Environment.GetEnvironmentVariable("ACTORS_RECORD_RELEASE");
        var release = Path.GetFileName(releaseFolder) ?? "unreleased";
        await FillAsync(release);

        if (releaseFolder is not null)
        {
            await using var content = new GZipStream(File.Create(Path.Combine(releaseFolder, FileName)), CompressionLevel.SmallestSize);
            await content.WriteAsync(await File.ReadAllBytesAsync(Database, Cancel), Cancel);
        }

        await ContinueWithJobsAsync(release);
    }

    public void Dispose() => _folder.Dispose();

    private async Task UnpackAsync(string release)
    {
        await using var content = new GZipStream(File.OpenRead(Recordings.PathOf(release, FileName)), CompressionMode.Decompress);
        await using var file = File.Create(Database);
        await content.CopyToAsync(file, Cancel);
    }

    /// <summary>Leaves a signal that has failed because its saga is missing, and eight messages that no relay has seen.</summary>
    private async Task FillAsync(string release)
    {
        await WithBooksAsync(books => books.Database.EnsureCreatedAsync(Cancel));
        using (var running = NewInstance())
        {
            await running.StartAsync(Cancel);
            await OutboxSpec.SaveAsync(running, books => books.SignalSaga<Settle>($"failed-{release}", "approved", new Approval("ada")));
            await Eventually.HoldsAsync(async () => await OutboxOf(running).ListFailedAsync(cancellationToken: Cancel) is [_]);
            await running.StopAsync(Cancel);
        }

        using var lost = NewInstance();
        await OutboxSpec.SaveAsync(lost, books =>
        {
            books.SendCommand($"pending-{release}", new Append("a"));
            books.SendCommand($"pending-{release}", new Append("b"));
            books.StartSaga($"pending-{release}", new Claim("recorded"), ["web"]);
            books.SignalSaga<Settle>($"pending-{release}", "approved", new Approval("ada"));
            books.CancelJob<Memo>($"cancelled-{release}");

            using var tenant = ActorsContext.Set("tenant", "acme");
            books.Enqueue(new Memo($"{release} of "), new JobOptions { Id = $"pending-{release}", Tags = ["web"] });
            books.Enqueue(new Memo($"{release} replaced of "), new JobOptions { Key = $"key-{release}", Delay = TimeSpan.FromDays(300) });
            books.Enqueue(new Memo($"{release} by key of "), new JobOptions { Key = $"key-{release}", Replace = true });
        });
    }

    private async Task ContinueWithJobsAsync(string release)
    {
        var jobs = app.Host.Client.Jobs;
        await jobs.EnqueueAsync(new Memo("late"), new JobOptions { Id = $"cancelled-{release}", Delay = TimeSpan.FromDays(300) }, Cancel);
        using var instance = NewInstance();

        await ContinueAsync<Books>(instance, release);

        var enqueued = await jobs.Get<Memo>($"pending-{release}").DescribeAsync(Cancel);
        var cancelled = await jobs.Get<Memo>($"cancelled-{release}").DescribeAsync(Cancel);
        Assert.Equal((JobStatus.Succeeded, "acme"), (enqueued.Status, enqueued.Context["tenant"]));
        Assert.Equal(["tenant:acme", "web"], enqueued.Tags.Order(StringComparer.Ordinal));
        Assert.Equal(1, await app.CountLinesAsync($"{release} of acme"));
        Assert.Equal(JobStatus.Cancelled, cancelled.Status);
        if (Version.TryParse(release, out var version) && version < Version.Parse(FirstWithKeys)) return;

        Assert.Equal(1, await app.CountLinesAsync($"{release} by key of acme"));
        Assert.Equal(0, await app.CountLinesAsync($"{release} replaced of acme"));
    }

    private async Task ContinueAsync<TContext>(IHost instance, string release)
        where TContext : DbContext
    {
        await WithBooksAsync(MoveToPresentAsync);
        var outbox = instance.Services.GetRequiredService<Outbox<TContext>>();

        var failed = Assert.Single(await outbox.ListFailedAsync(cancellationToken: Cancel));
        Assert.Equal(($"saga/settle/failed-{release}", "approved", "not-found"), (failed.Target, failed.Name, failed.ErrorCode));

        await app.SaveAsync(books => books.StartSaga($"failed-{release}", new Claim("recorded")));
        await app.Host.SettleAsync(cancellationToken: Cancel);
        Assert.True(await outbox.RetryAsync(failed.Id, Cancel));
        await instance.StartAsync(Cancel);
        await Eventually.HoldsAsync(async () => await WithBooksAsync(books => books.Set<OutboxMessage>().CountAsync(Cancel)) == 0);
        await instance.StopAsync(Cancel);
        await app.Host.SettleAsync(cancellationToken: Cancel);

        var started = await app.Host.Client.Sagas.Get<Settle>($"pending-{release}").DescribeAsync(Cancel);
        var signalled = await app.Host.Client.Sagas.Get<Settle>($"failed-{release}").DescribeAsync(Cancel);
        Assert.Equal(["a", "b"], await app.EntriesAsync($"pending-{release}"));
        Assert.Equal((SagaStatus.Completed, "web"), (started.Status, started.Tags.Single()));
        Assert.Equal(SagaStatus.Completed, signalled.Status);
    }

    /// <summary>Shifts all times by the age of the recording. The relay would otherwise refuse the messages as too old.</summary>
    private async Task<int> MoveToPresentAsync(Books books)
    {
        var now = app.Host.Services.GetRequiredService<TimeProvider>().GetUtcNow().ToUnixTimeMilliseconds();
        var recordedAt = await books.Database.SqlQuery<long>($"select max(due_at) as Value from actors_outbox").SingleAsync(Cancel);
        var age = now - recordedAt;
        return await books.Database.ExecuteSqlAsync(
            $"update actors_outbox set since = since + {age}, due_at = due_at + {age}, retry_at = retry_at + {age}", Cancel);
    }

    private async Task<T> WithBooksAsync<T>(Func<Books, Task<T>> work)
    {
        var options = new DbContextOptionsBuilder();
        UseDatabase(options);
        await using var books = new Books(options.Options);
        return await work(books);
    }

    private IHost NewInstance() => app.NewInstance(UseDatabase);

    private void UseDatabase(DbContextOptionsBuilder options) => options.UseSqlite($"Data Source={Database};Pooling=False");

    private static Outbox<Books> OutboxOf(IHost instance) => instance.Services.GetRequiredService<Outbox<Books>>();
}
