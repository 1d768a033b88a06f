using Actors.Cli.Input;
using Actors.Input;

namespace Actors.Cli.Api;

/// <summary>The caller's token: from a variable, or from a file that is read for each request, because tokens expire.</summary>
internal sealed class CallerToken
{
    internal const string Variable = "ACTORS_TOKEN";
    internal const string FileVariable = "ACTORS_TOKEN_FILE";

    private const int BytesMax = 64 * 1024;

    private readonly string? _path;
    private string? _token;
    private bool _isPipe;
    private bool _hasWarned;

    /// <exception cref="UsageException">The text is no token.</exception>
    internal CallerToken(string? text, string? path)
    {
        _token = Clean(text ?? "", Variable);
        if (string.IsNullOrEmpty(path)) return;

        if (_token is null) _path = path;
        else Messages.Write($"{FileVariable} is ignored, because {Variable} is set.");
    }

    /// <summary>The token as a shell expression, or null. The token itself would stay in the shell's history.</summary>
    internal string? Expression
    {
        get
        {
            if (_path is not null) return $"$(cat \"${FileVariable}\")";
            return _token is null ? null : $"${Variable}";
        }
    }

    internal static CallerToken FromEnvironment()
        => new(Environment.GetEnvironmentVariable(Variable), Environment.GetEnvironmentVariable(FileVariable));

    /// <summary>Returns the current token, or null if the caller has none.</summary>
    /// <exception cref="UsageException">The file has never had a token.</exception>
    internal string? Read()
    {
        if (_path is null || _isPipe) return _token;
        try
        {
            _token = ReadFile(_path);
            _hasWarned = false;
        }
        catch (UsageException fault) when (_token is not null)
        {
            // The file is being replaced. That is no reason to stop a running job.
            if (!_hasWarned) Messages.Queue($"{fault.Message} Using the previous token.");
            _hasWarned = true;
        }

        return _token;
    }

    // The path is not shown: it may be the token, in the wrong variable.
    private string ReadFile(string path)
    {
        const string What = $"The file in {FileVariable}";
        var bytes = InputFile.Read(What, Open, BytesMax);
        if (!TextInput.TryDecode(bytes, out var text)) throw new UsageException($"{What} is not valid. {TextInput.NotUtf8}");

        return Clean(text, What) ?? throw new UsageException($"{What} is empty. Write the token into it.");

        Stream Open()
        {
            var file = InputFile.Open(path);
            _isPipe = !file.CanSeek;
            return file;
        }
    }

    private static string? Clean(string text, string source)
    {
        var token = text.Trim().TrimStart('\uFEFF').Trim();
        if (token.AsSpan().ContainsAnyExceptInRange(' ', '~'))
        {
            throw new UsageException($"{source} has line breaks or characters that are not ASCII. Use only the token.");
        }

        return token.Length == 0 ? null : token;
    }
}
