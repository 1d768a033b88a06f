using System.Text.Json.Nodes;
using Actors.Input;

namespace Actors.Cli.Input;

/// <summary>The argument JSON: the text itself, a file with or without '@', or '-' for standard input.</summary>
internal static class JsonArgument
{
    // Above the server's limit, because white space is not sent.
    private const int BytesMax = 16 * 1024 * 1024;

    /// <exception cref="UsageException">There is no such file, or its text is not JSON.</exception>
    internal static JsonNode? Read(string? argument)
    {
        if (argument is null)
        {
            UnreadInput.Check();
            return new JsonObject();
        }

        if (argument == "-" && OperatingSystem.IsLinux() && !InputPipe.IsOpen)
        {
            throw new UsageException("Standard input is closed. Give the JSON as text or as a file instead of '-'.");
        }

        if (argument == "-") return Read("Standard input", Console.OpenStandardInput);
        if (argument.StartsWith('@')) return ReadFile(argument[1..]);
        if (RelaxedJson.TryRead(argument, out var json, out var fault)) return JsonNode.Parse(json.Span);
        if (Path.Exists(argument)) return ReadFile(argument);

        throw new UsageException(argument.AsSpan().IndexOfAny("{[\"") >= 0
            ? $"The argument JSON is not valid. {fault}"
            : $"The argument JSON is not valid: '{argument}' is neither JSON nor a file. Use JSON, a file, or '-' for standard input.");
    }

    /// <summary>Reads the value of an option that is sent as a number.</summary>
    /// <exception cref="UsageException">It is none.</exception>
    internal static JsonNode? ReadNumber(string option, string value) => JsonInput.TryRead(value, out var json, out _)
        ? JsonNode.Parse(json.Span)
        : throw new UsageException($"The value of --{option} is not valid. Use a number, such as 7.");

    private static JsonNode? ReadFile(string path) => Read($"The file '{path}'", () => InputFile.Open(path));

    private static JsonNode? Read(string what, Func<Stream> open)
    {
        var bytes = InputFile.Read(what, open, BytesMax);
        return RelaxedJson.TryRead(bytes, out var json, out var fault)
            ? JsonNode.Parse(json.Span)
            : throw new UsageException($"{what} is not valid JSON. {fault}");
    }
}
