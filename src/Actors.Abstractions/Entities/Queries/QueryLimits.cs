namespace Actors.Entities.Queries;

/// <summary>The limit that both the client and the silo check.</summary>
internal static class QueryLimits
{
    internal const int ValuesMax = 100;

    internal static string TooManyValues(string member)
        => $"The list for '{member}' is too long. Use at most {ValuesMax} values, or send several queries.";
}
