using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Actors.Tests.Support;

namespace Actors.Tests.Releases;

/// <summary>What a release answered about a store that it had filled. tests/releases/README.md describes the file.</summary>
internal sealed record Recording(string? Release, DateOnly MadeOn, Dictionary<string, string> Settings, Dictionary<string, Story> Stories)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        WriteIndented = true,
    };

    internal static string Folder { get; } = Path.Combine(Repository.Root, "tests", "releases");

    /// <summary>The recorded stores of all releases that have one database, such as "0.1.0/sqlite.db.gz".</summary>
    internal static IEnumerable<string> Stores => Directory.EnumerateFiles(Folder, "*.gz", SearchOption.AllDirectories)
        .Where(path => ProviderOf(path) is "sqlite" or "postgres")
        .Select(path => Path.GetRelativePath(Folder, path).Replace('\\', '/'))
        .Order(StringComparer.Ordinal);

    /// <summary><see cref="Stores"/> as the rows of a theory. Those of PostgreSQL belong to the second tier.</summary>
    public static IEnumerable<TheoryDataRow<string>> StoresByTier => Stores.Select(RowOf);

    public string? OwnerToken { get; init; }

    public long LastTransaction { get; init; }

    internal static string ProviderOf(string store) => Path.GetFileName(store).Split('.')[0];

    internal static Recording Of(string store) => Read($"{Path.GetDirectoryName(store)}/{ProviderOf(store)}.expected.json");

    internal static Recording Read(string file)
        => JsonSerializer.Deserialize<Recording>(File.ReadAllText(Path.Combine(Folder, file)), Json)!;

    internal void Write(string path) => File.WriteAllText(path, JsonSerializer.Serialize(this, Json) + "\n");

    /// <summary>Keeps only some of the stories.</summary>
    internal Recording Where(Func<Story, bool> isKept)
        => this with { Stories = Stories.Where(story => isKept(story.Value)).ToDictionary() };

    /// <summary>Replaces each <c>"{name}"</c> in the stories with its number.</summary>
    internal Recording With(IReadOnlyDictionary<string, long> numbers)
    {
        var json = JsonSerializer.Serialize(this, Json);
        foreach (var (name, number) in numbers) json = json.Replace($"\"{{{name}}}\"", $"{number}", StringComparison.Ordinal);
        return JsonSerializer.Deserialize<Recording>(json, Json)!;
    }

    private static TheoryDataRow<string> RowOf(string store)
    {
        var row = new TheoryDataRow<string>(store);
        return ProviderOf(store) == "postgres" ? row.WithTrait(Tier.TraitName, Tier.Second) : row;
    }
}

/// <summary>Requests that continue one part of a store. <see cref="Fill"/> has those that create it.</summary>
internal sealed record Story(StoryStep[] Steps, DateOnly? Until = null, StoryStep[]? Fill = null, int? KeptDays = null)
{
    /// <summary>It continues a lease, which a restore ends.</summary>
    public bool HasLease { get; init; }

    /// <summary>It is filled just before the silo is killed, so that what it sets falls due while no silo runs.</summary>
    public bool FillsLast { get; init; }

    /// <summary>It is filled into a paused store, which has no other stories.</summary>
    public bool IsPaused { get; init; }

    /// <summary>After the kill, the calls of the sagas in <see cref="Rows"/> are made two days older.</summary>
    public bool HasOldDoubt { get; init; }

    /// <summary>What the fill must leave in the store: patterns of states, by the kind and key of their rows.</summary>
    public Dictionary<string, JsonNode>? Rows { get; init; }
}

/// <summary>A request and its expected response.</summary>
internal sealed record StoryStep(string Send, int Status)
{
    public Dictionary<string, string>? Headers { get; init; }

    public JsonNode? Body { get; init; }

    public JsonNode? Has { get; init; }

    public int WithinSeconds { get; init; }

    public int Events { get; init; }

    /// <summary>The member of the response's first item that replaces <c>{kept}</c> in the story's later requests.</summary>
    public string? Keeps { get; init; }

    /// <summary>Names for numbers of the response, each with its path, such as <c>holders.0.fencingToken</c>.</summary>
    public Dictionary<string, string>? Learns { get; init; }
}
