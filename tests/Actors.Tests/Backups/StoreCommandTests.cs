using Actors.Cli.Store;
using Actors.Storage.Backups;
using Actors.Tests.Cli;
using Actors.Tests.Storage;
using Microsoft.Extensions.Time.Testing;

namespace Actors.Tests.Backups;

/// <summary>Messages and exit codes, as a script sees them.</summary>
public sealed class StoreCommandTests(SharedPostgres server)
{
    [Fact]
    [SecondTier]
    public async Task Missing_rights_are_not_reported_as_missing_files()
    {
        if (Environment.IsPrivilegedProcess) Requires.Linux("setpriv");
        var user = Environment.IsPrivilegedProcess ? "setpriv --bounding-set=-dac_override,-dac_read_search" : "";

        var output = await RunAsync($"""
            cp -r "$backup" b; cp -r "$data" d; cp -r b part; cp -r d file; chmod 0 b d part/*.sqlite file/actors.db
            for command in 'verify b' 'verify part' 'backup new --data d' 'backup new --data file' 'restored --data d' \
                "import d/actors.db --database $database" "import file --database $database" "restore $backup --data d/new"; do
              {user} actors store $command >out 2>&1; echo $? $(grep -c 'Permission denied' out)
            done
            chmod 700 b d
            """);

        Assert.Equal(Enumerable.Repeat("5 1", 8), output.TrimEnd().Split('\n'));
    }

    [Fact]
    [SecondTier]
    public async Task A_link_passes_no_guard()
    {
        using var running = await TestLocation.FilledAsync(0, server);
        await using var node = await running.OpenAsync();

        var output = await RunAsync($"""
            mkdir b n; ln -s "$backup/database-1.sqlite" b/actors.db; ln -s '{running.Databases[0].SqlitePath}' n/actors.db
            actors store import b --database "$database" >/dev/null 2>&1; echo $?
            actors store restored --data b >/dev/null 2>&1; echo $?
            actors store verify "$backup" >/dev/null 2>&1; echo $?
            actors store restored --data n >/dev/null 2>&1; echo $?
            ln -sf "$data/actors.db" n/actors.db
            actors store restored --data n >/dev/null 2>&1; echo $?
            """);

        Assert.Equal("2\n2\n0\n4\n0\n", output);
    }

    [Fact]
    [SecondTier]
    public async Task A_wrong_argument_is_explained_without_its_password()
    {
        var output = await RunAsync("""
            address=postgres://u:SECRET@127.0.0.1:1/db
            actors store restored --above 1e5 2>&1
            actors store backup b --data $address 2>&1
            actors store verify $address 2>&1
            actors store import $address --database "$database" 2>&1; echo $?
            """);

        Assert.Matches("(?s)'1e5' is not a whole number(.*is the address of a database){3}.*\n2\n$", output);
        Assert.DoesNotContain("SECRET", output);
    }

    [Fact]
    [SecondTier]
    public async Task A_disk_that_is_read_only_or_too_small_for_the_recovery_is_a_failure()
    {
        Requires.Linux("unshare");
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can mount a small disk.");

        var output = await RunAsync("""
            mkdir disk; unshare --mount bash <<'END'
            mount -t tmpfs -o size=$(stat -c %s "$backup/database-1.sqlite") tmpfs disk
            actors store restore "$backup" --data disk/data >out 2>&1; echo $? $(grep -c 'cannot be paused' out)
            cp "$backup/database-1.sqlite" disk/actors.db; mount -o remount,ro disk
            actors store import disk --database "$database" >out 2>&1; echo $? $(grep -c 'Read-only file system' out)
            END
            """);

        Assert.Equal("1 1\n1 1\n", output);
    }

    [Fact]
    public async Task An_epoch_ahead_of_the_clock_has_no_time()
    {
        using var place = await TestLocation.FilledAsync(0, server);
        List<bool> hasTime = [];
        foreach (var above in new long?[] { null, 1L << 51 })
        {
            await RestoredCommand.RunAsync(place.Location, new Recovery(Above: above), TestLocation.Silent);
            await using var store = await place.OpenAsync();
            var status = await store.DescribeAsync(TestContext.Current.CancellationToken);
            hasTime.Add(status.RecoveredAt is not null);
        }

        Assert.Equal([true, false], hasTime);
    }

    [Fact]
    public void A_step_without_progress_says_that_it_waits()
    {
        var time = new FakeTimeProvider();
        List<string> lines = [];
        using var progress = new ProgressLine(lines.Add, time);

        foreach (var amount in new[] { "1 MB", "2 MB", "2 MB" })
        {
            progress.Report(new StoreProgress("Dumping", amount));
            time.Advance(TimeSpan.FromSeconds(10));
        }

        Assert.Single(lines, line => line.Contains("waiting", StringComparison.Ordinal));
        Assert.StartsWith("Dumping: waiting for the database or the disk for 20 s", lines[^1]);
    }

    /// <summary>Runs commands with a stopped SQLite store in $data, its $backup, and an empty $database.</summary>
    private async Task<string> RunAsync(string commands)
    {
        using var source = await TestLocation.FilledAsync(0, server);
        using var target = await TestLocation.EmptyAsync(1, server);
        source.BackUp();
        var address = new Npgsql.NpgsqlConnectionStringBuilder(target.Databases[0].Postgres);
        using var script = new Script();
        return await script.RunAsync(new Uri("http://127.0.0.1:1"), $"""
            export data='{Path.GetDirectoryName(source.Databases[0].SqlitePath)}' backup='{source.Folder}'
            export database='postgres://{address.Username}@{address.Host}:{address.Port}/{address.Database}'
            {commands}
            """);
    }
}
