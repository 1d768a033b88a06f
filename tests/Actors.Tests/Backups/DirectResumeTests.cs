using Actors.Cli.Store;
using Actors.Storage;
using Actors.Tests.Cli;
using Actors.Tests.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Backups;

/// <summary>An application that maps no API can have its store resumed.</summary>
[SecondTier]
public sealed class DirectResumeTests(SharedPostgres server)
{
    private static readonly Uri NoServer = new("http://127.0.0.1:1");

    [Fact]
    public async Task The_command_resumes_the_databases_of_a_running_silo()
    {
        using var place = await TestLocation.FilledAsync(2, server);
        await place.QueryAsync("update record set due_at = now() - interval '1 minute'");
        var epoch = await RestoredCommand.RunAsync(place.Location, new Recovery(TimeSpan.Zero), TestLocation.Silent);
        await using var silo = await place.OpenAsync();
        var databases = string.Join(' ', place.Databases.Select(database => $"--database '{database.Postgres}'"));
        using var script = new Script();

        var preview = await script.RunAsync(NoServer, $"actors store resume --dry-run {databases}");
        Assert.Matches(@"note +\S* +40 ", preview);
        Assert.True(await new StorePause(silo).ReadAsync(Cancel));

        Assert.Contains("The store is resumed", await script.RunAsync(NoServer, $"actors store resume {databases}"));
        await Eventually.HoldsAsync(() => silo.HoldLeft(epoch) == TimeSpan.Zero);
    }

    [Fact]
    public async Task The_command_resumes_a_file_that_encrypts_its_secrets_without_the_key()
    {
        using var place = await TestLocation.FilledAsync(0, server);
        var options = new RecordStoreOptions { SecretKeys = [Convert.ToBase64String(new byte[32])] };
        await using (var keyed = new RecordStore([place.Databases[0].CreateDatabase()], options, TimeProvider.System))
        {
            await keyed.MigrateAsync(Cancel);
        }

        await RestoredCommand.RunAsync(place.Location, new Recovery(TimeSpan.Zero), TestLocation.Silent);

        var answer = await DirectResumption.RunAsync(place.Location, isDryRun: false);

        Assert.True((bool)answer["wasPaused"]!);
        await using var node = await place.OpenAsync();
        Assert.False(await new StorePause(node).ReadAsync(Cancel));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task A_missing_store_is_not_created(int databases)
    {
        using var place = await TestLocation.EmptyAsync(databases, server);

        await Assert.ThrowsAsync<Actors.Storage.Backups.StoreTaskException>(() => DirectResumption.RunAsync(place.Location, isDryRun: false));
    }
}
