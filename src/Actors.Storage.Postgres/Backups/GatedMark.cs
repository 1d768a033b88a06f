namespace Actors.Storage.Postgres.Backups;

/// <summary>Tells connections whose commits pass the gate from those of earlier releases: a shared lock that nobody waits for.</summary>
internal static class GatedMark
{
    private const int High = 0x41637472; // "Actr"
    private const int Low = 0x47617465; // "Gate"

    /// <summary>Marks a session until it ends.</summary>
    internal static string Take { get; } = $"select pg_advisory_lock_shared({High}, {Low})";

    /// <summary>Returns the condition for a row of <c>pg_locks</c>.</summary>
    internal static string IsLock(string row)
        => $"{row}.locktype = 'advisory' and {row}.classid = {High} and {row}.objid = {Low} and {row}.objsubid = 2";
}
