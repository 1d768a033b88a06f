namespace Actors.Testing.Contracts;

/// <summary>
/// The content of a contract's file. A type is named as in C#. <c>T[]</c> is any list, <c>T[K]</c> a dictionary, and <c>custom</c> what a
/// converter writes. <c>custom(T)</c> is a type whose converter is registered with a <see cref="JsonConvertersAttribute"/>.
/// </summary>
/// <param name="Stored">What is stored, such as "entity account: state", and its type.</param>
/// <param name="Types">The objects and enums, by name.</param>
internal sealed record Contract(SortedDictionary<string, string> Stored, SortedDictionary<string, TypeContract> Types)
{
    internal const string Custom = "custom";

    /// <summary>The steps of sagas; see <see cref="ContractSteps"/>. Null if there are none, or the file is older.</summary>
    public SortedDictionary<string, string>? Steps { get; init; }

    /// <summary>What the test cannot check, and why. Null if there is nothing.</summary>
    public SortedDictionary<string, string>? Unchecked { get; init; }

    internal static string Converted(string type) => $"{Custom}({type})";

    /// <summary>
    /// Splits the name of a collection into those of its items and keys. The keys of a list are "". Null for other types.
    /// </summary>
    internal static (string Item, string Key)? SplitCollection(string name)
    {
        var open = name.LastIndexOf('[');
        return name.EndsWith(']') && open > 0 ? (name[..open], name[(open + 1)..^1]) : null;
    }
}

/// <summary>An object or an enum. Empty parts are null.</summary>
internal sealed record TypeContract
{
    public SortedDictionary<string, string>? Members { get; init; }

    /// <summary>The members that every stored value has.</summary>
    public List<string>? Required { get; init; }

    /// <summary>The members that are sets, so that stored values have no item twice.</summary>
    public List<string>? Sets { get; init; }

    /// <summary>Members that are written, but not read.</summary>
    public List<string>? Computed { get; init; }

    public List<string>? Values { get; init; }

    public string? Discriminator { get; init; }

    public SortedDictionary<string, string>? Derived { get; init; }

    /// <summary>Stored values can still have these names, so their declarations must stay.</summary>
    public List<string>? FormerNames { get; init; }

    /// <inheritdoc cref="FormerNames"/>
    public List<string>? Removed { get; init; }

    /// <summary>Whether stored values can have forms that only an upgrade function reads.</summary>
    public bool Upgrades { get; init; }
}
