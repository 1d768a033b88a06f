using Actors.Jobs;
using Actors.Storage;
using Actors.Testing;
using Actors.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using static Actors.Tests.Jobs.JobHost;

namespace Actors.Tests.Jobs;

public sealed class RemovedClassTests
{
    /// <summary>A row with the default retention names none, and neither does any row of 0.8.0.</summary>
    [Fact]
    public async Task Finished_jobs_expire_after_the_retention_with_which_they_have_ended()
    {
        var script = new Scripts { Work = { ["done"] = (_, _, _) => Task.CompletedTask } };
        var hasClasses = true;
        await using var host = await ActorsTestHost.StartAsync(actors =>
        {
            if (!hasClasses) return;
            actors.AddJob<Scripted, Letter>(_ => { });
            actors.AddJob<Scripted, Hasty>(job => job.Retention(TimeSpan.FromDays(1)));
            actors.AddJob<Scripted, Solo>(job => job.Retention(TimeSpan.FromDays(60)));
            actors.Services.AddSingleton(script).AddScoped<Tenant>();
        });
        foreach (var input in new object[] { new Hasty(), new Letter(), new Solo() })
        {
            await StopAsync(await host.Client.Jobs.EnqueueAsync(input, new JobOptions { Id = "done" }, Cancel));
        }

        hasClasses = false;
        await host.RestartAsync();

        await AfterAsync(days: 2, "saga/letter", "saga/solo");
        await AfterAsync(days: 29, "saga/solo");
        await AfterAsync(days: 30);

        async Task AfterAsync(int days, params string[] left)
        {
            await host.AdvanceAsync(TimeSpan.FromDays(days));
            var store = host.Services.GetRequiredService<RecordStore>();
            var query = new RecordQuery { Kind = "saga/", KindIsPrefix = true };
            await Eventually.HoldsAsync(async () => (await store.ListAsync(query, Cancel)).Select(row => row.Key.Kind).SequenceEqual(left));
        }
    }
}
