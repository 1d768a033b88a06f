namespace Actors;

/// <summary>Every suite imports these members. A file that also imports the shop's command <c>Cancel</c> has to name this class.</summary>
internal static class CurrentTest
{
    /// <summary>Cancelled when the run is stopped.</summary>
    internal static CancellationToken Cancel => TestContext.Current.CancellationToken;
}
