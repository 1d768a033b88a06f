using Actors.Storage.Sqlite;

namespace Actors.Tests.Storage;

public sealed class SqliteSessionTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("actors-session-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("fullfsync")]
    [InlineData("checkpoint_fullfsync")]
    public void On_macOS_a_flush_empties_the_cache_of_the_disk(string pragma)
    {
        using var session = new SqliteSession(Path.Combine(_folder, "actors.db"));

        Assert.Equal(1L, session.Scalar($"pragma {pragma}"));
    }
}
