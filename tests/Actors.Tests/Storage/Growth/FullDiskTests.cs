using System.Diagnostics;
using Actors.Storage;
using Actors.Tests.Support;
using Npgsql;

namespace Actors.Tests.Storage;

/// <summary>A database, with its catalogs, is on a small disk that has no room for one more page.</summary>
[SecondTier]
[Collection(LongestFirst.AlsoBesideLast)]
public sealed class FullDiskTests
{
    private const string Count = "select count(*) from actors.record";

    // As earlier layouts do, until a vacuum comes.
    private const string UseUpMeta =
        """
        do $$ begin
            insert into actors.meta select 'long', string_agg(md5(n::text), '') from generate_series(1, 20000) n;
        exception when disk_full then
        end $$;
        do $$ begin
            insert into actors.meta select n::text, repeat('.', 100) from generate_series(1, 100000) n;
        exception when disk_full then
        end $$
        """;

    // The transaction stays open, so the room of its rows cannot be reclaimed.
    private const string UseUpCatalog =
        """
        begin;
        do $$
        declare
            statement text;
        begin
            foreach statement in array array[
                'update pg_index set indnatts = indnatts where indexrelid = ''pg_am_oid_index''::regclass',
                'update pg_statistic set stawidth = stawidth where starelid = ''pg_am''::regclass and staattnum = 1']
            loop
                for n in 1..10000 loop
                    begin
                        execute statement;
                    exception when disk_full then
                        exit;
                    end;
                end loop;
            end loop;
        end $$
        """;

    [Fact]
    public async Task A_plan_is_cancelled_at_any_step_while_the_target_is_full_and_a_full_source_is_drained()
    {
        Requires.Linux("mount", "umount");
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "Only root can mount a small disk.");

