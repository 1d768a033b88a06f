using System.Globalization;
using System.Runtime.Versioning;
using Actors.Cli.Store;
using Actors.Storage;
using Actors.Storage.Backups;
using Actors.Storage.Postgres.Backups;
using Actors.Tests.Cli;
using Actors.Tests.Releases;
using Actors.Tests.Storage;
using Npgsql;

namespace Actors.Tests.Backups;

/// <summary>The number of databases is that of PostgreSQL. 0 means SQLite.</summary>
public sealed class BackupTests(SharedPostgres server)
{
    [Theory]
    [InlineData(0)]
    [SecondTierData(2)]
    public async Task A_store_in_use_is_restored_whole_and_recovered(int databases)
    {
        using var source = await TestLocation.FilledAsync(databases, server);
        using var target = await TestLocation.EmptyAsync(databases, server);
        await using var running = await source.OpenAsync();

        var backup = source.BackUp();
        var epoch = await target.RestoreAsync(source.Folder);

        Assert.Equal(40, (long)backup.Summarize()["records"]!);
        Assert.Equal(await source.RecordsAsync(), await target.RecordsAsync());
        Assert.Equal(80, (await target.QueryAsync("select tag from record_tag")).Count);
        Assert.Equal(source.Databases.Select(_ => $"{epoch}"), await target.MetaAsync(MetaKeys.Epoch));
        Assert.Equal(source.Databases.Select(_ => DatabaseEpoch.Pause("7")), await target.MetaAsync(MetaKeys.Hold));
        Assert.Empty(await target.MetaAsync(MetaKeys.Restored));
        var times = (await source.MetaAsync(MetaKeys.BackupAt)).Select(time => DateTimeOffset.Parse(time, CultureInfo.InvariantCulture));
        Assert.Equal(source.Databases.Select(_ => backup.Manifest.CreatedAt), times);
        Assert.Empty(await source.MetaAsync(MetaKeys.Epoch));
    }

    [Theory]
    [MemberData(nameof(Recording.StoresByTier), MemberType = typeof(Recording))]
    public async Task A_store_of_a_release_is_not_migrated_by_a_backup_and_can_be_restored(string store)
    {
        const string meta = "select key || value from meta where key <> 'backup_at' order by key";
        using var source = new TestLocation([await StoreCopy.OfAsync(store, server)]);
        using var target = await TestLocation.EmptyAsync(source.Location.Databases.Count, server);
        var before = await source.QueryAsync(meta);

        source.BackUp();
        await target.RestoreAsync(source.Folder);

        Assert.Equal(before, await source.QueryAsync(meta));
        await source.Databases[0].MigrateAsync();
        Assert.Equal(await source.RecordsAsync(), await target.RecordsAsync());
    }

    [Fact]
    public async Task A_file_that_is_copied_out_of_a_backup_by_hand_is_recovered_too()
    {
        using var source = await TestLocation.FilledAsync(0, server);
        using var target = await TestLocation.EmptyAsync(0, server);
        File.Copy(source.BackUp().PathOf(0), target.Databases[0].SqlitePath);

        await (await target.OpenAsync()).DisposeAsync();

        Assert.Single(await target.MetaAsync(MetaKeys.Epoch));
    }

    [Theory]
    [InlineData(0)]
    [SecondTierData(1)]
    public async Task A_wrong_place_does_not_become_a_store(int databases)
    {
        using var empty = await TestLocation.EmptyAsync(databases, server);

        var backup = Assert.Throws<StoreTaskException>(() => empty.BackUp());
        var restored = await Assert.ThrowsAsync<StoreTaskException>(
            () => RestoredCommand.RunAsync(empty.Location, new Recovery(), TestLocation.Silent));

        Assert.Equal((StoreTaskFault.NotFound, StoreTaskFault.NotFound), (backup.Fault, restored.Fault));
        Assert.False(Path.Exists(empty.Folder));
        Assert.Empty(await empty.QueryAsync(
            $"select 1 from {(databases == 0 ? "sqlite_schema" : "pg_namespace where nspname = 'actors'")}"));
    }

    [Theory]
    [SecondTier]
    [InlineData(new[] { 0 }, "was created with slots 0-511")]
    [InlineData(new[] { 1, 0 }, "was created with slots 512-1023")]
    [InlineData(new[] { 0, 0 }, "is configured twice")]
    public async Task Only_a_whole_store_is_backed_up(int[] order, string cause)
    {
        using var source = await TestLocation.FilledAsync(2, server);
        var location = StoreLocation.Find(null, [.. order.Select(index => source.Databases[index].Postgres!)]);

        var refusal = Assert.Throws<StoreTaskException>(() => BackupCommand.Run(location, source.Folder, TestLocation.Silent));

        Assert.Contains(cause, refusal.Message);
    }

