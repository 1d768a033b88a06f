using Actors.Storage.Sqlite;
using Actors.Tests.Support;

namespace Actors.Tests.Storage;

public sealed class SqliteSessionTests : IDisposable
{
    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("fullfsync")]
    [InlineData("checkpoint_fullfsync")]
    public void On_macOS_a_flush_empties_the_cache_of_the_disk(string pragma)
    {
        using var session = new SqliteSession(_folder.Combine("actors.db"));

        Assert.Equal(1L, session.Scalar($"pragma {pragma}"));
    }
}
