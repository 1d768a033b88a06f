using System.Collections.Concurrent;
using System.Globalization;
using Actors.Jobs;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.DependencyInjection;
using Letter = Actors.Manual.Tests.Jobs.JobExamples.Letter;

namespace Actors.Manual.Tests.Jobs.Recipes;

/// <summary>The examples of "Recipes for jobs".</summary>
[SecondTier]
public sealed class JobRecipeTests(JobRecipeTests.App fixture) : IClassFixture<JobRecipeTests.App>
{
    private ActorsTestHost Host => fixture.Host;

    [Fact]
    public async Task Each_final_failure_opens_one_ticket()
    {
        var job = await Host.Client.Jobs.EnqueueAsync(new Letter("ada@example.com", "Welcome!"));
        await Host.SettleAsync();
        Assert.Equal(1, CountTickets("The mail to ada@example.com has failed."));

        await job.RetryAsync();
        await Host.SettleAsync();

        Assert.Equal(2, CountTickets("The mail to ada@example.com has failed."));
    }

    [Theory]
    [InlineData("de-DE", "fr")]
    [InlineData("", "")]
    public async Task A_job_has_the_cultures_of_its_request(string formats, string texts)
    {
        var app = new ApplicationBuilder(Host.Services);
        app.Use(async (http, next) =>
        {
            using var culture = ActorsContext.Set("culture", CultureInfo.CurrentCulture.Name);
            using var language = ActorsContext.Set("ui-culture", CultureInfo.CurrentUICulture.Name);
            await next(http);
        });
        app.Run(async _ => await Host.Client.Jobs.EnqueueAsync(new Salute(formats)));
        var pipeline = app.Build();

        await Task.Run(() =>
        {
            (CultureInfo.CurrentCulture, CultureInfo.CurrentUICulture) = (new CultureInfo(formats), new CultureInfo(texts));
            return pipeline(new DefaultHttpContext());
        });
        await Host.SettleAsync();

        Assert.Equal($"{formats}/{texts}", fixture.Cultures[formats]);
    }

    [Fact]
    public async Task An_album_is_published_once_when_its_last_photo_has_been_retried()
    {
        await using var scope = Host.Services.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<AppDb>();
        var id = "holiday";
        string[] photos = ["damaged", .. Enumerable.Range(0, 9).Select(number => $"photo-{number}")];

        db.Albums.Add(new Album { Id = id, PhotosLeft = photos.Length });
        foreach (var photo in photos) db.Enqueue(new Resize(id, photo));
        if (photos.Length == 0) db.Enqueue(new Publish(id));
        await db.SaveChangesAsync();
        await Host.SettleAsync();
        Assert.Equal(9, fixture.Gallery.Done.Distinct().Count());

        fixture.Gallery.IsDamaged = false;
        var failed = Assert.Single((await Host.Client.Jobs.ListAsync(new ListJobs { Name = "resize", Status = JobStatus.Failed })).Items);
        Host.LoseReply(failed.Id);
        await Host.Client.Jobs.Get<Resize>(failed.Id).RetryAsync();
        await Host.SettleAsync();

        Assert.Equal("published", fixture.Gallery.Done.Last());
        Assert.Single(fixture.Gallery.Done, "published");
    }

    [Fact]
    public async Task A_grain_is_called_after_its_delay()
    {
        await Host.Services.GetRequiredService<IGrainFactory>().GetGrain<ITrialGrain>("ada").BeginAsync();
        await Host.SettleAsync();
        Assert.Equal(0, CountTickets("The trial of ada has ended."));

        await Host.AdvanceAsync(TimeSpan.FromDays(14));
        await Host.SettleAsync();

        Assert.Equal(1, CountTickets("The trial of ada has ended."));
    }

    private int CountTickets(string start)
        => fixture.Support.Tickets.Values.Count(text => text.StartsWith(start, StringComparison.Ordinal));

    public sealed class App : IAsyncLifetime
    {
        private readonly TempFolder _folder = new();

        internal ActorsTestHost Host { get; private set; } = null!;

        internal Support Support { get; } = new();

        internal Gallery Gallery { get; } = new();

        internal ConcurrentDictionary<string, string> Cultures { get; } = [];

        public async ValueTask InitializeAsync()
        {
            Host = await ActorsTestHost.StartAsync(actors =>
            {
                actors.AddJob<JobExamples.SendMail, Letter>(job => job.Retry(attempts: 1));
                actors.AddJob<Greet>().AddJob<ResizePhoto>().AddJob<PublishAlbum>().AddJob<EndTrialJob>();
                var services = actors.Services;
                services.AddSubscriber<MailFailed>("mail-failed", options => options.On("saga/letter", "saga-stuck").FromOldest());
                services.AddActorsFilter<CultureFilter>();
                services.AddSingleton(Support).AddSingleton(Gallery).AddSingleton(Cultures).AddActorsOutbox<AppDb>();
                services.AddScoped<ConcurrentQueue<string>>(_ => throw new IOException("The mail server is down."));
                services.AddDbContext<AppDb>(options => options.UseSqlite($"Data Source={_folder.Combine("app.db")};Pooling=False"));
            });
            await using var scope = Host.Services.CreateAsyncScope();
            await scope.ServiceProvider.GetRequiredService<AppDb>().Database.EnsureCreatedAsync();
        }

        public async ValueTask DisposeAsync()
        {
            await Host.DisposeAsync();
            _folder.Dispose();
        }
    }
}
