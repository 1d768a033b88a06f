using Actors.Faults.Robustness;

namespace Actors.Faults.Failover;

/// <summary>Both hostings with default settings, under calls to every pillar and to the application's grain.</summary>
public sealed class FailoverTests
{
    [Fact]
    [AlwaysRun]
    [Seconds(80)]
    public Task No_call_fails_when_a_silo_of_the_applications_own_is_frozen_or_killed()
        => RunAsync("--hosting", "Own", "--membership", "Redis", "--only", "Freeze", "Kill");

    [Fact]
    [Seconds(130)]
    public Task No_call_fails_with_silos_of_the_applications_own_and_membership_in_PostgreSQL()
        => RunAsync("--hosting", "Own", "--membership", "Postgres");

    [Fact]
    [Seconds(130)]
    public Task No_call_fails_with_AddActorsServer_and_membership_in_PostgreSQL()
        => RunAsync("--hosting", "Server", "--membership", "Postgres");

    [Fact]
    [Seconds(130)]
    public Task No_call_fails_with_AddActorsServer_and_membership_in_Redis() => RunAsync("--hosting", "Server", "--membership", "Redis");

    [Fact]
    [Seconds(100)]
    public Task A_parallel_loop_over_blocking_work_ends_no_silo_and_fails_no_call() => RunAsync("--hosting", "Own", "--only", "Block");

    [Fact]
    [Seconds(100)]
    public Task A_parallel_loop_that_computes_ends_no_silo_and_fails_no_call() => RunAsync("--hosting", "Server", "--only", "Compute");

    private static Task RunAsync(params string[] options) => Sandbox.AssertSucceedsAsync([FailoverCommand.Name, .. options]);
}
