using Actors.Tests.Support;

namespace Actors.Cluster.Tests.Cli;

/// <summary><c>run</c> in an interactive shell on a terminal: its keys and its job control.</summary>
[SecondTier]
public sealed class RunInTerminalTests(CliServer server) : RunTestBase("bash", "script"), IClassFixture<CliServer>
{
    private const string Interrupt = "\u0003";
    private const string Suspend = "\u001a";

    [Fact]
    public async Task An_interrupt_reaches_the_command_once()
    {
        using var terminal = Open();
        await terminal.Input.WriteAsync($"{Run("keys")} 'trap \"echo got\" INT; echo u''p; for i in 1 2 3 4 5 6 7 8 9; do sleep 0.1; done; exit 5'; echo code=$?\n");
        await terminal.PrintsAsync("up");
        await terminal.Input.WriteAsync(Interrupt);
        await terminal.PrintsAsync("code=5");
        Assert.Equal(1, terminal.Output.Split('\n').Count(line => line.EndsWith("got", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_suspended_command_keeps_its_lock_and_continues()
    {
        using var terminal = Open();
        await terminal.Input.WriteAsync($"{Run("suspended")} 'echo u''p; read line; echo \"re''ad $line\"'\n");
        await terminal.PrintsAsync("up");
        await terminal.Input.WriteAsync(Suspend);
        await terminal.PrintsAsync("Stopped");
        await Task.Delay(TimeSpan.FromSeconds(5), TestContext.Current.CancellationToken);
        Assert.Equal("held", await server.StateAsync("suspended"));
        await terminal.Input.WriteAsync("fg\n");
        await terminal.Input.WriteAsync("this\n");
        await terminal.PrintsAsync("read this");
        await terminal.Input.WriteAsync("echo code=$?\n");
        await terminal.PrintsAsync("code=0");
    }

    [Fact]
    public async Task A_shell_can_be_the_command()
    {
        using var terminal = Open();
        await terminal.Input.WriteAsync($"dotnet {ActorsProcess.Program} lock run shell -- bash --norc --noprofile -i\n");

        // The job itself prints. Until it has the terminal, Ctrl+Z would go to the shell, which ignores it.
        await terminal.Input.WriteAsync("sh -c 'echo token=$ACTORS_FENCING_TOKEN; exec sleep 100'\n");
        await Eventually.HoldsAsync(async () => await server.StateAsync("shell") == "held");
        await terminal.PrintsAsync($"token={(await server.GetAsync("/v1/locks/shell"))["lastToken"]}");
        await terminal.Input.WriteAsync(Suspend);
        await terminal.PrintsAsync("Stopped");
        await terminal.Input.WriteAsync("kill %1; disown\n");
        await terminal.Input.WriteAsync("exit 4\necho code=$?\n");
        await terminal.PrintsAsync("code=4");
        Assert.Equal("free", await server.StateAsync("shell"));
    }

    private static string Run(string name) => $"dotnet {ActorsProcess.Program} lock run --ttl 3s {name} -- bash -c";

    private ActorsProcess Open() => ActorsProcess.Start("script", ["-qec", "bash --norc --noprofile -i", "/dev/null"], server.Url);
}
