using System.Collections.Concurrent;
using System.Globalization;
using Actors.Jobs;
using Actors.Subscriptions;
using Microsoft.EntityFrameworkCore;
using Letter = Actors.Manual.Tests.Jobs.JobExamples.Letter;

namespace Actors.Manual.Tests.Jobs.Recipes;

public sealed class MailFailed(ActorsClient actors, Support support) : ISubscriber
{
    public async Task HandleAsync(EventContext context, CancellationToken cancellationToken)
    {
        var job = await actors.Jobs.Get<Letter>(context.Event.Key).DescribeAsync(cancellationToken);
        if (job.Status != JobStatus.Failed) return;

        var letter = ActorsJson.ReadStored<Letter>(job.Input);
        await support.OpenTicketAsync(context.Event.Id, $"The mail to {letter.To} has failed. {job.Error?.Detail}");
    }
}

public sealed class CultureFilter : IActorsFilter
{
    public async Task InvokeAsync(ActorsCall call, Func<Task> proceed)
    {
        if (call.Context.TryGetValue("culture", out var culture)) CultureInfo.CurrentCulture = new CultureInfo(culture);
        if (call.Context.TryGetValue("ui-culture", out var language)) CultureInfo.CurrentUICulture = new CultureInfo(language);
        await proceed();
    }
}

public sealed class ResizePhoto(AppDb db, Gallery gallery) : IJob<Resize>
{
    public async Task RunAsync(Resize input, JobContext job, CancellationToken cancellationToken)
    {
        await gallery.ResizeAsync(input.Photo);
        await db.ExecuteOnceAsync(job, CountAsync, cancellationToken);

        async Task CountAsync()
        {
            var album = db.Albums.Where(row => row.Id == input.AlbumId);
            await album.ExecuteUpdateAsync(set => set.SetProperty(row => row.PhotosLeft, row => row.PhotosLeft - 1), cancellationToken);
            if (await album.AnyAsync(row => row.PhotosLeft == 0, cancellationToken)) db.Enqueue(new Publish(input.AlbumId));
        }
    }
}

public sealed record EndTrial(string Customer);

public sealed class EndTrialJob(IGrainFactory grains) : IJob<EndTrial>
{
    public Task RunAsync(EndTrial input, JobContext job, CancellationToken cancellationToken)
        => grains.GetGrain<ITrialGrain>(input.Customer).EndAsync();
}

[Alias("manual.trial-grain")]
public interface ITrialGrain : IGrainWithStringKey
{
    [Alias("Begin")]
    Task BeginAsync();

    [Alias("End")]
    Task EndAsync();
}

public sealed class TrialGrain(IJobs jobs, Support support) : Grain, ITrialGrain
{
    public Task BeginAsync() => jobs.EnqueueAsync(new EndTrial(this.GetPrimaryKeyString()), new() { Delay = TimeSpan.FromDays(14) });

    public Task EndAsync() => support.OpenTicketAsync(Guid.NewGuid(), $"The trial of {this.GetPrimaryKeyString()} has ended.");
}

public sealed class Support
{
    public ConcurrentDictionary<Guid, string> Tickets { get; } = [];

    public Task OpenTicketAsync(Guid key, string text) => Task.FromResult(Tickets.TryAdd(key, text));
}

public sealed record Resize(string AlbumId, string Photo);

public sealed record Publish(string AlbumId);

public sealed record Salute(string Id);

public sealed class Album
{
    public required string Id { get; init; }

    public int PhotosLeft { get; set; }
}

public sealed class AppDb(DbContextOptions<AppDb> options) : DbContext(options)
{
    public DbSet<Album> Albums => Set<Album>();

    protected override void OnModelCreating(ModelBuilder modelBuilder) => modelBuilder.AddActors();
}

public sealed class Gallery
{
    public ConcurrentQueue<string> Done { get; } = [];

    public bool IsDamaged { get; set; } = true;

    public Task ResizeAsync(string photo)
    {
        if (photo == "damaged" && IsDamaged) throw new JobFailedException("The photo is damaged.");
        Done.Enqueue(photo);
        return Task.CompletedTask;
    }
}

public sealed class PublishAlbum(Gallery gallery) : IJob<Publish>
{
    public Task RunAsync(Publish input, JobContext job, CancellationToken cancellationToken)
    {
        gallery.Done.Enqueue("published");
        return Task.CompletedTask;
    }
}

public sealed class Greet(ConcurrentDictionary<string, string> cultures) : IJob<Salute>
{
    public async Task RunAsync(Salute input, JobContext job, CancellationToken cancellationToken)
    {
        await Task.Yield();
        cultures[input.Id] = $"{CultureInfo.CurrentCulture.Name}/{CultureInfo.CurrentUICulture.Name}";
    }
}
