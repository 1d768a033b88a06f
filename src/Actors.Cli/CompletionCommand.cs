using System.CommandLine;

namespace Actors.Cli;

/// <summary><c>actors completion</c>: the script that lets a shell complete commands, options and names.</summary>
internal static class CompletionCommand
{
    // Names come from the server, so they are quoted: a shell must never execute them.
    private const string Bash = """
        _actors() {
            local line
            COMPREPLY=()
            while IFS= read -r line; do COMPREPLY+=("$(printf %q "$line")"); done < <(actors complete "${COMP_LINE:0:COMP_POINT}" 2>/dev/null)
        }
        complete -F _actors actors
        """;

    private const string Zsh = """
        _actors() {
            local -a names=("${(@f)$(actors complete "$LBUFFER" 2>/dev/null)}")
            compadd -a names
        }
        compdef _actors actors
        """;

    private const string Fish = """
        complete -c actors -f -a '(actors complete (commandline -cp | string collect) 2>/dev/null)'
        """;

    internal static Command Create()
    {
        var shell = new Argument<string>("SHELL") { Description = "bash, zsh or fish." };
        shell.AcceptOnlyFromAmong("bash", "zsh", "fish");
        var command = new Command("completion", "Prints a script that completes commands and names. For bash: source <(actors completion bash)") { shell };
        command.SetAction(parsed => Console.WriteLine(parsed.GetValue(shell) switch { "bash" => Bash, "zsh" => Zsh, _ => Fish }));
        return command;
    }

    /// <summary>The command that these scripts call.</summary>
    internal static Command CreateForShells(RootCommand root)
    {
        var text = new Argument<string>("TEXT");
        var command = new Command("complete", "Prints what can follow in a command line.") { text };
        command.Hidden = true;
        command.SetAction(parsed =>
        {
            var line = parsed.GetValue(text)!;
            var isOption = line.Split(' ')[^1].StartsWith('-');
            var items = root.Parse(line, Root.Syntax).GetCompletions(line.Length).Select(item => item.Label);
            foreach (var item in items.Where(item => item.StartsWith('-') == isOption && !item.StartsWith('/'))) Console.WriteLine(item);
        });
        return command;
    }
}