        // A server writes the pages of all its databases, so the full disk would fail the checkpoints of other tests.
        await using var postgres = new SharedPostgres();
        var source = await postgres.CreateDatabaseAsync(Cancel);
        await (await OpenStore.OnPostgresAsync(source)).DisposeAsync();
        var disk = Directory.CreateTempSubdirectory("actors-disk-").FullName;
        await RunAsync("mount", "-t", "tmpfs", "-o", "size=28m", "tmpfs", disk);
        try
        {
            await RunAsync("chown", "--reference", await OpenStore.SqlAsync(source, "show data_directory"), disk);
            await OpenStore.SqlAsync(source, $"create tablespace small location '{disk}'");
            await OpenStore.SqlAsync(source, "create database small tablespace small");
            var target = new NpgsqlConnectionStringBuilder(source) { Database = "small" }.ToString();
            await using var store = await GrowingStore.OpenAsync(source, target);
            await CancelAtEachStepAsync(store, Path.Combine(disk, "ballast"));

            await OpenStore.SqlAsync(source, "drop database small (force)");
            await OpenStore.SqlAsync(source, "create database small tablespace small");
            await DrainAsync(target, await postgres.CreateDatabaseAsync(Cancel), disk);
        }
        finally
        {
            await OpenStore.SqlAsync(source, "drop database if exists small (force)");
            await OpenStore.SqlAsync(source, "drop tablespace if exists small");
            await RunAsync("umount", "--lazy", disk);
            Directory.Delete(disk);
        }
    }

    private static async Task DrainAsync(string full, string spare, string disk)
    {
        const int records = 16_000;
        var ballast = Path.Combine(disk, "ballast");
        await (await OpenStore.OnPostgresAsync(full)).DisposeAsync();
        await using var store = await GrowingStore.OpenAsync(full, spare);
        await store.SqlAsync(
            0,
            $"""
            insert into actors.record (kind, key, slot, version, state, status, tags, updated_at)
            select 'entity/thing', repeat(md5(n::text), 4), 512 + n % 2, 1, '1', '', array[]::text[], now()
            from generate_series(1, {records}) n
            """);
        await store.Silo.Store.PurgeAsync(TimeSpan.FromDays(1), Cancel);

        // Autovacuum removes this cache of the catalogs now and then. A new connection that cannot write it fails.
        foreach (var cache in Directory.GetFiles(disk, "pg_internal.init", SearchOption.AllDirectories)) File.Delete(cache);
        Fill(ballast);

        await store.PlanAsync(PlanAction.Add, 1);
        await store.StepUntilAsync((_, step) => step is MoveStep.Begin);

        // Other writers take what a step has freed. The other slots are empty, so the rest of the plan is cancelled.
        while (await store.SqlAsync(0, Count) != "0")
        {
            Fill(ballast);
            Assert.True(await store.StepAsync());
        }

        await store.Growth.CancelAsync(Cancel);
        while (await store.StepAsync()) Fill(ballast);
        Assert.Equal($"{records}", await store.SqlAsync(1, Count));

        Assert.True((await store.ViewAsync()).IsAtRest);

        await RenewReserveAsync(store, disk, ballast);
    }

    private static async Task RenewReserveAsync(GrowingStore store, string disk, string ballast)
    {
        // The reserve would fit, but leave nothing.
        const int left = 3_000_000;
        const string hasReserve = "select pg_total_relation_size('actors.meta') > 2000000";
        Fill(ballast);
        using (var file = File.OpenWrite(ballast)) file.SetLength(file.Length - left);
        await (await store.StartSiloAsync()).Store.PurgeAsync(TimeSpan.FromDays(1), Cancel);
        Assert.Equal("False", await store.SqlAsync(0, hasReserve));
        Assert.InRange(new DriveInfo(disk).AvailableFreeSpace, left * 0.9, left * 1.1);

        File.Delete(ballast);
        await (await store.StartSiloAsync()).Store.PurgeAsync(TimeSpan.FromDays(1), Cancel);
        Assert.Equal("True", await store.SqlAsync(0, hasReserve));
    }

    private static async Task CancelAtEachStepAsync(GrowingStore store, string ballast)
    {
        await LargeSlot.PrepareAsync(store);
        await LargeSlot.CopyAsync(store);
        await CancelAsync(store, ballast);
        await store.SqlAsync(0, "delete from actors.receipt");

        // A long layout, as many moves leave it, is stored in pages of its own.
        var view = await store.ViewAsync();
        var target = view[store.Ids[1]];
        var taken = target.Layout.Taken.AddRange(Enumerable.Range(0, 200).Select(_ => KeyValuePair.Create($"{Guid.NewGuid()}", 1L)));
        await store.Growth.Mover.ChangeAsync(view, new MoveStep.Change(target, target.Layout with { Taken = taken }));

        // From before the indexes until the target has slots.
        for (var steps = 1; (await store.ViewAsync())[store.Ids[1]].Layout.Held.IsEmpty; steps++)
        {
            await store.PlanAsync(PlanAction.Add, 1);
            for (var step = 0; step < steps; step++) await store.StepAsync();
            await CancelAsync(store, ballast);
        }

        Assert.Equal(20, await store.Silo.Store.CountAsync(new RecordQuery { Kind = "entity/thing" }, Cancel));
    }

    private static async Task CancelAsync(GrowingStore store, string ballast)
    {
        Fill(ballast);
        await store.SqlAsync(1, UseUpMeta);
        await using var other = new NpgsqlConnection(store.Addresses[1] + PostgresServer.Patient);
        await other.OpenAsync(Cancel);
        await using var usingUp = new NpgsqlCommand(UseUpCatalog, other);
        await usingUp.ExecuteNonQueryAsync(Cancel);

        await store.Growth.CancelAsync(Cancel);

        // Other writers take what a step has freed.
        while (await store.StepAsync()) Fill(ballast);
        Assert.True((await store.ViewAsync()).IsAtRest);
        Assert.Equal("0", await store.SqlAsync(1, LargeSlot.Leftovers));
        File.Delete(ballast);
    }

    private static void Fill(string ballast)
    {
        using var file = new FileStream(ballast, FileMode.Append, FileAccess.Write, FileShare.None, bufferSize: 0);
        var zeros = new byte[1024 * 1024];
        try
        {
            while (true) file.Write(zeros);
        }
        catch (IOException)
        {
            // The last write has taken all that was left.
        }
    }

    private static async Task RunAsync(string program, params string[] arguments)
    {
        using var process = Process.Start(program, arguments);
        await process.WaitForExitAsync(Cancel).WaitAsync(Eventually.DefaultTimeout, Cancel);
        Assert.Equal(0, process.ExitCode);
    }
}
