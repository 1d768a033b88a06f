using System.Reflection;
using Actors.Contracts;
using Actors.Entities;
using Actors.Jobs;
using Actors.Records;
using Actors.Sagas.Definitions;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Actors.Hosting;

/// <summary>
/// Stands for everything that the host has registered. It has no settings. It is validated as options are, so that the host reports its
/// faults together with all others.
/// </summary>
internal sealed class Registrations;

/// <summary>An assembly that was searched for classes and has none.</summary>
/// <param name="Assembly">The assembly.</param>
/// <param name="Noun">What was searched for: "entity" or "saga".</param>
internal sealed record EmptyAssembly(Assembly Assembly, string Noun);

/// <summary>Finds mistakes that no single class shows.</summary>
internal sealed class RegistrationValidator(
    IServiceProviderIsService services,
    IEnumerable<EmptyAssembly> searched,
    IEnumerable<EntityRegistration> entities,
    SagaRegistry sagas,
    JobClasses jobs)
    : IValidateOptions<Registrations>
{
    private const string NoStore = "AddActors needs a store. Choose one in its callback, such as AddActors(actors => actors.UsePostgres(connectionString)): "
        + "UsePostgres, UseSqlite for a single silo, or UseMemory, which loses its data when the process ends.";

    public ValidateOptionsResult Validate(string? name, Registrations options)
    {
        // The checks of the classes throw these too, but a silo may have no class.
        if (ConverterRegistry.Loaded.FindFaults() is { Count: > 0 } converters) return ValidateOptionsResult.Fail(converters);

        List<string> wrong = [.. searched.Select(Explain), .. ExplainTargets(), .. jobs.Faults];
        if (!services.IsService(typeof(IRecordDatabase))) wrong.Add(NoStore);
        return wrong.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(wrong);
    }

    private static string Explain(EmptyAssembly empty)
        => $"The assembly {empty.Assembly.GetName().Name} has no {empty.Noun} class. Pass the assembly that has them, or remove the call that adds them.";

    // Every silo must know the entity types that its sagas use: otherwise the sagas would wait for a build that does.
    private IEnumerable<string> ExplainTargets()
    {
        var known = entities.Select(registration => Attribute.GetCustomAttribute(registration.Entity, typeof(EntityAttribute)))
            .OfType<EntityAttribute>().Select(entity => entity.Kind).ToHashSet();
        return from saga in sagas.Plans
               from step in saga.Plan.Steps
               from kind in new[] { step.Do, step.Undo }.OfType<string>().Distinct()
               where kind.StartsWith(EntityAttribute.KindPrefix, StringComparison.Ordinal) && !known.Contains(kind)
               select $"The saga class {TypeNames.Full(saga.Class)} uses the entity type '{kind[EntityAttribute.KindPrefix.Length..]}' in the step '{step.Name}', "
                   + "but that type is not registered. Add its class with AddEntity.";
    }
}