    [Theory]
    [InlineData("manifest.json", "already has a backup")]
    [InlineData("database-1.sqlite", "is not empty")]
    [InlineData("notes.txt manifest.json.unfinished", "it has 'notes.txt'")]
    public async Task A_backup_overwrites_nothing(string files, string cause)
    {
        using var source = await TestLocation.FilledAsync(0, server);
        Directory.CreateDirectory(source.Folder);
        foreach (var name in files.Split(' ')) File.WriteAllText(Path.Combine(source.Folder, name), "mine");

        var refusal = Assert.Throws<StoreTaskException>(() => source.BackUp());

        Assert.Contains(cause, refusal.Message);
        Assert.Equal(files.Split(' ').Select(_ => "mine"), Directory.GetFiles(source.Folder).Select(File.ReadAllText));
    }

    [Fact]
    public async Task The_remains_of_a_killed_backup_are_no_backup_and_are_replaced()
    {
        using var source = await TestLocation.FilledAsync(0, server);
        Directory.CreateDirectory(source.Folder);
        foreach (var name in new[] { BackupDraft.UnfinishedName, "database-1.sqlite", "database-1.sqlite-journal" })
        {
            File.WriteAllText(Path.Combine(source.Folder, name), new string('x', 5000));
        }

        Assert.Contains("is not finished", Assert.Throws<StoreTaskException>(() => Backup.Open(source.Folder)).Message);
        source.BackUp();

        Backup.Open(source.Folder).Verify(TestLocation.Silent);
        Assert.Equal(2, Directory.GetFiles(source.Folder).Length);
    }

    [Fact]
    public async Task Two_backups_do_not_share_a_folder()
    {
        using var source = await TestLocation.FilledAsync(0, server);
        using var other = new BackupDraft(source.Folder);

        Assert.Contains("is being written by another backup", Assert.Throws<StoreTaskException>(() => source.BackUp()).Message);
    }

    [Fact]
    [SecondTier]
    public async Task A_failed_pg_dump_leaves_no_files_and_no_time_of_a_backup()
    {
        using var source = await TestLocation.FilledAsync(1, server);
        const string endSnapshot = "select pg_terminate_backend(pid, 10000) from pg_stat_activity "
            + "where datname = current_database() and application_name = 'actors-store'";
        var steps = new TestLocation.Steps(step =>
        {
            if (step.StartsWith("Dumping", StringComparison.Ordinal)) Task.Run(() => source.QueryAsync(endSnapshot)).Wait();
        });

        var failure = Assert.Throws<StoreTaskException>(() => BackupCommand.Run(source.Location, source.Folder, steps));

        Assert.Contains("pg_dump' failed", failure.Message);
        Assert.Equal(StoreTaskFault.Unavailable, failure.Fault);
        Assert.False(Path.Exists(source.Folder));
        Assert.Empty(await source.MetaAsync(MetaKeys.BackupAt));
    }

    [Theory]
    [SecondTier]
    [InlineData("", "pg_dump was not found. Install version 15 or later")]
    [InlineData("14.9 broken", "has version 14, which is too old")]
    [InlineData("14.9 broken 18beta1 16.2 17.0", "16")]
    [InlineData("17.0 15.3", "15")]
    [UnsupportedOSPlatform("windows")]
    public void The_oldest_pg_dump_that_is_new_enough_is_used(string installed, string outcome)
    {
        Requires.Posix();
        using var scratch = new TestLocation([]);
        List<string> folders = [];
        foreach (var version in installed.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            folders.Add(Directory.CreateDirectory(Path.Combine(scratch.Folder, version)).FullName);
            var file = Path.Combine(folders[^1], "pg_dump");

            // Another process writes it: a file that this one has open for writing at any fork cannot be executed.
            using var writer = System.Diagnostics.Process.Start(
                "sh", ["-c", "printf '#!/bin/sh\\necho \"pg_dump (PostgreSQL) %s\"' $1 > \"$0\"; chmod +x \"$0\"", file, version]);
            Assert.True(writer.WaitForExit(Support.Eventually.DefaultTimeout));
        }

        var found = "";
        var fault = Record.Exception(() => found = $"{PostgresProgram.Find("pg_dump", 15, folders).Major}");

        Assert.Contains(outcome, fault?.Message ?? found);
    }

