using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Actors.Cli.Store;
using Actors.Testing;
using Actors.Tests.Backups;
using Actors.Tests.Storage;
using static Actors.Tests.Jobs.Errands;

namespace Actors.Tests.Jobs;

[SecondTier]
public sealed class PausedQueueTests(SharedPostgres postgres)
{
    private readonly Errands _errands = new();

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_paused_store_lists_the_jobs_that_would_run_and_pulls_none(int postgresDatabases)
    {
        using var source = await TestLocation.EmptyAsync(postgresDatabases, postgres);
        using var target = await TestLocation.EmptyAsync(postgresDatabases, postgres);
        List<string> due;
        await using (var host = await StartAsync(source))
        {
            due = await host.Client.Jobs.EnqueueManyAsync(new Mail("café"), "m", 3);
            await host.Client.Jobs.EnqueueAsync(new Mail(), new() { Delay = TimeSpan.FromDays(1) }, Cancel);
            await _errands.UntilBegunAsync(1);
        }

        source.BackUp();
        var paused = new Recovery(TimeSpan.Zero);
        await RestoreCommand.RunAsync(Backup.Open(source.Folder), target.Location, paused, TestLocation.Silent);
        await using var restored = await StartAsync(target);
        await restored.PullJobsAsync();

        using var preview = await restored.Http.PostAsJsonAsync("/v1/store/actions/resume", new { dryRun = true }, Cancel);
        var jobs = Assert.Single((await preview.Content.ReadFromJsonAsync<JsonNode>(Cancel))!["due"]!.AsArray())!;
        Assert.Equal(("saga/mail", 3), ($"{jobs["kind"]}", (int)jobs["count"]!));
        Assert.Equal(due, jobs["first"]!.AsArray().Select(item => $"{item!["key"]}"));
        Assert.Single(_errands.Begun);
    }

    private Task<ActorsTestHost> StartAsync(TestLocation store) => ActorsTestHost.StartAsync(actors =>
    {
        _errands.AddTo(actors);
        if (store.Databases[0].Postgres is { } connection) actors.UsePostgres(connection);
        else actors.UseSqlite(store.Databases[0].SqlitePath);
        actors.AddJob<SendMail, Mail>(job => job.Hold(x => x.Input.Tenant));
    });
}
