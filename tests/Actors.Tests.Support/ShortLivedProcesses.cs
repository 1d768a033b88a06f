namespace Actors.Tests.Support;

/// <summary>Settings of .NET for the programs that tests start. Benchmarks do not use them.</summary>
public static class ShortLivedProcesses
{
    /// <summary>A silo that lives for seconds spends a third of its processor time on optimizing code that it hardly calls again.</summary>
    public static void OptimizeOnlyHotCode()
    {
        Environment.SetEnvironmentVariable("DOTNET_TieredPGO", "0");

        // Hexadecimal: 8,192 calls instead of 30.
        Environment.SetEnvironmentVariable("DOTNET_TC_CallCountThreshold", "2000");

        // Otherwise the compiler maps and unmaps a page for each method, which is an eighth of a silo's start.
        Environment.SetEnvironmentVariable("DOTNET_EnableWriteXorExecute", "0");

        // A thread that spins while it waits for work takes the processor from other tests.
        Environment.SetEnvironmentVariable("DOTNET_ThreadPool_UnfairSemaphoreSpinLimit", "0");
    }
}
