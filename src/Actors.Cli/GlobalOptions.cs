using System.CommandLine;
using Actors.Cli.Api;

namespace Actors.Cli;

/// <summary>The options that every command has.</summary>
internal sealed class GlobalOptions
{
    private readonly Option<string?> _server = new("--server", "-s")
    {
        Description = $"The server: its address, or its name in 'actors server list'. [default: the variable ACTORS_URL, the chosen server, or {Servers.DefaultUrl}]",
        Recursive = true,
    };

    private readonly Option<string> _output = new("--output", "-o")
    {
        Description = "How to print data: table or json.",
        DefaultValueFactory = _ => "table",
        Recursive = true,
    };

    private readonly Option<bool> _curl = new("--curl") { Description = "Print the request as a curl command instead of sending it.", Recursive = true };

    internal void AddTo(Command root)
    {
        _output.AcceptOnlyFromAmong("table", "json");
        _server.CompletionSources.Add(_ => Servers.Read().Urls.Keys.Select(name => new System.CommandLine.Completions.CompletionItem(name)));
        root.Options.Add(_server);
        root.Options.Add(_output);
        root.Options.Add(_curl);
    }

    internal bool Curl(ParseResult parsed) => parsed.GetValue(_curl);

    internal bool NamesServer(ParseResult parsed) => parsed.GetValue(_server) is not null;

    internal bool Json(ParseResult parsed) => parsed.GetValue(_output) == "json";

    internal ApiClient Client(ParseResult parsed)
        => new(Servers.Find(parsed.GetValue(_server)), CallerToken.FromEnvironment(), Curl(parsed));
}

/// <summary>The command line or a setting is wrong.</summary>
internal sealed class UsageException(string message) : Exception(message);
