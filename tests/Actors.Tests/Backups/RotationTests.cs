using Actors.Cli;
using Actors.Cli.Store;
using Actors.Storage;
using Actors.Storage.Backups;
using Actors.Tests.Storage;

namespace Actors.Tests.Backups;

/// <summary><c>actors store backup --keep</c>. Each backup is named by its day in one month.</summary>
public sealed class RotationTests(SharedPostgres server) : IAsyncLifetime
{
    private readonly List<string> _told = [];
    private TestLocation _store = null!;

    public async ValueTask InitializeAsync() => _store = await TestLocation.FilledAsync(0, server);

    public ValueTask DisposeAsync()
    {
        _store.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public void The_latest_stay_also_if_two_are_made_in_one_second()
    {
        Assert.Equal([0, 0, 1, 1], [Run(1, keep: 2), Run(2, keep: 2), Run(3, keep: 2), Run(3, keep: 2)]);

        Assert.Equal([Name(3), "2026-03-03T030001Z"], Names());
        Assert.Empty(_told);
    }

    // Nobody can list the volume of a restore's pod.
    [Theory]
    [InlineData("")]
    [InlineData("latest")]
    public void Asking_for_no_backup_of_the_folder_lists_those_that_it_has(string name)
    {
        foreach (var day in new[] { 2, 1 }) Run(day, keep: 9);
        Directory.CreateDirectory(PathOf(3));
        var folder = Path.GetDirectoryName(PathOf(1))!;

        var failure = Assert.Throws<StoreTaskException>(() => Backup.Open(Path.Combine(folder, name)));

        Assert.EndsWith($"'{folder}' has these backups: {Name(1)}, {Name(2)}.", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_is_no_earlier_backup_of_this_store_is_neither_counted_nor_removed()
    {
        using var other = await TestLocation.FilledAsync(0, server);
        foreach (var day in new[] { 1, 2, 3, 4, 20 }) Run(day, keep: 9);
        Run(5, keep: 9, other);
        File.WriteAllText(Path.Combine(PathOf(1), "notes.txt"), "mine");
        File.WriteAllText(Path.Combine(PathOf(3), BackupManifest.FileName), "{");
        Directory.Move(PathOf(4), Path.Combine(_store.Folder, "by-hand"));

        // Windows needs a privilege for a link.
        if (!OperatingSystem.IsWindows()) Directory.CreateSymbolicLink(PathOf(4), "by-hand");
        Directory.CreateDirectory(PathOf(6));
        Directory.CreateDirectory(Path.Combine($"{PathOf(7)}.partial", "database-1.dump"));
        var before = Names();

        Assert.Equal(0, Run(10, keep: 2));
        Assert.Equal(2, Run(11, keep: 1));

        Assert.Equal(before.Except([Name(2)]).Append(Name(11)).Order(StringComparer.Ordinal), Names());
        Assert.Equal(3, Directory.GetFiles(PathOf(1)).Length);
        string[] causes = ["notes.txt", "is damaged", "another store", "Check the clock"];
        Assert.All(causes, cause => Assert.Contains(_told, line => line.Contains(cause)));
    }

    [Fact]
    public async Task A_backup_that_does_not_verify_replaces_none_and_is_not_recorded()
    {
        Run(1, keep: 1);
        var recorded = await _store.MetaAsync(MetaKeys.BackupAt);

        var failure = Assert.Throws<StoreTaskException>(() => Run(2, keep: 1, begins: step =>
        {
            if (step.StartsWith("Verifying", StringComparison.Ordinal)) File.AppendAllText($"{PathOf(2)}.partial/database-1.sqlite", "x");
        }));

        Assert.Contains("failed its verification", failure.Message);
        Assert.Equal([Name(1)], Names());
        Assert.Equal(recorded, await _store.MetaAsync(MetaKeys.BackupAt));
    }

    /// <summary>The files that a kill leaves at each step of writing or removing a backup.</summary>
    [Theory]
    [InlineData("")]
    [InlineData("manifest.json.unfinished database-1.sqlite database-1.sqlite-journal")]
    [InlineData("manifest.json database-1.sqlite")]
    [InlineData("database-1.sqlite")]
    public void The_next_run_removes_what_a_kill_has_left(string files)
    {
        Run(1, keep: 2);
        var remains = Directory.CreateDirectory($"{PathOf(2)}.partial").FullName;
        foreach (var name in files.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            File.Copy(Path.Combine(PathOf(1), BackupManifest.FileName), Path.Combine(remains, name));
        }

        Run(3, keep: 2);

        Assert.Equal([Name(1), Name(3)], Names());
    }

    [Fact]
    public void A_complete_backup_that_a_kill_has_left_stays_until_another_is_verified()
    {
        Run(1, keep: 1);
        Directory.Move(PathOf(1), $"{PathOf(1)}.partial");
        File.Delete(_store.Databases[0].SqlitePath);

        Assert.Throws<StoreTaskException>(() => Run(2, keep: 1));

        Backup.Open($"{PathOf(1)}.partial").Verify(TestLocation.Silent);
    }

    [Fact]
    public void A_second_run_at_the_same_time_is_refused()
    {
        using var first = new BackupRotation(_store.Folder, _told.Add);

        Assert.Contains("is being written by another backup", Assert.Throws<StoreTaskException>(() => Run(1, keep: 1)).Message);
    }

    [Fact]
    public void The_folder_of_one_backup_is_refused()
    {
        _store.BackUp();

        Assert.Contains("is a backup itself", Assert.Throws<StoreTaskException>(() => Run(1, keep: 1)).Message);
    }

    [Fact]
    public void A_store_stays_the_same_when_all_its_databases_are_replaced()
    {
        var first = _store.BackUp().Manifest;
        var part = first.Databases[0];
        var later = first with { Databases = [part with { Contents = part.Contents with { Id = "added" } }] };

        Assert.False(first.IsOfSameStore(later));
        Assert.True(first.IsOfSameStore(later with { Founders = [part.Contents.Id!] }));
    }

    [Theory]
    [InlineData("0")]
    [InlineData("-1")]
    [InlineData("1.5")]
    [InlineData("all")]
    [InlineData("")]
    [InlineData("99999999999")]
    public void A_wrong_number_is_refused(string keep)
    {
        var parsed = Root.Parse(Root.Create(), ["store", "backup", _store.Folder, "--keep", keep]);

        Assert.Contains("Use 1 to 100000", Assert.Single(parsed.Errors).Message);
    }

    private static string Name(int day) => $"2026-03-{day:00}T030000Z";

    private string PathOf(int day) => Path.Combine(_store.Folder, Name(day));

    private List<string> Names()
        => [.. Directory.GetDirectories(_store.Folder).Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal)];

    /// <summary>Returns the number of removed backups.</summary>
    private int Run(int day, int keep, TestLocation? store = null, Action<string>? begins = null)
    {
        var steps = new TestLocation.Steps(begins ?? (_ => { }));
        using var rotation = new BackupRotation(_store.Folder, _told.Add);
        var added = rotation.Add((store ?? _store).Location, new DateTimeOffset(2026, 3, day, 3, 0, 0, TimeSpan.Zero), steps);
        return rotation.Prune(added, keep, steps);
    }
}
