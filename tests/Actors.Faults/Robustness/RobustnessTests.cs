namespace Actors.Faults.Robustness;

/// <summary>Short runs of the robustness suite, each with one group of faults; <see cref="RobustnessCommand"/> mixes them in longer ones.</summary>
public sealed class RobustnessTests
{
    [Fact]
    [Seconds(190)]
    [SagaScenario(9)]
    public Task Nothing_is_violated_while_processes_are_killed_and_restarted() => RunAsync(Nemeses.Kills);

    [Fact]
    [Seconds(80)]
    [SagaScenario(23)]
    public Task Nothing_is_violated_while_processes_are_frozen_starved_and_overloaded() => RunAsync(Nemeses.Stalls);

    [Fact]
    [Seconds(110)]
    [SagaScenario(24, 25, 29)]
    public Task Nothing_is_violated_while_the_network_is_cut() => RunAsync(Nemeses.Network);

    [Fact]
    [Seconds(90)]
    [SagaScenario(30, 34)]
    public Task Nothing_is_violated_while_Redis_and_PostgreSQL_fail() => RunAsync(Nemeses.Servers);

    private static Task RunAsync(string faults) => Sandbox.AssertSucceedsAsync([RobustnessCommand.Name, "--only", faults]);
}
