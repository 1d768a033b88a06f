using Actors.Tests.Support;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

namespace Actors;

/// <summary>The entry point of the projects that <c>dotnet test</c> runs.</summary>
internal static class TestSuite
{
    internal static Task<int> RunAsync(string[] arguments)
    {
        if (arguments.Any(argument => argument is "-automated" or "@@")) return ConsoleRunner.Run(arguments);

        return TestPlatformTestFramework.RunAsync(Tier.Select(arguments), SelfRegisteredExtensions.AddSelfRegisteredExtensions);
    }
}
