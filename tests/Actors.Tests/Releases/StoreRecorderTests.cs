using System.Text.Json.Nodes;
using Actors.Cli.Store;
using Actors.Storage;
using Actors.Tests.Backups;
using Actors.Tests.Storage;
using Actors.Tests.Stories;

namespace Actors.Tests.Releases;

/// <summary>Records the stores of this build. <c>tests/releases/record</c> keeps them.</summary>
[SecondTier]
[Collection(LongestFirst.Mark + nameof(StoreRecorderTests))]
public sealed class StoreRecorderTests(SharedPostgres postgres)
{
    private readonly Recording _scenario = Recording.Read("scenario.json").Where(story => !story.IsPaused);
    private readonly Recording _pausedScenario = Recording.Read("scenario.json").Where(story => story.IsPaused);

    [Theory]
    [Trait("Category", "Record")]
    [InlineData("sqlite", true)]
    [InlineData("postgres", false)]
    [InlineData("two-databases", true)]
    public async Task A_store_that_this_build_records_holds_its_stories(string name, bool withBackup)
    {
        var shape = StoreShape.Named(name);
        using var filled = await shape.EmptyAsync(postgres);
        var tokens = await FillAsync(filled.Databases);
        await AgeDoubtsAsync(filled.Databases);

        var folder = await SaveAsync(shape, filled, _scenario.With(tokens));
        if (withBackup) BackupCommand.Run(filled.Location, Path.Combine(folder, shape.Backup), TestLocation.Silent);

        await shape.PlayAsync(folder, postgres);
    }

    [Theory]
    [Trait("Category", "Record")]
    [InlineData("paused-sqlite")]
    [InlineData("paused-postgres")]
    public async Task A_paused_store_that_this_build_records_holds_its_stories(string name)
    {
        var shape = StoreShape.Named(name);
        using var filled = await shape.EmptyAsync(postgres);
        await FillPausedAsync(filled);

        var folder = await SaveAsync(shape, filled, _pausedScenario);

        await shape.PlayAsync(folder, postgres);
    }

    /// <summary>Writes the store and its stories, and returns their folder.</summary>
    private static async Task<string> SaveAsync(StoreShape shape, TestLocation filled, Recording scenario)
    {
        var releaseFolder = Environment.GetEnvironmentVariable("ACTORS_RECORD_RELEASE");

        // On a busy machine, what is filled last can fall due before the kill. That spoils only a recording that is kept.
        await AssertRowsAsync(filled, scenario.Where(story => releaseFolder is not null || !story.FillsLast));
        var folder = releaseFolder ?? Directory.CreateDirectory(filled.Folder).FullName;
        var recording = await DescribeAsync(filled.Databases[0], scenario, Path.GetFileName(folder));
        recording.Write(Path.Combine(folder, shape.Stories));
        foreach (var (database, file) in filled.Databases.Zip(shape.Files)) await database.SaveAsync(Path.Combine(folder, file));
        return folder;
    }

    /// <summary>A story could also pass on a row that has moved on before the kill, and would then test nothing.</summary>
    private static async Task AssertRowsAsync(TestLocation filled, Recording scenario)
    {
        foreach (var (row, pattern) in scenario.Stories.Values.SelectMany(story => story.Rows ?? []))
        {
            var state = Assert.Single(await filled.QueryAsync($"select state from record where kind || '/' || key = '{row}'"));
            var difference = JsonPattern.Differences(pattern, JsonNode.Parse(state)).FirstOrDefault();
            Assert.True(difference is null, $"In the row '{row}', {difference}: {state}");
        }
    }

    private async Task FillPausedAsync(TestLocation store)
    {
        await (await store.OpenAsync()).DisposeAsync();
        await RestoredCommand.RunAsync(store.Location, new Recovery(TimeSpan.Zero), TestLocation.Silent);

        // Nothing is in progress during a pause, so a kill would leave the same rows as this stop.
        await using var node = await RecordedSilo.StartNodeAsync(store.Databases, _pausedScenario);
        await new StoryPlayer(node.Http, _pausedScenario.OwnerToken).PlayAsync(FillsOf(_pausedScenario));
    }

    /// <summary>Fills the first database, moves half of its slots to the second if there is one, and kills the silo.</summary>
    /// <returns>The tokens and terms that the silo has granted.</returns>
    private async Task<IReadOnlyDictionary<string, long>> FillAsync(StoreCopy[] databases)
    {
        // Started on two empty databases, a silo would use both at once.
        await using (var founder = new RecordStore([databases[0].CreateDatabase()], new RecordStoreOptions(), TimeProvider.System))
        {
            await founder.MigrateAsync(TestContext.Current.CancellationToken);
        }

        await using var silo = RecordedSilo.Create(databases, _scenario);
        silo.Set(FakeProvider.Fails, "true");
        silo.Set(StoryJobs.SendsSlowly, "true");
        await silo.StartAsync(TestContext.Current.CancellationToken);
        var player = new StoryPlayer(silo.Http, _scenario.OwnerToken);
        await player.PlayAsync(FillsOf(_scenario.Where(story => !story.FillsLast)));
        if (databases is [_, var spare]) await player.PlayAsync(await AddingAsync(spare));
        await player.PlayAsync(FillsOf(_scenario.Where(story => story.FillsLast)));
        return player.Learned;
    }

    /// <summary>Makes the doubts two days older, so that their stories are the same on the day of the recording and ever after.</summary>
    private async Task AgeDoubtsAsync(StoreCopy[] databases)
    {
        var rows = _scenario.Stories.Values.Where(story => story.HasOldDoubt).SelectMany(story => story.Rows!.Keys);
        foreach (var (database, row) in databases.SelectMany(database => rows.Select(row => (database, row))))
        {
            var where = $"where kind || '/' || key = '{row}'";
            if (await database.QueryAsync($"select state from record {where}") is not [var state]) continue;

            var since = (string)JsonNode.Parse(state)!["callSince"]!;
            var earlier = DateTimeOffset.Parse(since, provider: null).AddDays(-2);
            const string member = "\"callSince\":\"";
            var aged = state.Replace(member + since, $"{member}{earlier:O}", StringComparison.Ordinal);
            Assert.NotEqual(state, aged);
            await database.QueryAsync($"update record set state = '{aged.Replace("'", "''", StringComparison.Ordinal)}' {where}");
        }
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

    private static async Task<Recording> DescribeAsync(StoreCopy filled, Recording scenario, string release)
    {
        var today = DateOnly.FromDateTime(TimeProvider.System.GetUtcNow().UtcDateTime);
        var stories = scenario.Stories.ToDictionary(story => story.Key, story => Date(story.Value));
        var recording = scenario with { Release = release, MadeOn = today, Stories = stories };
        if (filled.Postgres is null) return recording;

        var transaction = await filled.QueryAsync("select pg_current_xact_id()::text");
        return recording with { LastTransaction = long.Parse(transaction.Single(), provider: null) };

        Story Date(Story story) => new(story.Steps, story.KeptDays is { } days ? today.AddDays(days) : null) { HasLease = story.HasLease };
    }
}
