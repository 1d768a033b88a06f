namespace Actors.Cluster.Tests.Cli;

/// <summary>Skips the tests of <c>actors lock run</c> and <c>actors role run</c> where these commands are not supported.</summary>
public abstract class RunTestBase
{
    protected RunTestBase(params string[] programs) => Requires.Linux(programs);
}
