using System.Security.Cryptography;
using System.Text.Json;
using Actors.Hosting;
using Actors.Storage;

namespace Actors.EntityFrameworkCore;

/// <summary>Encrypts a message with a secret before a context tracks it, and decrypts it for its delivery.</summary>
internal sealed class MessageCipher(SecretKeys keys)
{
    /// <exception cref="ActorsSetupException">A key is invalid.</exception>
    internal void RequireValidKeys() => keys.RequireValid();

    /// <summary>Call it when the message has its final id. A message without a secret stays as it is.</summary>
    /// <exception cref="ActorsSetupException">The message has a secret, and this is a deployment without a key.</exception>
    internal void Encrypt(OutboxMessage message)
    {
        if (!keys.Covers(message.JobInput ?? message.Body)) return;

        if (EncryptFor(message, message.Id) is { } encrypted) message.StoreEncrypted(encrypted);
    }

    /// <summary>Returns the body to store if a message that this process has read gets another id.</summary>
    internal string BodyFor(OutboxMessage message, Guid id)
    {
        if (message.Decrypted is null) return message.Body;
        return EncryptFor(message, id) ?? throw new InvalidOperationException("The key that has decrypted an outbox message is gone.");
    }

    /// <summary>Gives a stored message its <see cref="OutboxMessage.Content"/>. Returns false if this process cannot read it.</summary>
    internal bool TryDecrypt(OutboxMessage message)
    {
        if (message.Type is not (MessageType.Encrypted or MessageType.EncryptedSagaStart)) return true;
        if (!TextCipher.IsEncrypted(message.Body)) return false;
        try
        {
            if (keys.Decrypt(message.Id.ToByteArray(), message.Body) is not { } json) return false;
            message.Decrypted = JsonSerializer.Deserialize<MessageContent>(json, JsonSerializerOptions.Web);
            return true;
        }
        catch (Exception exception) when (exception is CryptographicException or FormatException or OverflowException)
        {
            // The row is damaged. The message is shown as failed.
            return false;
        }
    }

    private string? EncryptFor(OutboxMessage message, Guid id)
    {
        var content = JsonSerializer.Serialize(message.Content, JsonSerializerOptions.Web);
        return keys.Encrypt(id.ToByteArray(), content, $"The outbox message for {message.Title}");
    }
}
