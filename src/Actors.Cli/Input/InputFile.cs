namespace Actors.Cli.Input;

/// <summary>Reads files and pipes that the user names. They can be missing, or endless.</summary>
internal static class InputFile
{
    /// <summary>Opens a file that an editor or another writer may have open too.</summary>
    internal static Stream Open(string path) => Directory.Exists(path)
        ? throw new IOException("It is a folder.")
        : new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);

    /// <summary>Reads a stream to its end.</summary>
    /// <param name="what">What it is, as the beginning of a sentence.</param>
    /// <param name="open">Opens the stream.</param>
    /// <param name="bytesMax">The largest size.</param>
    /// <exception cref="UsageException">It cannot be read, or is too large.</exception>
    internal static byte[] Read(string what, Func<Stream> open, int bytesMax)
    {
        try
        {
            using var source = open();
            using var bytes = new MemoryStream();
            Span<byte> chunk = stackalloc byte[4096];
            for (var count = source.Read(chunk); count > 0; count = source.Read(chunk))
            {
                bytes.Write(chunk[..count]);
                if (bytes.Length > bytesMax) throw new UsageException($"{what} is too large. At most {bytesMax} bytes are read.");
            }

            return bytes.ToArray();
        }
        catch (Exception fault) when (fault is FileNotFoundException or DirectoryNotFoundException or ArgumentException)
        {
            throw new UsageException($"{what} does not exist. Check its path.");
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            throw new UsageException($"{what} cannot be read. {fault.Message}");
        }
    }
}
