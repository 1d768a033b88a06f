using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;

namespace Actors.Hosting;

/// <summary>Explains files and arguments from which no settings are read.</summary>
internal static partial class SettingsSources
{
    private const string FileName = "appsettings.json";

    /// <summary>Returns one line for a failure to load the settings, or null if it is another failure.</summary>
    internal static string? Explain(Exception exception) => exception switch
    {
        // The parser's own message can quote a secret.
        InvalidDataException when exception.GetBaseException() is JsonException json
            => $"{exception.Message} It is not valid JSON at line {json.LineNumber + 1}, position {json.BytePositionInLine + 1}. "
                + "Use one object, such as {}, in UTF-8, and write each '\\' in a path as '\\\\'.",
        InvalidDataException => $"{exception.Message} {exception.InnerException?.Message}",
        UnauthorizedAccessException or IOException => $"The settings cannot be read: {exception.Message}",
        FormatException => "An argument is not valid. Write each setting with two hyphens, as in --Actors:Http:Urls=http://127.0.0.1:7400.",
        _ => null,
    };

    /// <summary>Refuses settings of Actors in the working directory if the application reads the file in another folder.</summary>
    internal static void RefuseUnreadFile(WebApplicationBuilder builder, string workingDirectory)
    {
        var unread = Path.Combine(workingDirectory, FileName);
        var read = Path.Combine(builder.Environment.ContentRootPath, FileName);
        if (ReadIfPossible(unread) is not { } text || !OurSetting().IsMatch(text) || text == ReadIfPossible(read)) return;
        StartGate.AddFault(
            builder.Services,
            $"The file '{unread}' is not read. Its settings have no effect. Move them to '{read}', or use environment variables.");
    }

    private static string? ReadIfPossible(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path) : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    // A category of logging, as in "Actors": "Debug", is no setting of ours.
    [GeneratedRegex("""
        "Actors"\s*:\s*\{|"Actors:|actors[-_](postgres|redis)"
        """, RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex OurSetting();
}
