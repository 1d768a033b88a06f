using Microsoft.Extensions.Logging;
using Microsoft.IdentityModel.Tokens;

namespace Actors.Security;

/// <summary>A JSON Web Key Set that is parsed again when it has changed.</summary>
internal sealed partial class KeysFile(string path, ILogger logger) : IIssuerKeys
{
    private Parsed _last = new("", []);
    private bool _isUnreadable;

    public Task<IReadOnlyList<SecurityKey>?> GetAsync(CancellationToken cancellationToken)
        => Task.FromResult<IReadOnlyList<SecurityKey>?>(Read());

    public Task<IReadOnlyList<SecurityKey>> RefreshAsync(CancellationToken cancellationToken) => Task.FromResult(_last.Keys);

    /// <summary>Returns the keys. While the file is being written or cannot be used, these are the last ones.</summary>
    internal IReadOnlyList<SecurityKey> Read()
    {
        try
        {
            // The time of the last write would not do: Kubernetes replaces the target of a link, and the link keeps its time.
            var text = File.ReadAllText(path);
            if (text != _last.Text) _last = new Parsed(text, KeySets.Read(text));
            _isUnreadable = false;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            if (!Interlocked.Exchange(ref _isUnreadable, true)) LogUnreadable(path, exception.GetType().Name);
        }

        return _last.Keys;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The keys file '{File}' cannot be read ({Error}). Its last keys are still accepted. Replace it with a JSON Web Key Set.")]
    private partial void LogUnreadable(string file, string error);

    private sealed record Parsed(string Text, IReadOnlyList<SecurityKey> Keys);
}
