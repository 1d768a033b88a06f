using System.CommandLine;

namespace Actors.Cli.Store;

/// <summary>The options that say where the store is. Without them, a silo's environment variables do.</summary>
internal sealed class LocationOptions
{
    private readonly Option<string?> _data = new("--data")
    {
        Description = "The folder of a SQLite store. [default: as for a silo, the variable Actors__Data, or data]",
        HelpName = "DIR",
    };

    private readonly Option<string[]> _databases = new("--database")
    {
        Description = "A PostgreSQL database. Repeat it for each, in the silos' order. [default: as for a silo, from the environment]",
        HelpName = "ADDRESS",
    };

    /// <summary>Adds the options to a command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="postgresOnly">Whether to leave out <c>--data</c>.</param>
    internal LocationOptions(Command command, bool postgresOnly = false)
    {
        if (!postgresOnly) command.Add(_data);
        command.Add(_databases);
    }

    /// <summary>Adds the options to a command that calls a server unless one of them is given.</summary>
    internal static LocationOptions InsteadOfServer(Command command)
    {
        var options = new LocationOptions(command);
        options._data.Description = "Works without a server, on the SQLite store in this folder. Stop its node first.";
        options._databases.Description = "Works without a server, on this PostgreSQL database. Repeat it for each, in the silos' order.";
        return options;
    }

    internal bool IsGiven(ParseResult parsed) => parsed.GetResult(_data) is not null || parsed.GetResult(_databases) is not null;

    /// <summary>Returns where the store is. It opens nothing, so there may be no store yet.</summary>
    internal StoreLocation Find(ParseResult parsed)
    {
        var data = parsed.GetValue(_data);
        var databases = parsed.GetValue(_databases) ?? [];
        if (data is not null && databases.Length > 0) throw new UsageException("Use --data or --database, not both.");
        if (data is not null && string.IsNullOrWhiteSpace(data)) throw new UsageException("--data is empty. Use the path of a folder.");
        return StoreLocation.Find(data, databases);
    }
}
