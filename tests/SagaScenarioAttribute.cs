using Xunit.v3;

namespace Actors;

/// <summary>The failure scenarios that a test covers; see Actors.Tests/Sagas/README.md.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class SagaScenarioAttribute(params int[] numbers) : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [.. numbers.Select(number => KeyValuePair.Create("SagaScenario", $"{number}"))];
}
