using Actors.Storage;
using Actors.Storage.Memory;
using Actors.Testing.Storage;
using Actors.Tests.Support;
using static Actors.Tests.Storage.OpenStore;

namespace Actors.Tests.Storage;

/// <summary>How the store answers callers that need only a version.</summary>
public sealed class VersionReadTests
{
    [Fact]
    public async Task A_database_that_reads_versions_is_not_asked_for_the_row()
    {
        await using var database = new HeldVersions();
        await using var silo = await OfAsync(TimeProvider.System, database);
        await silo.WriteAsync("a");
        database.Released.SetResult();

        Assert.Equal(HeldVersions.Version, (await silo.Store.ReadVersionAsync(Key("a"), Cancel)).Version);
    }

    [Fact]
    public async Task Versions_that_share_a_read_with_a_row_are_taken_from_their_rows()
    {
        await using var database = new HeldVersions();
        await using var silo = await OfAsync(TimeProvider.System, database);
        await silo.WriteAsync("a");
        _ = silo.Store.ReadVersionAsync(Key("a"), Cancel);
        await database.Asked.Task.WaitAsync(Eventually.DefaultTimeout, Cancel);

        var versions = Task.WhenAll(silo.Store.ReadVersionAsync(Key("a"), Cancel), silo.Store.ReadVersionAsync(Key("missing"), Cancel));
        var row = silo.Store.ReadAsync(Key("a"), Cancel);
        database.Released.SetResult();

        Assert.Equal([1, 0], (await versions.WaitAsync(Eventually.DefaultTimeout, Cancel)).Select(read => read.Version));
        Assert.Equal("{}", (await row).Record?.State);
    }

    private sealed class HeldVersions() : DatabaseDecorator(new MemoryDatabase(TimeProvider.System)), IVersionReader
    {
        internal const long Version = 77;

        internal TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public async Task<IReadOnlyList<VersionSnapshot>> ReadVersionsAsync(
            IReadOnlyList<RecordKey> keys, CancellationToken cancellationToken)
        {
            Asked.TrySetResult();
            await Released.Task.WaitAsync(Eventually.DefaultTimeout, cancellationToken);
            return [.. keys.Select(_ => new VersionSnapshot(Version, default))];
        }
    }
}
