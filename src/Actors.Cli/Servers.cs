using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using Actors.Cli.Input;
using Actors.Cli.Output;
using Actors.Input;

namespace Actors.Cli;

/// <summary>The servers that have a name, and which of them is used. They are kept in a file of the user.</summary>
internal sealed record Servers(string? Chosen, SortedDictionary<string, string> Urls)
{
    internal const string DefaultUrl = "http://127.0.0.1:7400";

    private const int BytesMax = 1024 * 1024;

    private static string Path => System.IO.Path.Combine(
        Environment.GetFolderPath(Environment.SpecialFolder.ApplicationData, Environment.SpecialFolderOption.DoNotVerify), "actors", "servers.json");

    /// <summary>Returns the address of the server that is asked for, by its address or its name, or of the default one.</summary>
    internal static Uri Find(string? asked)
    {
        var text = asked ?? Environment.GetEnvironmentVariable("ACTORS_URL");
        if (text is not null && ToUrl(text) is { } url) return url;
        var servers = Read();
        if (text is null && (text = servers.Chosen) is null) return new Uri(DefaultUrl);
        if (servers.Urls.TryGetValue(text, out var known)) return ToUrl(known)!;
        if (ToLocalUrl(text) is { } local) return local;

        var unknown = $"Unknown server '{Passwords.HideInAddress(text)}'. Use an address such as {DefaultUrl}";
        if (text.Contains('@', StringComparison.Ordinal)) throw new UsageException($"{unknown}, and escape a password as in a URL.");
        if (text.Length == 0 || text.AsSpan().ContainsAny(":/?")) throw new UsageException($"{unknown}.");
        throw new UsageException($"{unknown}, or add it: {Shell.Command("actors server add", text)} ADDRESS");
    }

    internal static Servers Read()
    {
        if (!File.Exists(Path)) return new Servers(null, []);

        var bytes = InputFile.Read(Path, () => InputFile.Open(Path), BytesMax);
        if (!JsonInput.Strict.TryRead(bytes, out var json, out var fault)) throw Invalid(fault);
        try
        {
            var servers = JsonSerializer.Deserialize<Servers>(json.Span, Cell.Block);
            if (servers?.Urls is null) throw Invalid("The member 'Urls' is missing.");
            var wrong = servers.Urls.FirstOrDefault(server => ToUrl(server.Value ?? "") is null).Key;
            return wrong is null ? servers : throw Invalid($"The server '{wrong}' has no valid address.");
        }
        catch (JsonException mismatch)
        {
            throw Invalid($"The value at {mismatch.Path} has the wrong type.");
        }

        static UsageException Invalid(string cause) => new($"{Path} is not valid. {cause} Fix or delete the file.");
    }

    internal static Command Create(GlobalOptions global)
    {
        var name = new Argument<string>("NAME") { Description = "The name of the server." };
        name.CompletionSources.Add(_ => Read().Urls.Keys.Select(known => new System.CommandLine.Completions.CompletionItem(known)));
        var address = new Argument<string>("ADDRESS") { Description = $"Its address, such as {DefaultUrl}." };
        var list = new Command("list", "Lists the servers.");
        list.SetAction(parsed =>
        {
            var servers = Read();
            var rows = servers.Urls.Select(server => new JsonObject
            {
                ["name"] = server.Key,
                ["address"] = Passwords.HideInAddress(server.Value),
                ["used"] = server.Key == servers.Chosen,
            });
            new Printer(global.Json(parsed)).WriteRows([.. rows], "name address used");
        });
        var add = new Command("add", "Gives a server a name.") { name, address };
        add.SetAction(parsed =>
        {
            var text = parsed.GetValue(address)!;
            var url = ToUrl(text) ?? ToLocalUrl(text)
                ?? throw new UsageException($"'{Passwords.HideInAddress(text)}' is not an address. Use one such as {DefaultUrl}.");
            var servers = Read();
            servers.Urls[parsed.GetValue(name)!] = url.AbsoluteUri;
            servers.Write();
        });
        var use = new Command("use", "Chooses the server for all commands without --server.") { name };
        use.SetAction(parsed => (Known(parsed.GetValue(name)!) with { Chosen = parsed.GetValue(name) }).Write());
        var remove = new Command("remove", "Forgets a server.") { name };
        remove.SetAction(parsed =>
        {
            var servers = Known(parsed.GetValue(name)!);
            servers.Urls.Remove(parsed.GetValue(name)!);
            (servers with { Chosen = servers.Chosen == parsed.GetValue(name) ? null : servers.Chosen }).Write();
        });
        return new Command("server", "The servers that you use, by name.") { list, add, use, remove };
    }

    private static Servers Known(string name)
        => Read() is var servers && servers.Urls.ContainsKey(name) ? servers : throw new UsageException($"Unknown server '{name}'. See 'actors server list'.");

    private static Uri? ToUrl(string text)
        => Uri.TryCreate(text.TrimStart('\uFEFF'), UriKind.Absolute, out var url) && url.Scheme is "http" or "https" ? url : null;

    /// <summary>Reads <c>localhost:7400</c>. Other machines need a scheme: a guess could send a token unencrypted.</summary>
    private static Uri? ToLocalUrl(string text)
        => ToUrl($"http://{text}") is { IsLoopback: true, IsDefaultPort: false } url ? url : null;

    private void Write()
    {
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(Path)!);

        // Another process may read it at the same time.
        var next = $"{Path}.{Environment.ProcessId}";
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write };

        // An address can have a password.
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        using (var file = new FileStream(next, options)) JsonSerializer.Serialize(file, this, Cell.Block);
        File.Move(next, Path, overwrite: true);
    }
}
