using System.Text.Json.Nodes;
using Actors.Cli.Store;
using Actors.Tests.Backups;
using Actors.Tests.Compatibility;
using Actors.Tests.Import;
using Actors.Tests.Storage;

namespace Actors.Tests.Releases;

/// <summary>The silo opens what each release has stored, and continues it.</summary>
[Collection(LongestFirst.Mark + nameof(ReleasedStoreTests))]
public sealed class ReleasedStoreTests(SharedPostgres postgres)
{
    private const string FirstWithBackups = "0.3.0";
    private const string FirstWithPause = "0.4.0";

    private static readonly string Latest = Recording.Stores.Last(store => Path.GetFileName(store) == "sqlite.db.gz");

    public static TheoryData<string> OtherStores => [.. Recording.Stores.Where(store => store != Latest)];

    public static TheoryData<string> ReleasesWithBackups => Recordings.Since(FirstWithBackups);

    public static TheoryData<string> ReleasesWithPause => Recordings.Since(FirstWithPause);

    [Fact]
    public async Task The_silo_program_continues_the_store_of_the_last_release()
    {
        using var copy = await StoreCopy.OfAsync(Latest, postgres);
        await using var silo = RecordedSilo.Create([copy], Recording.Of(Latest));
        silo.IsOfFirstTier = true;
        await silo.StartAsync(TestContext.Current.CancellationToken);

        await RecordedSilo.CheckAsync(silo.Http, [copy], Recording.Of(Latest));
    }

    [Theory]
    [SecondTier]
    [MemberData(nameof(OtherStores))]
    public async Task Every_recorded_story_holds(string store)
    {
        using var copy = await StoreCopy.OfAsync(store, postgres);

        await RecordedSilo.PlayAsync([copy], Recording.Of(store));
    }

    [Theory]
    [SecondTier]
    [InlineData("0.1.0/sqlite.db.gz")]
    [InlineData("0.2.0/sqlite.db.gz")]
    [InlineData("0.3.0/sqlite.db.gz")]
    [InlineData("0.4.0/sqlite.db.gz")]
    [InlineData("0.5.0/sqlite.db.gz")]
    [InlineData("0.6.0/sqlite.db.gz")]
    [InlineData("0.7.0/sqlite.db.gz")]
    [InlineData("0.8.0/sqlite.db.gz")]
    public async Task Every_recorded_story_holds_after_an_import(string store)
    {
        using var file = await StoreCopy.OfAsync(store, postgres);
        using var imported = await StoreCopy.EmptyAsync("postgres", postgres);

        await ImportTests.ImportAsync(file.SqlitePath, imported.Postgres!);

        await RecordedSilo.PlayAsync([imported], Recording.Of(store));
    }

    [Theory]
    [SecondTier]
    [MemberData(nameof(ReleasesWithBackups))]
    public Task Every_recorded_story_holds_on_two_databases(string release)
        => StoreShape.Named("two-databases").PlayAsync(Path.Combine(Recording.Folder, release), postgres);

    [Theory]
    [SecondTier]
    [MemberData(nameof(ReleasesWithBackups))]
    public Task A_recorded_backup_of_SQLite_is_restored(string release) => RestoreAndPlayAsync(release, StoreShape.Named("sqlite"));

    [Theory]
    [SecondTier]
    [MemberData(nameof(ReleasesWithBackups))]
    public Task A_recorded_backup_of_two_databases_is_restored(string release)
        => RestoreAndPlayAsync(release, StoreShape.Named("two-databases"));

    [Theory]
    [SecondTier]
    [MemberData(nameof(ReleasesWithPause))]
    public Task A_paused_store_on_SQLite_waits_until_it_is_resumed(string release)
        => StoreShape.Named("paused-sqlite").PlayAsync(Path.Combine(Recording.Folder, release), postgres);

    [Theory]
    [SecondTier]
    [MemberData(nameof(ReleasesWithPause))]
    public Task A_paused_store_on_PostgreSQL_waits_until_it_is_resumed(string release)
        => StoreShape.Named("paused-postgres").PlayAsync(Path.Combine(Recording.Folder, release), postgres);

    private async Task RestoreAndPlayAsync(string release, StoreShape shape)
    {
        var backup = Backup.Open(Recordings.PathOf(release, shape.Backup));
        using var target = await shape.EmptyAsync(postgres);

        await RestoreCommand.RunAsync(backup, target.Location, new Recovery(TimeSpan.Zero), TestLocation.Silent);

        var recording = Recording.Read(Recordings.PathOf(release, shape.Stories));
        await using var node = await RecordedSilo.StartNodeAsync(target.Databases, recording);
        var resume = new Story([new StoryStep("POST /v1/store/actions/resume", 200) { Body = new JsonObject() }]);
        await new StoryPlayer(node.Http, recording.OwnerToken).PlayAsync(new Dictionary<string, Story> { ["resume"] = resume });
        await RecordedSilo.CheckAsync(node.Http, target.Databases, RestoredStories.Of(recording));
    }
}
