using System.CommandLine;
using System.CommandLine.Parsing;
using Actors.Cli.Api;

namespace Actors.Cli.Run;

/// <summary><c>actors lock run</c> and <c>actors role run</c>.</summary>
internal static class RunCommand
{
    internal const string Name = "run";

    private const string CommandArgument = "COMMAND";

    private static readonly TimeSpan TtlMin = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan TtlMax = TimeSpan.FromHours(24);

    // The longest time of a timer.
    private static readonly TimeSpan WaitMax = TimeSpan.FromDays(49);

    internal static Command Lock(GlobalOptions global) => Create(
        global, "lock", "Runs a command while this machine holds a lock. The command is stopped before anybody else can hold it.",
        (api, name, owner, ttl) => new LockHold(api, name, owner, ttl));

    internal static Command Role(GlobalOptions global) => Create(
        global, "role", "Runs a command while this machine leads a role. The command is stopped before anybody else can lead it.",
        (api, name, owner, ttl) => new RoleHold(api, name, owner, ttl));

    /// <summary>Returns how many arguments at the end are those of the command.</summary>
    internal static int CountPassedOn(ParseResult parsed) => parsed.GetResult(CommandArgument)?.Tokens.Count ?? 0;

    private static Command Create(GlobalOptions global, string noun, string description, Func<ApiClient, string, string, TimeSpan, IHold> hold)
    {
        var name = new Argument<string>(noun.ToUpperInvariant()) { Description = $"The name of the {noun}." };
        var command = new Argument<string[]>(CommandArgument) { Description = "The command and its arguments, after '--'.", Arity = ArgumentArity.OneOrMore };
        var wait = Duration.Option("--wait", $"How long to wait for the {noun}. 0 does not wait. [default: as long as it takes]");
        wait.Aliases.Add("-w");
        var ttl = Duration.Option("--ttl", $"When this machine fails, the {noun} is free after this time: 3s to 24h. [default: 30s]");
        var grace = Duration.Option("--grace", "The time between SIGTERM and SIGKILL when the command must stop. At most a third of --ttl. [default: 5s]");
        var owner = new Option<string?>("--owner") { Description = $"Who holds the {noun}, for others to see. [default: user, host and process id]" };
        var run = new Command(Name, description) { name, command, wait, ttl, grace, owner };
        run.SetAction(parsed =>
        {
            var life = parsed.GetValue(ttl) ?? TimeSpan.FromSeconds(30);
            CheckTimes(life, parsed.GetValue(grace), parsed.GetValue(wait));

            // Without it, options of the command would be taken for those of 'run'.
            if (!parsed.Tokens.Any(token => token.Type == TokenType.DoubleDash))
            {
                var words = string.Join(' ', parsed.GetValue(command)!.Select(Shell.Word));
                throw new UsageException($"Put '--' before the command: actors {noun} run {Shell.Word(parsed.GetValue(name)!)} -- {words}");
            }

            var api = global.Client(parsed);
            var held = hold(api, parsed.GetValue(name)!, parsed.GetValue(owner) ?? $"{Environment.UserName}@{Environment.MachineName}:{Environment.ProcessId}", life);
            if (global.Curl(parsed)) return held.AcquireAsync(false, default).GetAwaiter().GetResult() ? ExitCodes.Done : ExitCodes.Failed;
            if (!OperatingSystem.IsLinux())
            {
                Messages.Write("'run' needs Linux: only there can it stop everything that the command has started. On Windows, use it in WSL.");
                return ExitCodes.CannotRun;
            }

            if (KeeperLink.Open() is not { } link) return Launcher.Run();
            var raw = RawArguments.All.TakeLast(parsed.GetValue(command)!.Length).ToList();
            var shortest = life / 3 < TimeSpan.FromSeconds(5) ? life / 3 : TimeSpan.FromSeconds(5);
            return new Keeper(link, held, new RunOptions(api.Url.AbsoluteUri, parsed.GetValue(wait), life, parsed.GetValue(grace) ?? shortest, raw)).Run();
        });
        return run;
    }

    // Not a validator of the parser, which runs also when a value could not be read.
    private static void CheckTimes(TimeSpan ttl, TimeSpan? grace, TimeSpan? wait)
    {
        if (ttl < TtlMin || ttl > TtlMax)
        {
            throw new UsageException($"--ttl must be from {TtlMin.TotalSeconds} seconds to {TtlMax.TotalHours} hours.");
        }

        if (grace > ttl / 3) throw new UsageException($"--grace must be at most a third of --ttl: {(ttl / 3).TotalSeconds:0.#} seconds.");
        if (wait > WaitMax)
        {
            throw new UsageException($"--wait must be at most {WaitMax.TotalDays} days. Leave it out to wait without a limit.");
        }
    }
}
