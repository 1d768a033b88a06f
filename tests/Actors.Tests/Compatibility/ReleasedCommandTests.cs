namespace Actors.Tests.Compatibility;

public sealed class ReleasedCommandTests(CommandHelp help) : IClassFixture<CommandHelp>
{
    private const string CommandsFile = "commands.json";

    [Fact]
    public void Every_released_command_line_is_accepted()
    {
        var released = ActorsJson.Read<Dictionary<string, CommandSyntax>>(Recordings.Read(Recordings.Last, CommandsFile));
        Assert.NotEmpty(released);
        var breaks = released.SelectMany(command => FindBreaks(command.Key, command.Value));
        Recordings.AssertNoBreaks(CommandsFile, breaks);
    }

    [Fact]
    [Trait("Category", "Record")]
    public void The_recording_has_the_syntax_of_verbs()
    {
        Assert.Contains("-w", help.Commands["actors lock run"].Flags);
        Assert.Contains("--reason", help.Commands["actors lock break"].Required);
        Assert.Equal([3, 4], help.Commands["actors entity send"].Arguments);

        var lines = help.Commands.Select(command => $" \"{command.Key}\": {ActorsJson.Write(command.Value)}");
        Recordings.Write(CommandsFile, $"{{\n{string.Join(",\n", lines)}\n}}");
    }

    private IEnumerable<string> FindBreaks(string name, CommandSyntax released)
    {
        if (!help.Commands.TryGetValue(name, out var current))
        {
            yield return $"{name} is gone";
            yield break;
        }

        foreach (var flag in released.Flags.Except(current.Flags)) yield return $"{name}: {flag} is gone";
        foreach (var flag in current.Required.Except(released.Required)) yield return $"{name}: {flag} is now required";
        if (current.Arguments[0] > released.Arguments[0]) yield return $"{name} needs more arguments";
        if (current.Arguments[1] < released.Arguments[1]) yield return $"{name} takes fewer arguments";
    }
}
