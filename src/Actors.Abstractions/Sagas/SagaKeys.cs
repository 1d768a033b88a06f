using System.Security.Cryptography;
using System.Text;

namespace Actors.Sagas;

/// <summary>The kinds of records and the request ids of sagas.</summary>
internal static class SagaKeys
{
    /// <summary>The prefix of the kinds of all sagas.</summary>
    public const string KindPrefix = "saga/";

    // A request id has at most 512 characters. A longer saga id would leave no room for the names around it, so it is hashed.
    private const int IdInRequestMax = 250;

    /// <summary>The kind of record that stores the sagas of a definition.</summary>
    public static string Kind(string definition) => KindPrefix + definition;

    /// <summary>
    /// The request id of a step's command, the same on every attempt. <paramref name="start"/> is a number in the saga's record
    /// that no API shows: it tells the saga from all others with the same id, also in other clusters.
    /// </summary>
    public static string Do(string definition, string id, long start, string step) => $"{Prefix(definition, id)}/{start}/{step}";

    /// <summary>The request id of a step's undo, the same on every attempt.</summary>
    public static string Undo(string definition, string id, long start, string step) => $"{Do(definition, id, start, step)}/undo";

    /// <summary>What the request ids of all steps of a saga begin with.</summary>
    internal static string Prefix(string definition, string id)
    {
        ArgumentNullException.ThrowIfNull(id);
        return id.Length <= IdInRequestMax
            ? $"saga/{definition}/{id}"
            : $"saga#/{definition}/{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(id)))}";
    }
}
