using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using Actors.Tests.Import;
using Actors.Tests.Storage;

namespace Actors.Tests.Releases;

/// <summary>The silo opens what each release has stored, and continues it.</summary>
/// <remarks>These tests run alone: their silos take the cores that the time limits of other tests count on.</remarks>
[CollectionDefinition(nameof(ReleasedStoreTests), DisableParallelization = true), Collection(nameof(ReleasedStoreTests))]
public sealed class ReleasedStoreTests(SharedPostgres postgres)
{
    public static TheoryData<string> Stores => [.. Recording.Stores];

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Theory]
    [MemberData(nameof(Stores))]
    public async Task Every_recorded_story_holds(string store)
    {
        using var copy = await StoreCopy.OfAsync(store, postgres);

        await PlayAsync(copy, Recording.Of(store));
    }

    [Theory]
    [InlineData("0.1.0/sqlite.db.gz", "5")]
    [InlineData("0.2.0/sqlite.db.gz", "4")]
    public async Task Every_recorded_story_holds_after_an_import(string store, string schema)
    {
        using var file = await StoreCopy.OfAsync(store, postgres);
        using var imported = await StoreCopy.EmptyAsync("postgres", postgres);

        await ImportTests.ImportAsync(file.SqlitePath, imported.Postgres!);

        Assert.Equal([schema], await imported.QueryAsync("select value from meta where key = 'schema'"));
        await PlayAsync(imported, Recording.Of(store));
    }

    [Theory]
    [Trait("Category", "Record")]
    [InlineData("sqlite.db.gz")]
    [InlineData("postgres.sql.gz")]
    public async Task A_store_that_this_build_records_holds_its_stories(string file)
    {
        var provider = Recording.ProviderOf(file);
        var scenario = Recording.Read("scenario.json");
        var fill = scenario.Stories.ToDictionary(story => story.Key, story => new Story(story.Value.Fill ?? []));
        using var filled = await StoreCopy.EmptyAsync(provider, postgres);
        await PlayAsync(filled, scenario with { Stories = fill });

        var folder = Environment.GetEnvironmentVariable("ACTORS_RECORD_RELEASE") ?? Path.GetDirectoryName(filled.SqlitePath)!;
        var recording = await DescribeAsync(filled, scenario with { Release = Path.GetFileName(folder) });
        recording.Write(Path.Combine(folder, $"{provider}.expected.json"));
        await filled.SaveAsync(Path.Combine(folder, file));

        using var copy = await StoreCopy.EmptyAsync(provider, postgres);
        await copy.LoadAsync(Path.Combine(folder, file), recording.LastTransaction);
        await PlayAsync(copy, Recording.Of(Path.Combine(folder, file)));
    }

    /// <summary>Starts a silo, checks the stories, and kills the silo.</summary>
    private static async Task PlayAsync(StoreCopy copy, Recording recording)
    {
        await using var silo = copy.CreateSilo(recording);
        await silo.StartAsync(Cancel);
        await new StoryPlayer(silo.Http, recording.OwnerToken).PlayAsync(recording.Stories);

        var sagas = await ListSagasAsync(silo.Http, recording, "");
        var newestFirst = await ListSagasAsync(silo.Http, recording, "&order=started-last");
        Assert.NotEmpty(sagas);
        Assert.Equal(sagas.OrderDescending(), newestFirst);
        Assert.Empty(await copy.QueryAsync("select key from record where kind like 'saga/%' and start = 0 and status = 'completed'"));
    }

    private static async Task<List<(DateTimeOffset StartedAt, string Id)>> ListSagasAsync(
        HttpClient http, Recording recording, string order)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"/v1/sagas?view=summary&limit=1000{order}");
        if (recording.OwnerToken is { } token) request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        using var response = await http.SendAsync(request, Cancel);
        var page = JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(Cancel))!;
        return [.. page["items"]!.AsArray().Select(saga => ((DateTimeOffset)saga!["startedAt"]!, (string)saga["id"]!))];
    }

    private static async Task<Recording> DescribeAsync(StoreCopy filled, Recording scenario)
    {
        var today = DateOnly.FromDateTime(TimeProvider.System.GetUtcNow().UtcDateTime);
        var stories = scenario.Stories.ToDictionary(story => story.Key, story => Date(story.Value));
        var recording = scenario with { MadeOn = today, Stories = stories };
        if (filled.Postgres is null) return recording;

        var transaction = await filled.QueryAsync("select pg_current_xact_id()::text");
        return recording with { LastTransaction = long.Parse(transaction.Single(), provider: null) };

        Story Date(Story story) => new(story.Steps, story.KeptDays is { } days ? today.AddDays(days) : null);
    }
}
