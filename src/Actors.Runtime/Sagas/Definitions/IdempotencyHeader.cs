namespace Actors.Sagas.Definitions;

/// <summary>The header in which a definition can give a request its own key.</summary>
internal static class IdempotencyHeader
{
    internal const string Name = "Idempotency-Key";

    internal static bool Is(string header) => header.Equals(Name, StringComparison.OrdinalIgnoreCase);
}
