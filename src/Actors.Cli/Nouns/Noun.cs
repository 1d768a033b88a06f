using System.Text.Json.Nodes;

namespace Actors.Cli.Nouns;

/// <summary>A kind of thing that the server keeps, with what can be done to it.</summary>
/// <param name="Name">The first word of its commands.</param>
/// <param name="Description">What it is, for the help.</param>
/// <param name="Keys">The arguments that name one of them.</param>
/// <param name="Columns">The columns of its tables: members of the answer, such as <c>holder=holders.owner</c>.</param>
/// <param name="Verbs">Each verb is one request to the API.</param>
internal sealed record Noun(string Name, string Description, IReadOnlyList<Key> Keys, string Columns, params IReadOnlyList<Verb> Verbs)
{
    internal Verb List => Verbs.First(verb => verb.Name == "list");

    internal Verb? Get => Verbs.FirstOrDefault(verb => verb.Name == "get");
}

/// <summary>An argument that names a thing.</summary>
/// <param name="Argument">The argument, in capitals.</param>
/// <param name="Member">Its member in an item of the list.</param>
/// <param name="Source">The list from which a shell completes it. What is typed follows a '=' at its end.</param>
internal sealed record Key(string Argument, string Member, string Source);

/// <summary>A command that is one request.</summary>
/// <param name="Name">The second word of the command.</param>
/// <param name="Description">What it does, for the help.</param>
/// <param name="Request">The method and the path below /v1. Each <c>{NAME}</c> is an argument.</param>
/// <param name="Options">Each option is a part of the request.</param>
internal sealed record Verb(string Name, string Description, string Request, params IReadOnlyList<Part> Options)
{
    /// <summary>The member of the answer that has the items of the table; null if the answer is shown as one thing.</summary>
    internal string? Items { get; init; }

    /// <summary>The columns, if they are not those of the noun.</summary>
    internal string? Columns { get; init; }

    /// <summary>The member of the body that takes the argument JSON; empty if it is the whole body, null if there is no such argument.</summary>
    internal string? Json { get; init; }

    /// <summary>Whether it writes a document: then JSON has no default, which would empty it, and a repetition needs a key.</summary>
    internal bool WritesDocument { get; init; }

    /// <summary>Returns a message if a successful answer describes a failure. The command then prints both, and fails.</summary>
    internal Func<JsonNode, string?>? FindFailure { get; init; }

    /// <summary>The member of the answer that has warnings. They are also written to standard error.</summary>
    internal string? Warnings { get; init; }

    /// <summary>Words the warnings of an answer that has only the facts. They are written to standard error.</summary>
    internal Func<JsonNode, IEnumerable<string>>? FindWarnings { get; init; }

    /// <summary>Changes an answer for people. JSON is printed as it was received.</summary>
    internal Func<JsonNode, JsonNode>? View { get; init; }

    internal HttpMethod Method => new(Request[..Request.IndexOf(' ', StringComparison.Ordinal)]);

    internal string Path => Request[(Request.IndexOf(' ', StringComparison.Ordinal) + 1)..];
}

/// <summary>A part of a request that an option sets.</summary>
/// <param name="Place">Where it belongs.</param>
/// <param name="Option">The name of the option, without its dashes.</param>
/// <param name="Description">What it is, for the help.</param>
/// <param name="Member">Its name in the request, if it is not that of the option.</param>
internal sealed record Part(Place Place, string Option, string Description, string? Member = null)
{
    internal bool Required { get; init; }

    internal bool IsFlag => Place is Place.Flag or Place.QueryFlag;

    /// <summary>The allowed values; empty for any.</summary>
    internal IReadOnlyList<string> Words { get; init; } = [];

    /// <summary>The member of the thing that is used without the option, such as the current token.</summary>
    internal string? Current { get; init; }
}

/// <summary>The places in a request.</summary>
internal enum Place
{
    Unknown = 0,
    Query = 1,
    Text = 2,
    Number = 3,
    Seconds = 4,
    IfMatch = 5,

    /// <summary>An array of words that are separated by spaces.</summary>
    Words = 6,

    /// <summary>JSON as text, or its file.</summary>
    Json = 7,

    /// <summary>An option without a value, which sends true.</summary>
    Flag = 8,

    /// <summary>An option without a value, which sends true in the query.</summary>
    QueryFlag = 9,
}
