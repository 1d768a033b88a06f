using System.CommandLine;

namespace Actors.Cli.Store;

/// <summary><c>actors store verify</c>: checks a backup without a database.</summary>
internal static class VerifyCommand
{
    internal static Command Create(GlobalOptions global)
    {
        var folder = new Argument<string>("DIR") { Description = "The folder of the backup." };
        var command = new Command("verify", "Reads a backup through, and checks that it is complete and unchanged.") { folder };
        command.SetDirectAction(global, (parsed, progress) =>
        {
            var backup = Backup.Open(Folders.Resolve(parsed.GetValue(folder)));
            backup.Verify(progress);
            return Task.FromResult(backup.Summarize());
        });
        return command;
    }
}
