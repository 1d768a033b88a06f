using Actors.Sagas;
using Actors.Sagas.Definitions;

namespace Actors.Tests.Sagas;

/// <summary>Gives tests without a host the definitions that a host would have.</summary>
internal static class SuiteSagas
{
    internal static SagaRegistry Register(params IEnumerable<Type> sagas) => new(sagas.Select(saga => new SagaDefinitionType(saga)));

    internal static TBlueprint WithDefaultRetries<TBlueprint>(this TBlueprint blueprint)
        where TBlueprint : SagaBlueprint
    {
        blueprint.CompleteRetries(shortensOutages: false);
        return blueprint;
    }
}
