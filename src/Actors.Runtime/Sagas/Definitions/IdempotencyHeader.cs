namespace Actors.Sagas.Definitions;

/// <summary>The header that carries the key of a request, and in which a definition can give it its own.</summary>
internal static class IdempotencyHeader
{
    internal static string Of(SagaCommand command) => command.Http?.KeyHeader ?? HttpCommand.DefaultKeyHeader;

    internal static bool Is(string header, SagaCommand command) => header.Equals(Of(command), StringComparison.OrdinalIgnoreCase);

    internal static bool IsDefault(SagaCommand command) => Is(HttpCommand.DefaultKeyHeader, command);

    /// <summary>Returns why a new request must not be sent, or null. A service with its own header can forget keys within hours.</summary>
    /// <param name="command">The request.</param>
    /// <param name="option">How its definition spells the lifetime.</param>
    internal static string? ValidateLifetime(SagaCommand command, string option = nameof(HttpCommand.KeyLifetime))
    {
        if (IsDefault(command) || command.KeyLifetime is not null) return null;
        return $"The request has its key in '{Of(command)}', but does not say how long its service remembers keys. A later repeat could "
            + $"take effect twice. Set '{option}' to the time that the service documents.";
    }
}
