namespace Actors.Sagas.Definitions;

/// <summary>The header that carries the key of a request, and in which a definition can give it its own.</summary>
internal static class IdempotencyHeader
{
    internal static string Of(SagaCommand command) => command.Http?.KeyHeader ?? HttpCommand.DefaultKeyHeader;

    internal static bool Is(string header, SagaCommand command) => header.Equals(Of(command), StringComparison.OrdinalIgnoreCase);

    internal static bool IsDefault(SagaCommand command) => Is(HttpCommand.DefaultKeyHeader, command);
}
