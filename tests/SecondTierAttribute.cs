using System.Reflection;
using Actors.Tests.Support;
using Xunit.Sdk;
using Xunit.v3;

namespace Actors;

/// <summary>The test needs more than the SDK, processes, or many seconds of a processor. Plain <c>dotnet test</c> leaves it out.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class SecondTierAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [KeyValuePair.Create(Tier.TraitName, Tier.Second)];
}

/// <summary>Like <see cref="InlineDataAttribute"/>, for a row that belongs to the second tier.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
internal sealed class SecondTierDataAttribute(params object?[] data) : DataAttribute
{
    public override ValueTask<IReadOnlyCollection<ITheoryDataRow>> GetData(MethodInfo testMethod, DisposalTracker disposalTracker)
        => new([new TheoryDataRow(data).WithTrait(Tier.TraitName, Tier.Second)]);

    public override bool SupportsDiscoveryEnumeration() => true;
}
