namespace Actors.Sagas;

/// <summary>Tells a saga which of the application's grains waits for its end, and so cannot take the calls of its steps.</summary>
internal static class WaitingGrain
{
    // A plain text, because every build in the cluster must be able to read it.
    private const string RequestKey = "actors-waiting-grain";

    /// <summary>The grain on whose behalf the current call waits, or null.</summary>
    internal static GrainId? Current => RequestContext.Get(RequestKey) is string id ? GrainId.Parse(id) : null;

    /// <summary>Applies to the rest of the calling async method.</summary>
    internal static void Enter(GrainId grain) => RequestContext.Set(RequestKey, grain.ToString());
}
