using Microsoft.Extensions.DependencyInjection;

namespace Actors.Clustering;

/// <summary>
/// The membership table as Orleans' membership sees it. Exceptions of the database driver become <see cref="OrleansException"/>. The grain
/// directory may read the table during a call to a grain, and the call then fails with the exception of that read. Orleans cannot send
/// driver exceptions between silos: callers would get a missing codec error, which explains nothing and is not retried.
/// It also drops the votes that <see cref="SlowSiloGrace"/> holds back.
/// </summary>
internal sealed class CallersMembershipTable(IMembershipTable table, SlowSiloGrace? grace) : IMembershipTable
{
    private const string Manager = "Orleans.Runtime.MembershipService.MembershipTableManager";

    /// <summary>
    /// Wraps the table for the class of Orleans that votes, because the application may choose its provider later. Returns false if the
    /// silo has no such class.
    /// </summary>
    internal static bool TryAdd(IServiceCollection services)
    {
        var manager = services.LastOrDefault(service => !service.IsKeyedService && service.ImplementationType?.FullName == Manager);
        if (manager is null) return false;
        services[services.IndexOf(manager)] = ServiceDescriptor.Singleton(manager.ServiceType, Create);
        return true;

        object Create(IServiceProvider provider)
        {
            // Orleans explains a missing table itself, and treats that of localhost by its type.
            var table = FailoverExtensions.IsLocalhost(provider) ? null : provider.GetService<IMembershipTable>();
            object[] wrapped = table is null ? [] : [new CallersMembershipTable(table, provider.GetRequiredService<SlowSiloGrace>())];
            return ActivatorUtilities.CreateInstance(provider, manager.ImplementationType!, wrapped);
        }
    }

    public Task<MembershipTableData> ReadAllAsync(CancellationToken cancellationToken) => ReadAsync(() => table.ReadAllAsync(cancellationToken));

    public Task<MembershipTableData> ReadRowAsync(SiloAddress key, CancellationToken cancellationToken)
        => ReadAsync(() => table.ReadRowAsync(key, cancellationToken));

    public Task InitializeMembershipTableAsync(bool tryInitTableVersion, CancellationToken cancellationToken)
        => table.InitializeMembershipTableAsync(tryInitTableVersion, cancellationToken);

    public Task DeleteMembershipTableEntriesAsync(string clusterId, CancellationToken cancellationToken)
        => table.DeleteMembershipTableEntriesAsync(clusterId, cancellationToken);

    public Task CleanupDefunctSiloEntriesAsync(DateTimeOffset beforeDate, CancellationToken cancellationToken)
        => table.CleanupDefunctSiloEntriesAsync(beforeDate, cancellationToken);

    public Task<bool> InsertRowAsync(MembershipEntry entry, TableVersion tableVersion, CancellationToken cancellationToken)
        => table.InsertRowAsync(entry, tableVersion, cancellationToken);

    public async Task<bool> UpdateRowAsync(
        MembershipEntry entry, string etag, TableVersion tableVersion, CancellationToken cancellationToken)
    {
        // Orleans would retry a failed vote, also after the silo has recovered. After a success it reads the table, and learns nothing new.
        if (grace is not null && await grace.SparesAsync(entry).ConfigureAwait(false)) return true;
        return await table.UpdateRowAsync(entry, etag, tableVersion, cancellationToken).ConfigureAwait(false);
    }

    public Task UpdateIAmAliveAsync(MembershipEntry entry, CancellationToken cancellationToken) => table.UpdateIAmAliveAsync(entry, cancellationToken);

    // Obsolete members of the interface.
    Task<MembershipTableData> IMembershipTable.ReadAll() => ReadAllAsync(CancellationToken.None);

    Task<MembershipTableData> IMembershipTable.ReadRow(SiloAddress key) => ReadRowAsync(key, CancellationToken.None);

    Task IMembershipTable.InitializeMembershipTable(bool tryInitTableVersion) => InitializeMembershipTableAsync(tryInitTableVersion, CancellationToken.None);

    Task IMembershipTable.DeleteMembershipTableEntries(string clusterId) => DeleteMembershipTableEntriesAsync(clusterId, CancellationToken.None);

    Task IMembershipTable.CleanupDefunctSiloEntries(DateTimeOffset beforeDate) => CleanupDefunctSiloEntriesAsync(beforeDate, CancellationToken.None);

    Task<bool> IMembershipTable.InsertRow(MembershipEntry entry, TableVersion tableVersion) => InsertRowAsync(entry, tableVersion, CancellationToken.None);

    Task<bool> IMembershipTable.UpdateRow(MembershipEntry entry, string etag, TableVersion tableVersion)
        => UpdateRowAsync(entry, etag, tableVersion, CancellationToken.None);

    Task IMembershipTable.UpdateIAmAlive(MembershipEntry entry) => UpdateIAmAliveAsync(entry, CancellationToken.None);

    private static async Task<MembershipTableData> ReadAsync(Func<Task<MembershipTableData>> read)
    {
        try
        {
            return await read().ConfigureAwait(false);
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            // The driver's exception cannot be an inner exception either, because Orleans could not send it.
            throw new OrleansException($"The membership table cannot be read: {exception.GetType().Name}: {exception.Message}");
        }
    }
}
