using System.CommandLine;
using System.CommandLine.Invocation;
using Actors.Cli.Nouns;
using Actors.Cli.Run;
using Actors.Cli.Store;

namespace Actors.Cli;

/// <summary>All commands, and how a command line is split among them.</summary>
internal static class Root
{
    /// <summary>'@' has no special meaning: it can begin the name of a lock.</summary>
    internal static ParserConfiguration Syntax { get; } = new() { ResponseFileTokenReplacer = null };

    internal static RootCommand Create()
    {
        var global = new GlobalOptions();
        var root = new RootCommand("Locks, leaders, entities, sagas, jobs and events from the shell.");
        foreach (var noun in Catalog.All)
        {
            var command = new Command(noun.Name, noun.Description);
            if (noun.Name == "lock") command.Add(RunCommand.Lock(global));
            if (noun.Name == "role") command.Add(RunCommand.Role(global));
            foreach (var verb in noun.Verbs) command.Add(VerbCommand.Create(global, noun, verb));
            if (noun.Name == "entity") command.Add(RetryTimersCommand.Create(global, noun));
            if (noun.Name == "saga") command.Add(ManySagasCommand.RetryAll(global));
            if (noun.Name == "saga") command.Add(ManySagasCommand.CancelAll(global));
            if (noun.Name == "job") command.Add(ManyJobsCommand.RetryAll(global));
            if (noun.Name == "job") command.Add(ManyJobsCommand.CancelAll(global));
            command.Add(WatchCommand.Create(global, noun));
            root.Add(command);
        }

        var tags = PurgeVerbs.Tags;
        root.Add(new Command(tags.Name, tags.Description) { VerbCommand.Create(global, tags, tags.Verbs[0]) });
        root.Add(EventCommand.Create(global));
        root.Add(OutboxCommand.Create(global));
        root.Add(StoreCommand.Create(global));
        root.Add(DevCommand.Create());
        root.Add(InitCommand.Create());
        root.Add(DoctorCommand.Create(global));
        root.Add(Servers.Create(global));
        root.Add(CompletionCommand.Create());
        root.Add(CompletionCommand.CreateForShells(root));
        global.AddTo(root);
        foreach (var suggest in root.Directives) suggest.Action = new CheckedSuggestion((SynchronousCommandLineAction)suggest.Action!);
        return root;
    }

    /// <summary>Parses a command line. A group without a verb shows its help.</summary>
    internal static ParseResult Parse(RootCommand root, string[] arguments)
    {
        var parsed = root.Parse(arguments, Syntax);
        var lacksVerb = IsGroup(parsed) && parsed.UnmatchedTokens.Count == 0 && parsed.Errors.Count == 1;
        return lacksVerb ? root.Parse([.. arguments, "--help"], Syntax) : parsed;
    }

    internal static bool IsGroup(ParseResult parsed) => parsed.CommandResult.Command.Subcommands.Count > 0;

    /// <summary>The parser's own directive for dotnet-suggest, <c>[suggest:POSITION]</c>, does not check the position.</summary>
    private sealed class CheckedSuggestion(SynchronousCommandLineAction suggest) : SynchronousCommandLineAction
    {
        public override bool ClearsParseErrors => true;

        public override int Invoke(ParseResult parseResult)
        {
            try
            {
                return suggest.Invoke(parseResult);
            }
            catch (Exception fault) when (fault is FormatException or OverflowException or ArgumentOutOfRangeException)
            {
                throw new UsageException("The position in [suggest:POSITION] is not valid. Use a position in the command line.");
            }
        }
    }
}
