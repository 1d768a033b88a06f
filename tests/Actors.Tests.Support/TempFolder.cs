namespace Actors.Tests.Support;

/// <summary>A new empty folder. Disposing of it deletes all that it holds.</summary>
public sealed class TempFolder : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("actors-test-").FullName;

    /// <summary>The path of something in the folder, which need not exist.</summary>
    public string Combine(params string[] names) => System.IO.Path.Combine([Path, .. names]);

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
