using Actors.Hosting;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Tests.Support;

namespace Actors.Tests.Sagas;

/// <summary>Gives tests without a host the definitions that a host of the suite would have.</summary>
internal static class SuiteSagas
{
    private static readonly ActorsDefaults Defaults = new() { InCode = SuiteHosts.Defaults };
    private static readonly SagaRegistry Empty = Register();

    internal static SagaRegistry Register(params IEnumerable<Type> sagas)
        => new(sagas.Select(saga => new SagaDefinitionType(saga)), defaults: Defaults);

    internal static TBlueprint WithSuiteDefaults<TBlueprint>(this TBlueprint blueprint)
        where TBlueprint : SagaBlueprint
    {
        Empty.ApplyDefaults(blueprint);
        return blueprint;
    }
}
