using Actors.Storage;
using Actors.Tests.Support;

namespace Actors.Tests.Storage;

/// <summary>Slot 512, with too many rows to compare in a pause. It is the first that a second database gets.</summary>
internal static class LargeSlot
{
    internal const int Rows = 10_100;

    /// <summary>The number of the objects that a plan makes for itself.</summary>
    internal const string Leftovers =
        """
        select (select count(*) from pg_class where relnamespace = 'actors'::regnamespace and relname like '%move%')
            + (select count(*) from pg_proc where pronamespace = 'actors'::regnamespace and proname like '%move%')
            + (select count(*) from pg_trigger where tgname like '%move%')
        """;

    /// <summary>A digest of its records and live receipts.</summary>
    internal const string Digest =
        """
        select concat((select md5(string_agg(r::text, ',' order by kind, key)) from actors.record r where slot = 512),
            (select md5(string_agg(r::text, ',' order by id)) from actors.receipt r where unit = 512 and expires_at > now()))
        """;

    private static readonly string Braces = Enumerable.Range(0, int.MaxValue).Select(n => $"{{t{n}}}").First(key => Slots.Of(key) == 512);

    internal static string Key(int number) => $"{Braces}{number}";

    /// <summary>Starts a plan, and returns when the copy of the slot is its next step.</summary>
    internal static async Task PrepareAsync(GrowingStore store, int records = 20, int receipts = Rows)
    {
        await store.PlanAsync(PlanAction.Add, 1);
        await store.StepUntilAsync((_, step) => step is MoveStep.Begin);
        await store.SqlAsync(
            0,
            $"""
            insert into actors.record (kind, key, slot, version, state, status, tags, updated_at)
            select 'entity/thing', '{Braces}' || n, 512, 1, '1', '', array[]::text[], now() from generate_series(1, {records}) n;
            {AddReceipts(receipts)}
            """);
        await store.StepUntilAsync((_, step) => step is MoveStep.Copy);
    }

    internal static string AddReceipts(int count, string lifetime = "1 hour") =>
        $"""
        insert into actors.receipt
        select gen_random_uuid(), gen_random_uuid(), '[]', now() + interval '{lifetime}', 512 from generate_series(1, {count})
        """;

    /// <summary>One pass of a mover without rests, which leaves the layouts as they are.</summary>
    internal static async Task CopyAsync(GrowingStore store, OpenStore? mover = null)
    {
        var (view, views) = (await store.ViewAsync(), (mover ?? store.Silo).Store.Growth.Views);
        var job = new CopyJob(views.HostOf(store.Ids[0]), view[store.Ids[0]], view[store.Ids[1]], new Pace(yields: false));
        await views.HostOf(store.Ids[1]).CopyAsync(job, job.Source.Layout.Move!.Units, Cancel);
    }

    /// <summary>Writes a record and a receipt.</summary>
    internal static async Task<WriteResult> WriteAsync(OpenStore silo, int key, bool deletes = false)
    {
        var write = await silo.DecideAsync(Key(key));
        return await silo.Store.CommitAsync(write with
        {
            Action = deletes ? WriteAction.Delete : write.Action,
            Receipts = [new NewReceipt($"{Guid.NewGuid()}", Guid.NewGuid(), "[]", TimeSpan.FromHours(1))],
        });
    }

    /// <summary>Steps until the target has the slot, and checks that it has the rows that the source has now.</summary>
    internal static async Task AssertArrivesAsync(GrowingStore store)
    {
        var expected = await store.SqlAsync(0, Digest);
        await store.StepUntilAsync((view, _) => view[store.Ids[1]].Layout.Held.Contains(512));
        Assert.Equal(expected, await store.SqlAsync(1, Digest));
    }

    /// <summary>Counts the records and receipts that were read so far. A session reports them when it ends, so no silo may run.</summary>
    internal static async Task<long> CountReadRowsAsync(string[] addresses)
    {
        const string others = "select count(*) from pg_stat_activity where datname = current_database() and pid <> pg_backend_pid()";
        const string read =
            """
            select (select sum(seq_tup_read) from pg_stat_user_tables where relname in ('record', 'receipt'))
                + (select sum(idx_tup_read) from pg_stat_user_indexes where relname in ('record', 'receipt'))
            """;
        long rows = 0;
        foreach (var address in addresses)
        {
            await Eventually.HoldsAsync(async () => await OpenStore.SqlAsync(address, others) == "0");
            rows += long.Parse(await OpenStore.SqlAsync(address, read), System.Globalization.CultureInfo.InvariantCulture);
        }

        return rows;
    }
}
