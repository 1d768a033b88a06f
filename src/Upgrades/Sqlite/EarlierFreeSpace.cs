using Actors.Hosting;
using Actors.Storage.Sqlite;
using Microsoft.Data.Sqlite;

namespace Actors.Upgrades;

/// <summary>Up to 0.8.0, replaced texts stayed in the free space of a file, where a purge does not look for them.</summary>
internal static class EarlierFreeSpace
{
    private const int FirstSchemaWithSecureDelete = 5;

    /// <summary>Call it before the schema's steps. After a failure, it is then repeated, and the earlier release still runs.</summary>
    internal static void Clear(SqliteSession session, string path)
    {
        if (SqliteSchema.ReadVersion(session, path) is 0 or >= FirstSchemaWithSecureDelete) return;
        try
        {
            session.Vacuum();
        }
        catch (SqliteException exception) when (exception.SqliteErrorCode == SQLitePCL.raw.SQLITE_FULL)
        {
            throw new ActorsSetupException(
                $"The upgrade must rewrite the file '{path}' once, but a disk is full. Nothing was changed. It needs the file's size "
                + "beside the file, and again in the folder for temporary files, which SQLITE_TMPDIR can name.",
                exception);
        }
    }
}
