using Microsoft.IdentityModel.Tokens;

namespace Actors.Security;

/// <summary>A JSON Web Key Set that is parsed again when it has changed.</summary>
internal sealed class KeysFile(string path)
{
    private Parsed _last = new("", []);

    /// <summary>Returns the keys. While the file is being written or cannot be used, these are the last ones.</summary>
    internal IList<SecurityKey> Read()
    {
        try
        {
            // The time of the last write would not do: Kubernetes replaces the target of a link, and the link keeps its time.
            var text = File.ReadAllText(path);
            if (text != _last.Text) _last = new Parsed(text, new JsonWebKeySet(text).GetSigningKeys());
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // The next token reads it again.
        }

        return _last.Keys;
    }

    private sealed record Parsed(string Text, IList<SecurityKey> Keys);
}
