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
        // A pipe that lacks its '-' looks like the unrelated input of a script, and its data must not be replaced by {}.
        if (argument is null && Console.IsInputRedirected)
        {
            throw new UsageException("The argument JSON is missing, and standard input is no terminal. Nothing was sent. "
                + "Add '-' to send standard input, or \"{}\" to send an empty object.");
        }

        if (argument is null) return new JsonObject();
        if (argument == "-") return Read("Standard input", Console.OpenStandardInput);
        if (argument.StartsWith('@')) return ReadFile(argument[1..]);
        if (JsonInput.Relaxed.TryRead(argument, out var json, out var fault)) return Parse(json);
        if (Path.Exists(argument)) return ReadFile(argument);

        throw new UsageException(argument.AsSpan().IndexOfAny("{[\"") >= 0
            ? $"The argument JSON is not valid. {fault}"
            : $"The argument JSON is not valid: '{argument}' is neither JSON nor a file. Use JSON, a file, or '-' for standard input.");
    }

    /// <summary>Reads the value of an option that is sent as a number.</summary>
    /// <exception cref="UsageException">It is none.</exception>
    internal static JsonNode? ReadNumber(string option, string value) => JsonInput.Strict.TryRead(value, out var json, out _)
        ? JsonNode.Parse(json.Span)
        : throw new UsageException($"The value of --{option} is not valid. Use a number, such as 7.");

    private static JsonNode? Parse(ReadOnlyMemory<byte> json) => JsonNode.Parse(json.Span, documentOptions: JsonInput.Relaxed.Options);

    private static JsonNode? ReadFile(string path) => Read($"The file '{path}'", () => InputFile.Open(path));

    private static JsonNode? Read(string what, Func<Stream> open)
    {
        var bytes = InputFile.Read(what, open, BytesMax);
        return JsonInput.Relaxed.TryRead(bytes, out var json, out var fault)
            ? Parse(json)
            : throw new UsageException($"{what} is not valid JSON. {fault}");
    }
}
