using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Actors.Sagas.Definitions;

/// <summary>Turns the parts of a definition that have placeholders into functions. Values are inserted once, and never read as placeholders.</summary>
internal sealed partial class Templates(PlaceholderScope scope)
{
    // Without a limit, many placeholders for one large value would use up the silo's memory.
    private const int LengthMax = 1024 * 1024;

    /// <summary>The placeholder with this path stands for two opening braces.</summary>
    private const string Escape = "'{{'";

    /// <summary>The placeholders of all parts that were read.</summary>
    internal List<Placeholder> Placeholders { get; } = [];

    /// <summary>The members that are named like the mark of a secret.</summary>
    internal List<DefinitionPart> Marks { get; } = [];

    internal Func<SagaValues, string> Text(DefinitionPart part, PlaceholderUse use)
    {
        // Every second piece is the path of a placeholder.
        return Join(part, Braces().Split(part.Text).Select((piece, i) => i % 2 == 1 ? Insert(piece) : Plain(piece)));

        Func<SagaValues, string> Insert(string path) => path == Escape ? _ => "{{" : Add(part, path, use).ReadText;

        Func<SagaValues, string> Plain(string text) => text.Contains("{{", StringComparison.Ordinal)
            ? throw part.Fault("'{{' is not closed. Add '}}', or write {{'{{'}} for the braces themselves.")
            : _ => text;
    }

    /// <summary>Whether a part is exactly one placeholder, whose value keeps its type.</summary>
    internal static bool IsWhole(DefinitionPart part)
        => part.Value.ValueKind == JsonValueKind.String && Braces().Split(part.Text) is ["", not Escape, ""];

    /// <summary>Reads a string that must be exactly one placeholder.</summary>
    internal Placeholder Whole(DefinitionPart part, PlaceholderUse use)
        => part.Value.ValueKind == JsonValueKind.String && Braces().Split(part.Text) is ["", not Escape and var path, ""]
            ? Add(part, path, use)
            : throw part.Fault("Use one placeholder, such as '{{input.lines}}'.");

    /// <summary>Returns a function that makes JSON text.</summary>
    internal Func<SagaValues, string> Json(DefinitionPart part, PlaceholderUse use = PlaceholderUse.Value)
    {
        switch (part.Value.ValueKind)
        {
            case JsonValueKind.String when Braces().Split(part.Text) is ["", not Escape and var path, ""]:
                var whole = Add(part, path, use);
                return values => KeepSecret(whole.Read(values).GetRawText(), [whole], values);
            case JsonValueKind.String:
                var first = Placeholders.Count;
                var text = Text(part, PlaceholderUse.Text);
                var inserted = Placeholders[first..];
                return values => KeepSecret(ActorsJson.Write(text(values)), inserted, values);
            case JsonValueKind.Array:
                return List("[", part.Items.Select(item => ("", item)), "]");
            case JsonValueKind.Object:
                if (part[SecretJson.Member] is { } mark) Marks.Add(mark);
                return List("{", part.Members.Select(member => ($"{ActorsJson.Write(member.Name)}:", member.Part)), "}");
            default:
                return _ => part.Value.GetRawText();
        }

        Func<SagaValues, string> List(string open, IEnumerable<(string Label, DefinitionPart Part)> items, string close)
            => Join(part, [_ => open, .. items.SelectMany((item, i) => new[] { _ => i == 0 ? item.Label : $",{item.Label}", Json(item.Part, use) }), _ => close]);
    }

    /// <summary>What is made from a secret is a secret.</summary>
    private static string KeepSecret(string json, List<Placeholder> sources, SagaValues values)
        => sources.Exists(source => source.IsSecret(values)) ? ReplySecrets.MarkWhole(json) : json;

    private static Func<SagaValues, string> Join(DefinitionPart part, IEnumerable<Func<SagaValues, string>> pieces)
    {
        var all = pieces.ToList();
        return values =>
        {
            var text = new StringBuilder();
            foreach (var piece in all)
            {
                if (text.Append(piece(values)).Length > LengthMax) throw part.Fault($"The value has more than {LengthMax} characters. Insert less data.");
            }

            return text.ToString();
        };
    }

    private Placeholder Add(DefinitionPart part, string path, PlaceholderUse use)
    {
        Placeholders.Add(new Placeholder(part, path, use, scope));
        return Placeholders[^1];
    }

    [GeneratedRegex(@"\{\{('\{\{'|[^{}]*)\}\}")]
    private static partial Regex Braces();
}
