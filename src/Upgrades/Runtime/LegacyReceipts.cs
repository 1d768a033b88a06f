using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using System.Text.RegularExpressions;
using Actors.Commands;
using Actors.Contracts;
using Actors.Entities;

namespace Actors.Upgrades;

/// <summary>Recognizes the repeat of a request whose receipt 0.1.0 has written. It hashed the text of the body, not its values.</summary>
internal static partial class LegacyReceipts
{
    private static readonly JsonSerializerOptions ClientJson = new(JsonSerializerDefaults.Web)
    {
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
        Encoder = ActorsJson.Options.Encoder,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
    };

    internal static Guid HashOf(string text) => new(SHA256.HashData(Encoding.UTF8.GetBytes(text)).AsSpan(0, 16), bigEndian: true);

    internal static bool Matches(Guid hash, CommandCall call, EntityType? type)
    {
        var undoes = call.Undoes is null ? "" : $"\0{call.Undoes}";
        try
        {
            return Spellings(call, type).Any(request => HashOf($"{request.Command}{undoes}\0{request.Body}") == hash);
        }
        catch (Exception)
        {
            // The command's own code refuses this body, so it has no further spellings.
            return false;
        }
    }

    private static IEnumerable<(string Command, string Body)> Spellings(CommandCall call, EntityType? type)
    {
        yield return (call.Command, call.Body);
        if (type?.Read(call.Command, call.Body, out _)?.Value is not { } command) yield break;

        var name = LegacyNames.Kebab(command.GetType().Name);
        yield return (name, call.Body);

        // A caller may serialize its request again. JSON libraries write a space after separators, or none.
        yield return (name, Respace(call.Body, ""));
        yield return (name, Respace(call.Body, " "));

        // Written without one of its members, it would be another request.
        if (OtherForms.Normalize(call.Body, command.GetType()) is null) yield break;

        // The .NET client of 0.1.0 spelled enum values differently, and did not mark secrets.
        yield return (name, JsonSerializer.Serialize(command, command.GetType(), ClientJson));
    }

    private static string Respace(string json, string space) => Token().Replace(json, token => token.ValueSpan[0] switch
    {
        '"' => token.Value,
        ',' or ':' => token.Value + space,
        _ => "",
    });

    [GeneratedRegex(@"""(?>[^""\\]+|\\.)*""|[,:]|\s+")]
    private static partial Regex Token();
}
