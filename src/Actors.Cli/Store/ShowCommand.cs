using System.CommandLine;
using Actors.Cli.Output;

namespace Actors.Cli.Store;

/// <summary><c>actors store show</c>: asks a server for the state of its store.</summary>
internal static class ShowCommand
{
    internal static Command Create(GlobalOptions global)
    {
        var show = new Command("show", "Shows the databases of a running server, its last backup and its last recovery.");
        show.SetAction(async (parsed, cancellationToken) =>
        {
            var store = await StoreHealth.ReadAsync(global.Client(parsed), cancellationToken).ConfigureAwait(false);
            if (store is null)
            {
                Messages.Write("The server does not report the state of its store. Upgrade it: release 0.2.0 and earlier cannot.");
                return ExitCodes.NotFound;
            }

            new Printer(global.Json(parsed)).Write(store);
            if (global.Json(parsed)) return ExitCodes.Done;
            foreach (var finding in StoreHealth.Examine(store).Where(finding => finding.Advice is not null))
            {
                Messages.Write($"{finding.Text} {finding.Advice}");
            }

            return ExitCodes.Done;
        });
        return show;
    }
}
