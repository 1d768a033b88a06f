using Actors.Contracts;
using Actors.Entities;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Sagas.Definitions;
using Actors.Storage;
using Microsoft.Extensions.DependencyInjection;

namespace Actors.Hosting;

/// <summary>Refuses a silo without a key if a type that its entities, sagas or jobs store has a secret.</summary>
internal sealed class SecretKeyCheck(IServiceProvider services) : IProductionCheck
{
    public IEnumerable<string> FindFaults()
    {
        // A file that cannot be read has a message of its own.
        var hasKey = services.ReadUnvalidated<RecordStoreOptions>().SecretKeys.Count > 0;
        if (hasKey || SettingsFiles.Find("Actors:Storage:SecretKeys:0") is not null) yield break;

        // So have faulty converters, without which no type can be examined.
        if (ConverterRegistry.Loaded.FindFaults().Count > 0) yield break;
        if (FindStoredTypes().Select(FindOwnerOfSecret).FirstOrDefault(owner => owner is not null) is not { } found) yield break;
        yield return $"The type {found.Name} has a [Secret], but this silo has no key, so the store and its backups would have it in "
            + "clear text. Create a key with 'actors init' or 'openssl rand -base64 32 > secrets.key', and set "
            + "Actors__Storage__SecretKeys__0_FILE to the full path of its file, or Actors:Storage:SecretKeys:0 to the key. All silos need "
            + "the same key, so use theirs if they have one. Keep a copy apart from the backups.";
    }

    private static JsonShape? FindOwnerOfSecret(Type type)
        => JsonShape.Of(type).Reachable().FirstOrDefault(shape => shape.Members.Any(member => member.IsSecret));

    private IEnumerable<Type> FindStoredTypes()
    {
        var registry = services.GetRequiredService<SagaRegistry>();
        var ofEntities = services.GetServices<EntityRegistration>().SelectMany(registration => OfEntity(registration.Entity));
        var ofJobs = services.GetServices<JobRegistration>().Select(job => job.Input);
        var ofSagas = registry.Plans.SelectMany(saga => OfSaga(saga.Class, registry.Find(saga.Plan.Definition, saga.Plan.Version)));
        return ofEntities.Concat(ofJobs).Concat(ofSagas).Where(type => !type.ContainsGenericParameters).Distinct();
    }

    private static IEnumerable<Type> OfEntity(Type entity)
    {
        if (EntityTypeReader.StateOf(entity) is not { } state || entity.ContainsGenericParameters) return [];
        var handlers = entity.GetInterfaces().Where(face => Is(face, typeof(IHandle<,>)));
        return [state, .. handlers.SelectMany(face => face.GenericTypeArguments), .. EmittedEvents.Of(entity).Records];
    }

    private static IEnumerable<Type> OfSaga(Type definition, SagaBlueprint? blueprint)
    {
        for (var type = definition.BaseType; type is not null; type = type.BaseType)
        {
            if (Is(type, typeof(SagaDefinition<>))) yield return type.GenericTypeArguments[0];
        }

        if (blueprint is null) yield break;
        foreach (var step in blueprint.Plan.Steps.Select(step => step.Name).OfType<string>())
        {
            if (blueprint.Results.Find(step)?.TypeFor(isOwnUndo: false) is { } result) yield return result;
        }

        foreach (var (_, payload) in blueprint.SignalTypes) yield return payload;
        foreach (var (_, item) in blueprint.ItemTypes) yield return item;
        foreach (var record in blueprint.EventTypes) yield return record;
    }

    private static bool Is(Type type, Type generic) => type.IsGenericType && type.GetGenericTypeDefinition() == generic;
}