    [Fact]
    [SecondTier]
    public void Debians_wrapper_is_not_taken_for_one_version()
    {
        Requires.Posix();
        using var scratch = new TestLocation([]);
        var real = PostgresProgram.Find("pg_dump", 14, PostgresProgram.UsualFolders());
        var folder = Directory.CreateDirectory(scratch.Folder).FullName;
        const string write = "cd \"$0\"; printf '#!/bin/sh\\nexec %s --version' \"$1\" > pg_wrapper; chmod +x *; ln -s pg_wrapper pg_dump";
        using var writer = System.Diagnostics.Process.Start("sh", ["-c", write, folder, real.Path]);
        Assert.True(writer.WaitForExit(Support.Eventually.DefaultTimeout));

        Assert.Equal(real, PostgresProgram.Find("pg_dump", real.Major, [folder, Path.GetDirectoryName(real.Path)!]));
    }

    [Fact]
    [SecondTier]
    public async Task A_dump_needs_the_pg_restore_that_it_names_itself()
    {
        using var source = await TestLocation.FilledAsync(1, server);
        var backup = source.BackUp();
        var bytes = File.ReadAllBytes(backup.PathOf(0));
        var version = System.Text.Encoding.ASCII.GetBytes($"\0\0\0{backup.Manifest.Databases[0].PgDump}");
        "99"u8.CopyTo(bytes.AsSpan(bytes.AsSpan(0, 200).LastIndexOf(version) + 3));
        File.WriteAllBytes(backup.PathOf(0), bytes);

        Assert.Contains("Install version 99 or later", Assert.Throws<StoreTaskException>(() => backup.DumpOf(0)).Message);
    }

    [Fact]
    [SecondTier]
    public async Task The_settings_of_TLS_and_the_password_reach_pg_dump_in_its_environment()
    {
        using var link = PostgresLink.Open(await server.CreateDatabaseAsync(TestContext.Current.CancellationToken));
        var address = new NpgsqlConnectionStringBuilder("Host=a,b;Password=secret;SSL Mode=VerifyFull;Channel Binding=Require");

        using var environment = new LibpqEnvironment(address, link.Connection);

        string[] names = ["PGHOST", "PGPASSWORD", "PGSSLMODE", "PGCHANNELBINDING"];
        Assert.Equal(["127.0.0.1", "secret", "verify-full", "require"], names.Select(name => environment.Variables[name]));
    }

    [Fact]
    [SecondTier]
    public async Task A_full_disk_is_named_and_freed_and_the_command_can_be_repeated()
    {
        Requires.Linux("unshare");
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can mount a small disk.");
        using var file = await TestLocation.FilledAsync(0, server);
        using var database = await TestLocation.FilledAsync(1, server);
        file.BackUp();
        using var script = new Script();

        // The disk exists only for this shell, and ends with it.
        var output = await script.RunAsync(new Uri("http://127.0.0.1:1"), $"""
            mkdir disk; unshare --mount bash <<'END'
            mount -t tmpfs -o size=4k tmpfs disk
            actors store backup disk/file --data '{Path.GetDirectoryName(file.Databases[0].SqlitePath)}' 2>&1 | grep -c 'disk is full'
            actors store backup disk/dump --database '{database.Databases[0].Postgres}' 2>&1 | grep -c 'No space left'
            actors store restore '{file.Folder}' --data disk/data 2>&1 | grep -c 'No space left'
            find disk -type f -size +0
            mount -o remount,size=4m disk
            actors store restore '{file.Folder}' --data disk/data >/dev/null 2>&1; echo $?
            END
            """);

        Assert.Equal("1\n1\n1\n0\n", output);
    }

    [Fact]
    [SecondTier]
    public async Task The_command_finds_the_store_as_a_silo_does_and_has_exit_codes()
    {
        using var source = await TestLocation.FilledAsync(0, server);
        using var script = new Script();
        var output = await script.RunAsync(new Uri("http://127.0.0.1:1"), $"""
            dirname '{source.Databases[0].SqlitePath}' > place
            Actors__Data_FILE=place actors store backup b -o json 2>/dev/null | grep records
            stat -c '%a %n' b b/*
            actors store backup c 2>/dev/null; echo $?
            actors store restore b --data "$(cat place)" 2>/dev/null; echo $?
            actors store backup c --server prod 2>/dev/null; echo $?
            ls
            """);

        Assert.Equal(
            "  \"records\": 40,\n700 b\n600 b/database-1.sqlite\n600 b/manifest.json\n3\n4\n2\nactors\nb\nplace\nsettings\n", output);
    }
}
