using System.CommandLine;
using System.Data.Common;
using System.Text.Json.Nodes;
using Actors.Cli.Output;
using Actors.Hosting;
using Actors.Storage.Backups;
using Actors.Storage.Postgres.Backups;
using Npgsql;

namespace Actors.Cli.Store;

/// <summary><c>actors store</c>: the commands for the store as a whole.</summary>
internal static class StoreCommand
{
    /// <summary>Not a <c>Func</c>, whose type arguments would load the assembly of the store for every command.</summary>
    internal delegate Task<JsonObject> DirectAction(ParseResult parsed, ProgressLine progress);

    internal static Command Create(GlobalOptions global)
    {
        var store = new Command("store", "The databases that keep all state: show, add, drain, back up, restore and import.");
        store.Add(ShowCommand.Create(global));
        store.Add(PlanCommand.Add(global));
        store.Add(PlanCommand.Drain(global));
        store.Add(GrowthCommands.Cancel(global));
        store.Add(GrowthCommands.Remove(global));
        store.Add(GiveUpCommand.Create(global));
        store.Add(GrowthCommands.Locate(global));
        store.Add(BackupCommand.Create(global));
        store.Add(VerifyCommand.Create(global));
        store.Add(RestoreCommand.Create(global));
        store.Add(RestoredCommand.Create(global));
        store.Add(ResumeCommand.Create(global));
        store.Add(ImportCommand.Create(global));
        return store;
    }

    /// <summary>Sets the action of a command that works on databases or files directly. Its result is printed.</summary>
    internal static void SetDirectAction(this Command command, GlobalOptions global, DirectAction run)
        => command.SetAction(parsed => RunDirectAsync(global, parsed, run, result => new Printer(global.Json(parsed)).Write(result)));

    // A method of its own, so that other commands do not load the assemblies that it names.
    internal static async Task<int> RunDirectAsync(GlobalOptions global, ParseResult parsed, DirectAction run, Action<JsonObject> print)
    {
        if (global.NamesServer(parsed) || global.Curl(parsed))
        {
            throw new UsageException(
                $"'actors store {parsed.CommandResult.Command.Name}' does not call a server, so --server and --curl do not apply. "
                + "It works on the databases and files directly.");
        }

        try
        {
            JsonObject result;
            using (var progress = new ProgressLine(Messages.Write, TimeProvider.System)) result = await run(parsed, progress);
            print(result);
            return ExitCodes.Done;
        }
        catch (UnauthorizedAccessException fault)
        {
            Messages.Write($"Permission denied. {fault.Message} Run the command as the owner of the files.");
            return ExitCodes.NotAllowed;
        }
        catch (Exception fault) when (fault is StoreTaskException or ActorsSetupException or DbException)
        {
            foreach (var line in fault.Message.Split('\n', StringSplitOptions.RemoveEmptyEntries)) Messages.Write(line.TrimEnd());
            return ExitCodeOf(fault);
        }
    }

    private static int ExitCodeOf(Exception fault) => KindOf(fault) switch
    {
        StoreTaskFault.Invalid => ExitCodes.Usage,
        StoreTaskFault.NotFound => ExitCodes.NotFound,
        StoreTaskFault.Conflict => ExitCodes.Conflict,
        StoreTaskFault.NotAllowed => ExitCodes.NotAllowed,
        StoreTaskFault.Unavailable => ExitCodes.Unavailable,
        _ => ExitCodes.Failed,
    };

    // A recovery opens the store as a silo does, which reports every cause as a fault of its setup.
    private static StoreTaskFault KindOf(Exception fault) => fault switch
    {
        StoreTaskException task => task.Fault,
        ActorsSetupException { InnerException: DbException or IOException or UnauthorizedAccessException } => KindOf(fault.InnerException),
        ActorsSetupException => StoreTaskFault.Invalid,
        NpgsqlException server => PostgresLink.Explain(server).Fault,
        UnauthorizedAccessException => StoreTaskFault.NotAllowed,
        _ => StoreTaskFault.Failed,
    };
}
