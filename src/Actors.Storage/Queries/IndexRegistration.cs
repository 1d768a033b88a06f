using System.Text.Json;
using System.Text.Json.Serialization;

namespace Actors.Storage.Queries;

/// <summary>An index that a database watches, and how far it is built. It is an entry of the table <c>meta</c>.</summary>
/// <param name="Kind">The kind of its records.</param>
/// <param name="Id">Its id: 16 hexadecimal digits.</param>
/// <param name="Mark">The tag in <c>record_tag</c> of the rows that lack their entry. Each registration has a new one.</param>
internal sealed record IndexRegistration(string Kind, string Id, string Mark)
{
    internal const string KeyPrefix = "index:";

    /// <summary>The last key that the build has passed; null before the first.</summary>
    public string? BuiltTo { get; init; }

    /// <summary>Whether every row has its entry or a mark.</summary>
    public bool IsBuilt { get; init; }

    /// <summary>Since when no silo that declares the index has been seen.</summary>
    public DateTimeOffset? UnusedSince { get; init; }

    /// <summary>Whether it is being removed. The database no longer watches it.</summary>
    public bool IsDropped { get; init; }

    /// <summary>The stored text, for compare-and-set.</summary>
    [JsonIgnore]
    public string Stored { get; private init; } = "";

    internal string Key => KeyOf(Kind, Id);

    internal bool IsUsable => IsBuilt && !IsDropped;

    internal static string KeyOf(string kind, string id) => $"{KeyPrefix}{kind}:{id}";

    internal static IndexRegistration Create(string kind, string id) => new(kind, id, $"\u0002{Guid.NewGuid():N}");

    internal static IndexRegistration Parse(string text)
        => JsonSerializer.Deserialize<IndexRegistration>(text, JsonSerializerOptions.Web)! with { Stored = text };

    internal string ToText() => JsonSerializer.Serialize(this, JsonSerializerOptions.Web);
}
