using System.Collections.Frozen;
using System.IO.Compression;
using System.Security.Cryptography;
using Microsoft.AspNetCore.StaticFiles;

namespace Actors.Hosting;

/// <summary>A file of the console. They are read from the assembly when the console is opened for the first time.</summary>
/// <param name="Content">The file as it is.</param>
/// <param name="Compressed">The file in each encoding that makes it smaller, the smallest first.</param>
/// <param name="ContentType">Its media type.</param>
/// <param name="Tag">Changes with its content.</param>
internal sealed record ConsoleFile(byte[] Content, IReadOnlyList<EncodedFile> Compressed, string ContentType, string Tag)
{
    internal const string Page = "index.html";

    private static readonly FileExtensionContentTypeProvider ContentTypes = new();
    private static readonly Lazy<FrozenDictionary<string, ConsoleFile>> Embedded = new(ReadAll);

    /// <summary>All files by name, such as 'pages/locks.js'.</summary>
    internal static FrozenDictionary<string, ConsoleFile> All => Embedded.Value;

    private static FrozenDictionary<string, ConsoleFile> ReadAll()
    {
        var assembly = typeof(ConsoleFile).Assembly;
        return assembly.GetManifestResourceNames().ToFrozenDictionary(name => name.Replace('\\', '/'), name =>
        {
            using var stream = assembly.GetManifestResourceStream(name)!;
            var content = new byte[stream.Length];
            stream.ReadExactly(content);
            var type = ContentTypes.TryGetContentType(name, out var known) ? known : "application/octet-stream";
            return new ConsoleFile(content, CompressAll(content), type, Convert.ToHexStringLower(SHA256.HashData(content))[..16]);
        });
    }

    private static List<EncodedFile> CompressAll(byte[] content)
    {
        EncodedFile[] forms =
        [
            new("br", Compress(content, into => new BrotliStream(into, CompressionLevel.SmallestSize))),
            new("gzip", Compress(content, into => new GZipStream(into, CompressionLevel.SmallestSize))),
        ];
        return [.. forms.Where(form => form.Content.Length < content.Length).OrderBy(form => form.Content.Length)];
    }

    private static byte[] Compress(byte[] content, Func<Stream, Stream> open)
    {
        using var compressed = new MemoryStream();
        using (var encoder = open(compressed)) encoder.Write(content);
        return compressed.ToArray();
    }
}

/// <summary>A file in one content encoding.</summary>
internal sealed record EncodedFile(string Encoding, byte[] Content);
