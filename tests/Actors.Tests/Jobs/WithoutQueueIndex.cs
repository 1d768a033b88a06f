using Actors.Storage;
using Actors.Storage.Queries;
using Actors.Testing.Storage;

namespace Actors.Tests.Jobs;

/// <summary>A database that cannot scan the queue of jobs, like PostgreSQL until it has built its table of tags.</summary>
internal sealed class WithoutQueueIndex(IRecordDatabase inner) : DatabaseDecorator(inner), IStoreDriver, IEntryIndex
{
    public IEntryScanner? Scanner => null;

    IEntryIndex IStoreDriver.Entries => this;

    private IEntryIndex Index => IStoreDriver.Of(Inner).Entries;

    public Task<IReadOnlyList<IndexRegistration>> ListRegistrationsAsync(CancellationToken cancellationToken)
        => Index.ListRegistrationsAsync(cancellationToken);

    public Task<bool> TryRegisterAsync(IndexRegistration registration, CancellationToken cancellationToken)
        => Index.TryRegisterAsync(registration, cancellationToken);

    public Task<bool> TryReplaceAsync(IndexRegistration read, IndexRegistration? next, CancellationToken cancellationToken)
        => Index.TryReplaceAsync(read, next, cancellationToken);

    public Task MarkAsync(IndexRegistration registration, RecordKey key, CancellationToken cancellationToken)
        => Index.MarkAsync(registration, key, cancellationToken);

    public Task<bool> DeleteMarksAsync(IndexRegistration registration, CancellationToken cancellationToken)
        => Index.DeleteMarksAsync(registration, cancellationToken);

    public Task<EntrySnapshot> ReadAsync(EntryQuery query, CancellationToken cancellationToken)
        => Index.ReadAsync(query, cancellationToken);
}
