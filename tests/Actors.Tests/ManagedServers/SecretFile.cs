namespace Actors.Tests.ManagedServers;

/// <summary>A temporary file that a test rewrites, as a secret store does.</summary>
internal sealed class SecretFile : IDisposable
{
    internal string Path { get; } = System.IO.Path.GetTempFileName();

    internal void Write(string text) => File.WriteAllText(Path, text);

    public void Dispose() => File.Delete(Path);
}
