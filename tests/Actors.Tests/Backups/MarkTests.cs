using Actors.Hosting;
using Actors.Storage.Backups;
using Actors.Tests.Import;
using Actors.Tests.Storage;

namespace Actors.Tests.Backups;

/// <summary>What silos find after an interrupted command. The number of databases is that of PostgreSQL. 0 means SQLite.</summary>
public sealed class MarkTests(SharedPostgres server)
{
    [Theory]
    [InlineData(0, "Verifying")]
    [InlineData(0, "Raising")]
    [SecondTierData(1, "Verifying")]
    [SecondTierData(2, "Restoring database 1")]
    public async Task Silos_refuse_the_target_of_a_restore_until_it_is_finished(int databases, string step)
    {
        using var source = await TestLocation.FilledAsync(databases, server);
        using var target = await TestLocation.EmptyAsync(databases, server);
        source.BackUp();
        Exception? during = null;

        await Assert.ThrowsAsync<OperationCanceledException>(() => target.RestoreAsync(source.Folder, new TestLocation.Steps(begun =>
        {
            if (!begun.StartsWith(step, StringComparison.Ordinal)) return;
            during = Task.Run(() => RefusalAsync(target)).Result;
            throw new OperationCanceledException();
        })));

        Assert.All([during, await RefusalAsync(target)], refusal => Assert.Matches("'actors store restore'.*give it up", refusal?.Message));
        await target.RestoreAsync(source.Folder);
        Assert.Null(await RefusalAsync(target));
        Assert.Equal(await source.RecordsAsync(), await target.RecordsAsync());
    }

    [Theory]
    [InlineData(0)]
    [SecondTierData(2)]
    public async Task A_damaged_backup_leaves_no_mark(int databases)
    {
        using var source = await TestLocation.FilledAsync(databases, server);
        using var target = await TestLocation.EmptyAsync(databases, server);
        File.WriteAllText(source.BackUp().PathOf(0), "damaged");

        await Assert.ThrowsAsync<StoreTaskException>(() => target.RestoreAsync(source.Folder));

        Assert.Null(await RefusalAsync(target));
    }

    [Theory]
    [SecondTier]
    [InlineData("Checking the file")]
    [InlineData("Committing")]
    public async Task Silos_refuse_the_target_of_an_interrupted_import(string step)
    {
        using var source = await TestLocation.FilledAsync(0, server);
        using var target = await TestLocation.EmptyAsync(1, server);

        await InterruptImportAsync(source, target, step);

        Assert.Matches("'actors store import'.*give it up", (await RefusalAsync(target))?.Message);
    }

    [Theory]
    [SecondTier]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_retired_file_whose_target_is_lost_comes_back_through_a_backup(bool wasComplete)
    {
        using var source = await TestLocation.FilledAsync(0, server);
        using var restored = await TestLocation.EmptyAsync(0, server);
        using var lost = await TestLocation.EmptyAsync(1, server);
        using var target = await TestLocation.EmptyAsync(1, server);
        if (wasComplete) await ImportAsync(source, lost);
        else await InterruptImportAsync(source, lost, "Committing");

        Exception?[] refusals = [await Record.ExceptionAsync(() => ImportAsync(source, target)), await RefusalAsync(source)];
        source.BackUp();
        var epoch = await restored.RestoreAsync(source.Folder);
        await ImportAsync(restored, target);

        Assert.All(refusals, refusal => Assert.Contains("If that database is lost", refusal?.Message));
        Assert.Equal(await source.RecordsAsync(), await target.RecordsAsync());
        Assert.Equal([$"{epoch}"], await target.MetaAsync("epoch"));
        Assert.IsType<ActorsSetupException>(await RefusalAsync(source));
    }

    private static Task<Exception?> RefusalAsync(TestLocation place)
        => Record.ExceptionAsync(async () => await (await place.OpenAsync()).DisposeAsync()).AsTask();

    private static async Task ImportAsync(TestLocation source, TestLocation target, Action<StoreProgress>? onProgress = null)
        => await ImportTests.ImportAsync(source.Databases[0].SqlitePath, target.Databases[0].Postgres!, onProgress);

    private static Task<OperationCanceledException> InterruptImportAsync(TestLocation source, TestLocation target, string step)
        => Assert.ThrowsAsync<OperationCanceledException>(() => ImportAsync(source, target, progress =>
        {
            if (progress.Step == step) throw new OperationCanceledException();
        }));
}
