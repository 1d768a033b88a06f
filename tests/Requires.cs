using Actors.Tests.Support;

namespace Actors;

/// <summary>Skips a test of the second tier, with the reason, on a machine that cannot run it. <c>.ci/run</c> allows no skip.</summary>
internal static class Requires
{
    /// <summary>The test needs Linux, and these programs.</summary>
    internal static void Linux(params string[] programs)
    {
        Tier.RequireSecond("Linux");
        Assert.SkipUnless(OperatingSystem.IsLinux(), "This test needs Linux.");
        Programs(programs);
    }

    /// <summary>The test needs a POSIX shell or signals, and these programs.</summary>
    internal static void Posix(params string[] programs)
    {
        Tier.RequireSecond("a POSIX shell or signals");
        Assert.SkipWhen(OperatingSystem.IsWindows(), "This test needs a POSIX shell or signals.");
        Programs(programs);
    }

    internal static void Programs(params string[] programs)
    {
        foreach (var program in programs)
        {
            Assert.SkipUnless(ServerBinaries.IsOnPath(program), $"{program} is missing. Install it to run this test.");
        }
    }
}
