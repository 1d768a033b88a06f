namespace Actors.Testing.Crashes;

/// <summary>
/// The membership table as one silo sees it. It drops votes against silos that run. The writes of a crashed silo seem to succeed, because
/// Orleans would repeat them for minutes.
/// </summary>
internal sealed class GatedMembershipTable(IMembershipTable table, SiloGate gate, SiloAddress own, ClusterFaults faults) : IMembershipTable
{
    public async Task InitializeMembershipTableAsync(bool tryInitTableVersion, CancellationToken cancellationToken)
    {
        await table.InitializeMembershipTableAsync(tryInitTableVersion, cancellationToken).ConfigureAwait(false);
        await faults.BuryIfNoneRunsAsync(table, own, cancellationToken).ConfigureAwait(false);
    }

    public async Task<MembershipTableData> ReadAllAsync(CancellationToken cancellationToken)
    {
        await gate.TryPassAsync().ConfigureAwait(false);
        return await table.ReadAllAsync(cancellationToken).ConfigureAwait(false);
    }

    public async Task<MembershipTableData> ReadRowAsync(SiloAddress key, CancellationToken cancellationToken)
    {
        await gate.TryPassAsync().ConfigureAwait(false);
        return await table.ReadRowAsync(key, cancellationToken).ConfigureAwait(false);
    }

    public async Task<bool> InsertRowAsync(MembershipEntry entry, TableVersion tableVersion, CancellationToken cancellationToken)
        => !await gate.TryPassAsync().ConfigureAwait(false)
            || await table.InsertRowAsync(entry, tableVersion, cancellationToken).ConfigureAwait(false);

    public async Task<bool> UpdateRowAsync(
        MembershipEntry entry, string etag, TableVersion tableVersion, CancellationToken cancellationToken)
    {
        if (!await gate.TryPassAsync().ConfigureAwait(false)) return true;
        if (entry.SiloAddress.Equals(own)) return await UpdateAsync().ConfigureAwait(false);
        return await faults.VoteAsync(entry.SiloAddress, UpdateAsync).ConfigureAwait(false);

        Task<bool> UpdateAsync() => table.UpdateRowAsync(entry, etag, tableVersion, cancellationToken);
    }

    public async Task UpdateIAmAliveAsync(MembershipEntry entry, CancellationToken cancellationToken)
    {
        if (!await gate.TryPassAsync().ConfigureAwait(false)) return;
        await table.UpdateIAmAliveAsync(entry, cancellationToken).ConfigureAwait(false);
    }

    public async Task DeleteMembershipTableEntriesAsync(string clusterId, CancellationToken cancellationToken)
    {
        if (!await gate.TryPassAsync().ConfigureAwait(false)) return;
        await table.DeleteMembershipTableEntriesAsync(clusterId, cancellationToken).ConfigureAwait(false);
    }

    public async Task CleanupDefunctSiloEntriesAsync(DateTimeOffset beforeDate, CancellationToken cancellationToken)
    {
        if (!await gate.TryPassAsync().ConfigureAwait(false)) return;
        await table.CleanupDefunctSiloEntriesAsync(beforeDate, cancellationToken).ConfigureAwait(false);
    }

    // Obsolete members of the interface.
    Task<MembershipTableData> IMembershipTable.ReadAll() => ReadAllAsync(CancellationToken.None);

    Task<MembershipTableData> IMembershipTable.ReadRow(SiloAddress key) => ReadRowAsync(key, CancellationToken.None);

    Task IMembershipTable.InitializeMembershipTable(bool tryInitTableVersion)
        => InitializeMembershipTableAsync(tryInitTableVersion, CancellationToken.None);

    Task IMembershipTable.DeleteMembershipTableEntries(string clusterId)
        => DeleteMembershipTableEntriesAsync(clusterId, CancellationToken.None);

    Task IMembershipTable.CleanupDefunctSiloEntries(DateTimeOffset beforeDate)
        => CleanupDefunctSiloEntriesAsync(beforeDate, CancellationToken.None);

    Task<bool> IMembershipTable.InsertRow(MembershipEntry entry, TableVersion tableVersion)
        => InsertRowAsync(entry, tableVersion, CancellationToken.None);

    Task<bool> IMembershipTable.UpdateRow(MembershipEntry entry, string etag, TableVersion tableVersion)
        => UpdateRowAsync(entry, etag, tableVersion, CancellationToken.None);

    Task IMembershipTable.UpdateIAmAlive(MembershipEntry entry) => UpdateIAmAliveAsync(entry, CancellationToken.None);
}
