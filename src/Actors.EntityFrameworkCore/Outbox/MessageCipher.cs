using System.Security.Cryptography;
using System.Text.Json;
using Actors.Hosting;
using Actors.Storage;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Actors.EntityFrameworkCore;

/// <summary>Encrypts a message with a secret before a context tracks it, and decrypts it for its delivery.</summary>
internal sealed partial class MessageCipher(IServiceProvider services, ILogger logger)
{
    private const string Setting = "Actors:Storage:SecretKeys";
    private const int KeyLength = 32;

    private readonly Lazy<TextCipher> _cipher = new(() => new TextCipher(ReadKeys(services)));
    private int _hasWarned;

    /// <exception cref="ActorsSetupException">A key is invalid.</exception>
    internal void RequireValidKeys() => _ = _cipher.Value;

    /// <summary>Call it when the message has its final id. A message without a secret stays as it is.</summary>
    internal void Encrypt(OutboxMessage message)
    {
        if (!message.Body.Contains(TextCipher.Mark, StringComparison.Ordinal)) return;
        if (!_cipher.Value.HasKeys)
        {
            if (Interlocked.Exchange(ref _hasWarned, 1) == 0) LogNoKey(logger, message.Kind);
            return;
        }

        var content = JsonSerializer.Serialize(message.Content, JsonSerializerOptions.Web);
        message.StoreEncrypted(_cipher.Value.Encrypt(NameOf(message), content));
    }

    /// <summary>Gives a stored message its <see cref="OutboxMessage.Content"/>. Returns false if this process cannot read it.</summary>
    internal bool TryDecrypt(OutboxMessage message)
    {
        if (message.Type is not (MessageType.Encrypted or MessageType.EncryptedSagaStart)) return true;
        if (!TextCipher.IsEncrypted(message.Body)) return false;
        try
        {
            if (_cipher.Value.Decrypt(NameOf(message), message.Body) is not { } json) return false;
            message.Decrypted = JsonSerializer.Deserialize<MessageContent>(json, JsonSerializerOptions.Web);
            return true;
        }
        catch (Exception exception) when (exception is CryptographicException or FormatException or OverflowException)
        {
            // The row is damaged. The message is shown as failed.
            return false;
        }
    }

    private static byte[] NameOf(OutboxMessage message) => message.Id.ToByteArray();

    /// <summary>An application that is no silo takes the same setting.</summary>
    private static IReadOnlyList<string> ReadKeys(IServiceProvider services)
    {
        if (services.GetService<SiloSecretKeys>() is { } silo) return silo.Keys;

        var section = services.GetService<IConfiguration>()?.GetSection(Setting);
        List<string> keys = [.. section?.GetChildren().Select(key => key.Value ?? "") ?? []];
        if (string.IsNullOrEmpty(section?.Value) && keys.TrueForAll(IsKey)) return keys;

        throw new ActorsSetupException(
            $"{Setting} is invalid. Give each key a setting of its own, such as {Setting}:0, with 32 bytes in base64. "
            + "Use the keys of the silos.");
    }

    private static bool IsKey(string text) => Convert.TryFromBase64String(text, new byte[KeyLength], out var length) && length == KeyLength;

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "An outbox message to {Kind} has a [Secret], but this process has no key. So your table and your interceptors see it in "
            + $"clear text. Set {Setting}:0 in each instance of the application. This is logged once.")]
    private static partial void LogNoKey(ILogger logger, string kind);
}
