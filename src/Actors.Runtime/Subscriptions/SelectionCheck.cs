using Actors.Entities;
using Actors.Feed;
using Actors.Jobs;
using Actors.Sagas;
using Actors.Sagas.Definitions;

namespace Actors.Subscriptions;

/// <summary>Finds selections that match nothing in this build.</summary>
internal sealed class SelectionCheck(EntityRegistry entities, SagaCatalog sagas, JobClasses jobs, EventNames names)
{
    /// <summary>Returns why a part of the selection can match nothing, or null.</summary>
    internal async Task<string?> FindWarningAsync(SubscriptionConfiguration configuration, CancellationToken cancellationToken)
    {
        foreach (var filter in configuration.Filters ?? [configuration.Events])
        {
            if (await FindWarningAsync(filter, cancellationToken) is { } warning) return warning;
        }

        return null;
    }

    internal static Refusal Refuse(string warning)
        => new(ActorsErrorCode.InvalidRequest, $"{warning} If a later build adds these events, deploy that build first.");

    private static string Explain(EventSelection filter, Refusal unknown) => $"No event matches the kind '{filter.Kind}'. {unknown.Detail}";

    private static string? FindWarningOfJob(EventSelection filter, string name)
    {
        if (filter.Types.FirstOrDefault(type => LocalStepRules.ValidateEvent(type) is null) is not { } silent) return null;
        return $"The job '{name}' emits no event '{silent}'. Check the name. Built-in types begin with 'saga-'.";
    }

    private async Task<string?> FindWarningAsync(EventSelection filter, CancellationToken cancellationToken)
    {
        if (After(EntityAttribute.KindPrefix) is { } type) return FindWarning(filter, type);
        if (After(SagaKeys.KindPrefix) is not { } definition) return null;
        if (jobs.Find(definition) is not null) return FindWarningOfJob(filter, definition);

        var saga = await sagas.NewestAsync(definition, cancellationToken);
        return saga is null ? Explain(filter, sagas.RefuseUnknown(definition)) : FindWarning(filter, saga.Plan);

        string? After(string prefix)
            => filter.Kind?.StartsWith(prefix, StringComparison.Ordinal) is true ? filter.Kind[prefix.Length..] : null;
    }

    private string? FindWarning(EventSelection filter, SagaPlan plan)
    {
        var ownTypes = filter.Types.Where(type => LocalStepRules.ValidateEvent(type) is null);
        if (ownTypes.FirstOrDefault(type => !IsEmitted(type)) is not { } silent) return null;
        return $"Version {plan.Version} of the saga '{plan.Definition}' emits no event '{silent}'. "
            + "Check the name. Built-in types begin with 'saga-'.";

        bool IsEmitted(string type) => plan.Steps.Any(step => step.Event is { } emitted && NamesOf(emitted).Contains(type));

        IEnumerable<string> NamesOf(string type) => (names.Known.OtherNamesOf(filter.Kind!, type) ?? []).Prepend(type);
    }

    private string? FindWarning(EventSelection filter, string typeName)
    {
        if (entities.Find(typeName) is not { } type) return Explain(filter, entities.RefuseUnknown(typeName));
        if (filter.Types.FirstOrDefault(name => name != FeedEvent.PurgedType && !IsEmitted(name)) is not { } silent) return null;
        return $"The entity type '{typeName}' emits no event '{silent}'. Check the name, and which entity emits it.";

        bool IsEmitted(string name) => (names.Known.OtherNamesOf(filter.Kind!, name) ?? []).Prepend(name).Any(type.Events.MayInclude);
    }
}
