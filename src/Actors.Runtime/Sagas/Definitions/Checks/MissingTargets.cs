using Actors.Records;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Actors.Sagas.Checks;

/// <summary>
/// Finds the services and grains that steps call, and that this silo lacks. That is no fault: earlier releases started with such steps,
/// and another silo may have the grain's class.
/// </summary>
internal sealed class MissingTargets(IServiceProvider services)
{
    /// <summary>Returns a warning for each step and undo of a class whose target is missing.</summary>
    internal IEnumerable<string> Explain(Type definition, SagaBlueprint blueprint)
    {
        foreach (var (index, step) in blueprint.Plan.Steps.Index())
        {
            foreach (var undo in new[] { false, true })
            {
                if (blueprint.CalleeOf(index, undo) is not { } callee || Has(callee)) continue;
                var caller = undo ? $"The undo of the step '{step.Name}'" : $"The step '{step.Name}'";
                yield return $"The saga class {TypeNames.Full(definition)} has a mistake. {caller} needs {callee.Absence} "
                    + $"Until a silo has it, sagas wait there with '{SagaErrorCodes.TargetMissing}'.";
            }
        }
    }

    private static Type Open(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : type;

    private bool Has(MethodTarget callee)
    {
        // Another container may not be able to tell.
        if (!callee.IsGrain) return services.GetService<IServiceProviderIsService>()?.IsService(callee.Type) ?? true;

        var classes = services.GetRequiredService<IOptions<GrainTypeOptions>>().Value.Classes;
        return classes.SelectMany(type => type.GetInterfaces()).Select(Open).Contains(Open(callee.Type));
    }
}
