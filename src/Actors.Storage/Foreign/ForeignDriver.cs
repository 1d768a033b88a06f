using Actors.Storage.Queries;

namespace Actors.Storage;

/// <summary>
/// A user's database as a driver. If it wraps one of ours, it has that one's epoch and layout. Indexes and erasure would read rows past
/// the wrapper, which may have encoded them, so it has neither.
/// </summary>
internal sealed class ForeignDriver(IRecordDatabase database) : IStoreDriver
{
    private const string Remedy = "Let it wrap one database of Actors from its constructor on, and return its Id on each call.";

    private readonly IStoreDriver? _wrapped = WrapperProbe.FindBehind(database);

    public string Limits { get; private set; } = $"{database.GetType()} is not open.";

    public IStoreMember Member => field ??= _wrapped?.Member ?? new PlainMember();

    public IStartIndex? Starts => null;

    public IEntryIndex Entries => throw new NotSupportedException(Limits);

    public IDatabaseEraser Eraser => throw new NotSupportedException(Limits);

    // The wrapper may have kept the empty id that it read for the probe.
    public string Id => database.Id is "" && _wrapped is not null ? _wrapped.Id : database.Id;

    internal static IStoreDriver Of(IRecordDatabase database) => database as IStoreDriver ?? new ForeignDriver(database);

    public Task<IReadOnlyList<DueRecord>> ScanAheadAsync(SlotRange slots, TimeSpan ahead, int limit, CancellationToken cancellationToken)
        => database.ScanDueAsync(slots, limit, cancellationToken);

    public async Task MigrateAsync(SlotRange slots, CancellationToken cancellationToken)
    {
        var probe = WrapperProbe.Begin();
        await database.MigrateAsync(slots, cancellationToken).ConfigureAwait(false);
        Limits = await probe.CheckAsync(database.GetType(), Member, write => database.CommitAsync([write]), Remedy).ConfigureAwait(false);
    }
}
