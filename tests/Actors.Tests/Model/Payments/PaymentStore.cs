using Actors.Storage;
using Actors.Tests.Support;
using Microsoft.Data.Sqlite;

namespace Actors.Tests.Model.Payments;

/// <summary>The SQLite files of one history.</summary>
internal sealed class PaymentStore : IDisposable
{
    private readonly TempFolder _folder = new();
    private int _backups;
    private int _restores;

    /// <summary>The file that the next node opens.</summary>
    internal string Live => _folder.Combine($"live-{_restores}", "actors.db");

    /// <summary>Returns the file of a new backup.</summary>
    internal string BackUp()
    {
        var backup = _folder.Combine($"backup-{++_backups}.db");
        Execute($"vacuum into '{backup}'");
        return backup;
    }

    /// <summary>The mark makes the next node recover the store, by the test's clock. The command would use the machine's.</summary>
    internal void Restore(string backup)
    {
        _restores++;
        Directory.CreateDirectory(Path.GetDirectoryName(Live)!);
        File.Copy(backup, Live);
        Execute($"insert into meta values ('{MetaKeys.Restored}', 'yes')");
    }

    public void Dispose() => _folder.Dispose();

    private void Execute(string sql)
    {
        using var connection = new SqliteConnection($"Data Source={Live};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        command.ExecuteNonQuery();
    }
}
