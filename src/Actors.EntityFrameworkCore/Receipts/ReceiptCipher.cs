using System.Text;
using Actors.Hosting;
using Actors.Storage;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;

namespace Actors.EntityFrameworkCore;

/// <summary>Encrypts a result with a secret under the id of its receipt. Any other result stays as it is.</summary>
internal static class ReceiptCipher
{
    /// <exception cref="ActorsSetupException">The result has a secret, and this is a deployment without a key.</exception>
    internal static string Encrypt(DbContext context, string id, string json)
    {
        if (FindKeys(context) is not { } keys || !keys.Covers(json)) return json;
        return keys.Encrypt(Encoding.UTF8.GetBytes(id), json, "The result of ExecuteOnceAsync") ?? json;
    }

    /// <exception cref="ActorsSetupException">This process lacks the key.</exception>
    internal static string Decrypt(DbContext context, string id, string text)
    {
        if (!TextCipher.IsEncrypted(text)) return text;
        return FindKeys(context)?.Decrypt(Encoding.UTF8.GetBytes(id), text) ?? throw new ActorsSetupException(
            $"The work of ExecuteOnceAsync is done, but its result is encrypted with a key that is not in {SecretKeys.Setting}. "
            + "Give all instances the same keys.");
    }

    /// <summary>Returns null in a unit test. Options that were built by hand lead to no application, but the running step does.</summary>
    private static SecretKeys? FindKeys(DbContext context)
    {
        var options = context.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>();
        var services = FilteredCalls.CurrentServices ?? options?.ApplicationServiceProvider;
        return services is null ? null : new SecretKeys(services);
    }
}
