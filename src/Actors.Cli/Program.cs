using System.CommandLine;
using System.CommandLine.Parsing;
using Actors.Cli;
using Actors.Cli.Api;
using Actors.Cli.Input;
using Actors.Cli.Output;
using Actors.Cli.Run;

StandardStreams.UseUnicode();
var parsed = Root.Parse(Root.Create(), args);
var runs = parsed.CommandResult.Command.Name == RunCommand.Name;
if (parsed.Errors.Count > 0)
{
    if (Root.IsGroup(parsed) && parsed.UnmatchedTokens is [var word, ..]) Messages.Write(Mask($"Unknown command '{word}'."));
    else foreach (var error in parsed.Errors) Messages.Write(Mask(error.Message).Replace("\n\t", " ", StringComparison.Ordinal));
    Messages.Write($"See '{string.Join(' ', NamesOf(parsed.CommandResult).Prepend("actors"))} --help'.");
    return runs ? ExitCodes.CannotRun : ExitCodes.Usage;
}

try
{
    ArgumentText.Check(args, runs ? RunCommand.CountPassedOn(parsed) : 0);
    return await parsed.InvokeAsync(new InvocationConfiguration { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null });
}
catch (PrintedException printed)
{
    Console.WriteLine(printed.Message);
    return ExitCodes.Done;
}
catch (ApiException refusal)
{
    Messages.Write(refusal.Message);
    return runs ? ExitCodes.CannotRun : refusal.ExitCode;
}
catch (UsageException wrong)
{
    Messages.Write(Mask(wrong.Message));
    return runs ? ExitCodes.CannotRun : ExitCodes.Usage;
}
catch (Exception fault) when (!runs && fault is IOException or UnauthorizedAccessException)
{
    // Such as a full disk, or settings that cannot be written.
    Messages.Write(fault.Message);
    return ExitCodes.Failed;
}

string Mask(string message) => Passwords.HideArguments(message, parsed.Tokens.Select(token => token.Value));

static IEnumerable<string> NamesOf(CommandResult result)
    => result.Parent is CommandResult parent ? NamesOf(parent).Append(result.Command.Name) : [];
