using Actors.Tests.Support;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

namespace Actors;

/// <summary>The entry point of the projects that <c>dotnet test</c> runs.</summary>
internal static class TestSuite
{
    private const string Threads = "--max-threads";

    /// <param name="arguments">The command line.</param>
    /// <param name="firstTierThreads">
    /// How many tests of the first tier run at once. They mostly wait. testconfig.json has the number for the others, each of which can keep
    /// several cores busy.
    /// </param>
    internal static async Task<int> RunAsync(string[] arguments, string firstTierThreads = "1x")
    {
        ShortLivedProcesses.OptimizeOnlyHotCode();
        OptimizeWithoutDelay();
        SuiteHosts.Configure();
        if (arguments.Any(argument => argument is "-automated" or "@@")) return await ConsoleRunner.Run(arguments);

        arguments = Tier.Select(arguments);
        var namesThreads = arguments.Any(argument => argument.StartsWith(Threads, StringComparison.Ordinal));
        if (Tier.IsFirst && !namesThreads) arguments = [.. arguments, Threads, firstTierThreads];
        await OneSuiteAtATime.WaitForTurnAsync(arguments);
        return await TestPlatformTestFramework.RunAsync(arguments, SelfRegisteredExtensions.AddSelfRegisteredExtensions);
    }

    // .NET looks for hot code only after 100 ms in which no method was called for the first time, and a suite rarely has such a pause.
    // The hang monitor passes the variable on to the process of the tests. That one removes it for the programs that it starts.
    private static void OptimizeWithoutDelay()
    {
        const string Delay = "DOTNET_TC_CallCountingDelayMs";
        var isInEffect = Environment.GetEnvironmentVariable(Delay) is not null;
        Environment.SetEnvironmentVariable(Delay, isInEffect ? null : "1");
    }
}
