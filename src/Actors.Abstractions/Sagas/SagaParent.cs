namespace Actors.Sagas;

/// <summary>The step that has started a saga as its child.</summary>
/// <param name="Definition">The parent's definition.</param>
/// <param name="Id">The parent's id.</param>
/// <param name="Step">The parent's step.</param>
/// <param name="Item">If the step is a loop, the item, from 0; otherwise null.</param>
[GenerateSerializer, Immutable, Alias("Actors.Sagas.SagaParent")]
public sealed record SagaParent(
    [property: Id(0)] string Definition, [property: Id(1)] string Id, [property: Id(2)] string Step, [property: Id(3)] int? Item);
