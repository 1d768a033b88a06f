using Actors.Tests.Support;

namespace Actors;

/// <summary>
/// Runs the projects of the second tier one after another. <c>dotnet test</c> starts them side by side, in any order, and a build or a
/// browser beside another suite's servers takes many times as long.
/// </summary>
internal static class OneSuiteAtATime
{
    // The hang monitor runs the tests in a child process, which shares the turn of its parent.
    private const string HasTurnVariable = "ACTORS_TEST_SUITE_HAS_TURN";

    // A suite runs from artifacts/bin/{project}/{configuration}, so all of them find this file.
    private static readonly string LockFile = Path.Combine(AppContext.BaseDirectory, "..", "..", "suite.lock");

    // Held until the process ends: the system then releases it, however the process ended.
    private static FileStream? _lock;

    /// <summary>Call this before the test platform starts, so that the wait does not count as a hang.</summary>
    internal static async Task WaitForTurnAsync(string[] arguments)
    {
        var hasTurn = Environment.GetEnvironmentVariable(HasTurnVariable) is not null;
        if (hasTurn || Tier.IsFirst || !arguments.Contains(Tier.SecondTrait)) return;

        await Eventually.HoldsAsync(TryLockAsync, $"the other suite has released '{LockFile}'", TimeSpan.FromHours(2));
        Environment.SetEnvironmentVariable(HasTurnVariable, "true");
    }

    private static async Task<bool> TryLockAsync()
    {
        try
        {
            _lock ??= new FileStream(LockFile, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            return true;
        }
        catch (IOException) when (File.Exists(LockFile))
        {
            // Each try costs an exception, and the wait takes minutes.
            await Task.Delay(TimeSpan.FromMilliseconds(500));
            return false;
        }
    }
}
