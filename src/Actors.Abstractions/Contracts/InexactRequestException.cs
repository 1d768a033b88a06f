using System.Text.Json;

namespace Actors.Contracts;

/// <summary>A request that was written from another type, and would lose something as this one. Its message says what to do.</summary>
internal sealed class InexactRequestException(string message, string? path)
    : JsonException(message, path, lineNumber: null, bytePositionInLine: null);
