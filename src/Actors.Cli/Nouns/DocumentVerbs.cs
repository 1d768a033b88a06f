namespace Actors.Cli.Nouns;

/// <summary>The verbs that write a document. Unlike the commands of <c>send</c>, they take its JSON as it is in a file.</summary>
internal static class DocumentVerbs
{
    private static readonly Part Version = new(Place.IfMatch, "version", "Only if this is still the version.");

    internal static Verb Put { get; } = new("put", "Creates or replaces a document.", "PUT /entities/{TYPE}/{ID}", Version)
    {
        Json = "",
        WritesDocument = true,
    };

    internal static Verb Patch { get; } = new(
        "patch", "Merges JSON into a document. A null removes its member.", "PATCH /entities/{TYPE}/{ID}", Version)
    {
        Json = "",
        WritesDocument = true,
    };
}
