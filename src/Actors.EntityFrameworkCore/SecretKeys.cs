using System.Text.RegularExpressions;
using Actors.Hosting;
using Actors.Storage;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.EntityFrameworkCore;

/// <summary>The keys with which a process encrypts the secrets in its own database.</summary>
internal sealed partial class SecretKeys(IServiceProvider services)
{
    internal const string Setting = "Actors:Storage:SecretKeys";

    private const int KeyLength = 32;

    private readonly Lazy<TextCipher> _cipher = new(() => new TextCipher(Read(services)));

    /// <exception cref="ActorsSetupException">A key is invalid.</exception>
    internal void RequireValid() => _ = _cipher.Value;

    /// <summary>Whether to call <see cref="Encrypt"/> for a value. A text in it that only quotes the mark needs no key.</summary>
    internal bool Covers(string json)
        => json.Contains(TextCipher.Mark, StringComparison.Ordinal) && (_cipher.Value.HasKeys || MarkAsMember().IsMatch(json));

    /// <summary>Returns null if this process has no key, and needs none.</summary>
    /// <param name="name">The text can be read only under this name.</param>
    /// <param name="text">A text with a secret.</param>
    /// <param name="subject">Names the text in an error.</param>
    /// <exception cref="ActorsSetupException">This is a deployment without a key.</exception>
    internal string? Encrypt(byte[] name, string text, string subject)
    {
        if (_cipher.Value.HasKeys) return _cipher.Value.Encrypt(name, text);
        if (HostKinds.Of(services) != HostKind.Production) return null;
        throw new ActorsSetupException(
            $"{subject} has a [Secret], but this process has no key, so it was not stored. Create a key with 'actors init', and set "
            + $"{Setting}:0 to it in each instance. If the silos have a key, use theirs.");
    }

    /// <inheritdoc cref="TextCipher.Decrypt"/>
    internal string? Decrypt(byte[] name, string encrypted) => _cipher.Value.Decrypt(name, encrypted);

    /// <summary>An application that is no silo takes the same setting.</summary>
    private static IReadOnlyList<string> Read(IServiceProvider services)
    {
        if (services.GetService<SiloSecretKeys>() is { } silo) return silo.Keys;

        var section = services.GetService<IConfiguration>()?.GetSection(Setting);
        List<string> keys = [.. section?.GetChildren().Select(key => key.Value ?? "") ?? []];
        if (string.IsNullOrEmpty(section?.Value) && keys.TrueForAll(IsKey)) return keys;

        throw new ActorsSetupException(
            $"{Setting} is invalid. Give each key a setting of its own, such as {Setting}:0, with 32 bytes in base64. "
            + "Use the keys of the silos.");
    }

    [GeneratedRegex(@"(?<!\\)""\$actors-secret""\s*:")]
    private static partial Regex MarkAsMember();

    private static bool IsKey(string text) => Convert.TryFromBase64String(text, new byte[KeyLength], out var length) && length == KeyLength;
}
