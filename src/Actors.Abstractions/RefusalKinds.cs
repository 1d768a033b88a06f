using System.Collections.Immutable;

namespace Actors;

/// <summary>What can end a refusal. Sagas, schedules, subscriptions and batches each have their own policy for these kinds.</summary>
internal enum RefusalKind
{
    Unknown = 0,

    /// <summary>The same request would be refused again.</summary>
    Final = 1,

    /// <summary>Nothing was done, and time ends the cause.</summary>
    Passing = 2,

    /// <summary>The request may have been carried out.</summary>
    InDoubt = 3,

    /// <summary>This build cannot run the target, whatever the request is.</summary>
    TargetNeedsBuild = 4,

    /// <summary>This build does not understand the request. In a rolling deployment, another one may.</summary>
    RequestNeedsBuild = 5,

    /// <summary>The application's code has thrown. A fix or another state can end that.</summary>
    HandlerFailed = 6,
}

/// <summary>The one classification of refusals.</summary>
internal static class RefusalKinds
{
    /// <summary>The codes that a deployment can end, for <see cref="Commands.CommandCall.RetriedCodes"/>.</summary>
    internal static ImmutableArray<string> EndedByBuild { get; } =
        [.. Enum.GetValues<ActorsErrorCode>().Where(NeedsBuild).Select(code => WireNames.Of(code))];

    internal static RefusalKind Kind(this ActorsErrorCode code) => code switch
    {
        ActorsErrorCode.Fenced or ActorsErrorCode.RowHeld or ActorsErrorCode.Overloaded or ActorsErrorCode.Unavailable
            or ActorsErrorCode.Recovering or ActorsErrorCode.IndexBuilding or ActorsErrorCode.NotAttempted => RefusalKind.Passing,
        ActorsErrorCode.OutcomeUnknown => RefusalKind.InDoubt,
        ActorsErrorCode.UnknownEntityType or ActorsErrorCode.StateUnreadable => RefusalKind.TargetNeedsBuild,
        ActorsErrorCode.UnknownCommand or ActorsErrorCode.InvalidCommand or ActorsErrorCode.UnknownSagaDefinition
            => RefusalKind.RequestNeedsBuild,
        ActorsErrorCode.HandlerFailed => RefusalKind.HandlerFailed,
        _ => RefusalKind.Final,
    };

    internal static bool IsTransient(this ActorsErrorCode code) => code.Kind() is RefusalKind.Passing or RefusalKind.InDoubt;

    internal static bool NeedsBuild(this ActorsErrorCode code)
        => code.Kind() is RefusalKind.TargetNeedsBuild or RefusalKind.RequestNeedsBuild;

    /// <summary>
    /// Whether the refusal decides its request, so that it gets a receipt. After any other one, a repeat can be executed.
    /// </summary>
    internal static bool Decides(this ActorsErrorCode code) => code.Kind() is RefusalKind.Final or RefusalKind.RequestNeedsBuild;
}
