using System.Text.Json.Nodes;
using Actors.Cli.Store;
using Actors.Storage;
using Actors.Tests.Backups;
using Actors.Tests.Storage;

namespace Actors.Tests.Releases;

/// <summary>Records the stores of this build. <c>tests/releases/record</c> keeps them.</summary>
[SecondTier]
public sealed class StoreRecorderTests(SharedPostgres postgres)
{
    private readonly Recording _scenario = Recording.Read("scenario.json");

    [Theory]
    [Trait("Category", "Record")]
    [InlineData("sqlite", true)]
    [InlineData("postgres", false)]
    [InlineData("two-databases", true)]
    public async Task A_store_that_this_build_records_holds_its_stories(string name, bool withBackup)
    {
        var shape = StoreShape.Named(name);
        using var filled = await shape.EmptyAsync(postgres);
        var folder = Environment.GetEnvironmentVariable("ACTORS_RECORD_RELEASE") ?? Directory.CreateDirectory(filled.Folder).FullName;
        await FillAsync(filled.Databases);

        var recording = await DescribeAsync(filled.Databases[0], Path.GetFileName(folder));
        recording.Write(Path.Combine(folder, shape.Stories));
        foreach (var (database, file) in filled.Databases.Zip(shape.Files)) await database.SaveAsync(Path.Combine(folder, file));
        if (withBackup) BackupCommand.Run(filled.Location, Path.Combine(folder, shape.Backup), TestLocation.Silent);

        await shape.PlayAsync(folder, postgres);
    }

    /// <summary>Fills the first database, moves half of its slots to the second if there is one, and kills the silo.</summary>
    private async Task FillAsync(StoreCopy[] databases)
    {
        // Started on two empty databases, a silo would use both at once.
        await using (var founder = new RecordStore([databases[0].CreateDatabase()], new RecordStoreOptions(), TimeProvider.System))
        {
            await founder.MigrateAsync(TestContext.Current.CancellationToken);
        }

        await using var silo = RecordedSilo.Create(databases, _scenario);
        await silo.StartAsync(TestContext.Current.CancellationToken);
        var player = new StoryPlayer(silo.Http, _scenario.OwnerToken);
        await player.PlayAsync(FillsOf(_scenario.Where(story => !story.FillsLast)));
        if (databases is [_, var spare]) await player.PlayAsync(await AddingAsync(spare));
        await player.PlayAsync(FillsOf(_scenario.Where(story => story.FillsLast)));
    }

    private static Dictionary<string, Story> FillsOf(Recording scenario)
        => scenario.Stories.ToDictionary(story => story.Key, story => new Story(story.Value.Fill ?? []));

    private static async Task<Dictionary<string, Story>> AddingAsync(StoreCopy spare)
    {
        var id = (await spare.QueryAsync("select value from meta where key = 'id'")).Single();
        var add = new StoryStep($"POST /v1/store/databases/{id}/actions/add", 202) { Body = new JsonObject(), WithinSeconds = 45 };
        var ended = new StoryStep("GET /v1/store", 200)
        {
            Has = JsonNode.Parse("""{"plan": null, "databases": [{"role": "member"}, {"role": "member"}]}"""),
            WithinSeconds = 45,
        };
        return new() { ["second database"] = new Story([add, ended]) };
    }

    private async Task<Recording> DescribeAsync(StoreCopy filled, string release)
    {
        var today = DateOnly.FromDateTime(TimeProvider.System.GetUtcNow().UtcDateTime);
        var stories = _scenario.Stories.ToDictionary(story => story.Key, story => Date(story.Value));
        var recording = _scenario with { Release = release, MadeOn = today, Stories = stories };
        if (filled.Postgres is null) return recording;

        var transaction = await filled.QueryAsync("select pg_current_xact_id()::text");
        return recording with { LastTransaction = long.Parse(transaction.Single(), provider: null) };

        Story Date(Story story) => new(story.Steps, story.KeptDays is { } days ? today.AddDays(days) : null) { HasLease = story.HasLease };
    }
}
