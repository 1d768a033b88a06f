using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using Actors.Contracts;
using Actors.Records;
using Actors.Sagas.Checks;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Actors.Sagas.Definitions;

/// <summary>The saga definitions that this silo has in memory: the classes of its build, and those in JSON that it has read.</summary>
internal sealed partial class SagaRegistry
{
    private readonly Dictionary<(string Name, int Version), (Type Class, SagaBlueprint Blueprint)> _definitions = [];
    private readonly Dictionary<SagaVersion, (Type Class, SagaBlueprint Blueprint)> _superseded = [];
    private readonly Lazy<ImmutableArray<SagaDefinitionDescription>> _descriptions;
    private readonly ILogger _logger;
    private readonly bool _shortensOutages;

    /// <param name="definitions">The classes.</param>
    /// <param name="activator">Creates them. Null: they need no services.</param>
    /// <param name="missing">Checks the targets of their steps. Null: they are not checked.</param>
    /// <param name="logger">Gets the exceptions of their code. Null: only their messages are kept.</param>
    /// <param name="shortensOutages">See <see cref="ShortOutages"/>.</param>
    public SagaRegistry(
        IEnumerable<SagaDefinitionType> definitions,
        SagaActivator? activator = null,
        MissingTargets? missing = null,
        ILogger? logger = null,
        bool shortensOutages = false)
    {
        _shortensOutages = shortensOutages;
        _logger = logger ?? NullLogger.Instance;
        var faults = ImmutableArray.CreateBuilder<string>();
        foreach (var type in definitions.Select(definition => definition.Type).Distinct()) Add(type, activator, faults);
        faults.AddRange(_superseded.Keys.Select(ExplainSuperseded).OfType<string>());
        var findings = _definitions.Values.Concat(_superseded.Values).SelectMany(entry => Check(entry.Class, entry.Blueprint)).ToList();
        Faults = [.. faults, .. findings.Where(finding => finding.IsFault).Select(finding => finding.Text)];
        var absent = _definitions.Values.Concat(_superseded.Values).SelectMany(one => missing?.Explain(one.Class, one.Blueprint) ?? []);
        Warnings = [.. findings.Where(finding => !finding.IsFault).Select(finding => finding.Text), .. absent, .. ExplainMissingChildren()];
        Names = [.. _definitions.Keys.Select(key => key.Name).Distinct().Order(StringComparer.Ordinal)];

        _descriptions = new(() => [.. _definitions.Values
            .OrderBy(entry => entry.Blueprint.Plan.Definition, StringComparer.Ordinal).ThenByDescending(entry => entry.Blueprint.Plan.Version)
            .Select(entry => Describe(entry.Class, entry.Blueprint))]);
        Faults = Faults.AddRange(SharedRateLimits.FindConflicts(RateLimits));
        Classes = [.. Plans.Select(entry => new SagaVersion(entry.Plan.Definition, entry.Plan.Version, entry.Plan.Hash))];
        RecordType = SagaState.Type with { FindBreach = change => SagaInvariants.FindViolation(change, PlanOf(change.Before.State)) };
    }

    /// <summary>The type of a saga's record, which also checks the invariants that need the saga's plan.</summary>
    internal RecordType<SagaState> RecordType { get; }

    /// <summary>Everything that is wrong with the definitions. The silo does not start if there is anything.</summary>
    internal ImmutableArray<string> Faults { get; }

    /// <summary>Probable mistakes with which a saga can still work. They are logged when the silo starts.</summary>
    internal ImmutableArray<string> Warnings { get; }

    /// <summary>The names of the saga classes.</summary>
    internal ImmutableArray<string> Names { get; }

    /// <summary>The versions of the classes, also of superseded ones.</summary>
    internal ImmutableArray<SagaVersion> Classes { get; }

    /// <summary>The definitions in JSON that <see cref="SagaCatalog"/> has read.</summary>
    internal ConcurrentDictionary<SagaVersion, JsonBlueprint> Documents { get; } = [];

    /// <summary>The definition classes with their steps.</summary>
    internal IEnumerable<(Type Class, SagaPlan Plan)> Plans
        => _definitions.Values.Concat(_superseded.Values).Select(entry => (entry.Class, entry.Blueprint.Plan));

    /// <summary>The rate limits of the classes, each with the name of its definition.</summary>
    internal IEnumerable<(StepRateLimit Limit, string Definition)> RateLimits => _definitions.Values.Concat(_superseded.Values)
        .SelectMany(entry => entry.Blueprint.RateLimits.Select(limit => (limit, entry.Blueprint.Plan.Definition)));

    /// <summary>The definitions with the schemas of their inputs, by name, the newest version first.</summary>
    internal ImmutableArray<SagaDefinitionDescription> Descriptions => _descriptions.Value;

    /// <summary>The highest version, which new sagas start with; null if the definition is unknown.</summary>
    internal SagaBlueprint? Newest(string definition) => _definitions.Values
        .Select(entry => entry.Blueprint)
        .Where(blueprint => blueprint.Plan.Definition == definition)
        .MaxBy(blueprint => blueprint.Plan.Version);

    /// <summary>Gives the steps of a new blueprint their default attempts.</summary>
    internal void CompleteRetries(SagaBlueprint blueprint) => blueprint.CompleteRetries(_shortensOutages);

    internal Refusal RefuseUnknown(string definition) => new(
        ActorsErrorCode.UnknownSagaDefinition,
        Names.IsEmpty
            ? $"Unknown saga definition '{definition}'. Register it with AddSaga, or PUT /v1/saga-definitions/{definition}/versions/1."
            : $"Unknown saga definition '{definition}'. The classes of this silo are: {string.Join(", ", Names)}. Register your own with AddSaga, or PUT /v1/saga-definitions/{definition}/versions/1.");

    internal SagaBlueprint? Find(string definition, int version) => _definitions.GetValueOrDefault((definition, version)).Blueprint;

    /// <summary>The blueprint that a saga was started with; null if this build cannot execute the saga.</summary>
    internal SagaBlueprint? BlueprintOf(SagaState saga)
    {
        var version = SagaVersion.Of(saga);
        if (Documents.TryGetValue(version, out var document)) return document;
        if (_superseded.TryGetValue(version, out var superseded)) return superseded.Blueprint;

        var current = Find(saga.Definition, saga.DefinitionVersion);
        return current?.Plan.Hash == saga.PlanHash ? current : null;
    }

    /// <summary>The plan that a saga was started with; null if there is no saga, or this build cannot execute it.</summary>
    internal SagaPlan? PlanOf(SagaState? saga) => saga is null ? null : BlueprintOf(saga)?.Plan;

    /// <summary>Says why a saga has no blueprint in this build.</summary>
    internal CallOutcome.Failed ExplainMissing(SagaState saga) => ExplainMissing(SagaVersion.Of(saga));

    /// <inheritdoc cref="ExplainMissing(SagaState)"/>
    internal CallOutcome.Failed ExplainMissing(SagaVersion needed)
    {
        var (name, version, _) = needed;
        if (Find(name, version) is null)
        {
            var missing = $"This build does not have version {version} of '{name}'. "
                + "The saga continues when a build that has it is deployed.";
            return new CallOutcome.Failed(FailureKind.NeedsBuild, SagaErrorCodes.DefinitionMissing, missing);
        }

        var changed = $"The steps of '{name}' version {version} have changed since the saga was started. "
            + "Restore them, and give the changed steps a new version.";
        return new CallOutcome.Failed(FailureKind.NeedsBuild, SagaErrorCodes.DefinitionChanged, changed);
    }

    private static SagaDefinitionDescription Describe(Type definition, SagaBlueprint blueprint)
        => new(blueprint.Plan, JsonSchemas.OfRequest(InputOf(definition)))
        {
            Signals = [.. blueprint.SignalTypes.Select(one => new SagaSignalDescription(one.Name, SchemaOf(one.Payload)))],
        };

    private static string SchemaOf(Type payload) => JsonSchemas.OfRequest(payload, SagaJson.Of(payload).UsesFields);

    private static Type InputOf(Type definition)
    {
        var type = definition;
        while (!type.IsGenericType || type.GetGenericTypeDefinition() != typeof(SagaDefinition<>)) type = type.BaseType!;
        return type.GetGenericArguments()[0];
    }

    /// <summary>Versions of a saga can share an input, so the names decide. An input of several sagas names each of them.</summary>
    private static string? ExplainInput(Type definition, string name)
    {
        var input = InputOf(definition);
        var named = input.GetInterfaces()
            .Where(face => face.IsGenericType && face.GetGenericTypeDefinition() == typeof(ISagaInput<>))
            .Select(face => face.GetGenericArguments()[0])
            .ToList();
        if (named.Count == 0 || named.Exists(saga => saga.GetCustomAttribute<SagaAttribute>()?.Name == name)) return null;
        return $"has the input {TypeNames.Of(input)}, which starts another saga: {TypeNames.Of(named[0])}. "
            + $"Let it implement ISagaInput<{TypeNames.Of(definition)}>.";
    }

    /// <summary>Whether Actors has thrown it to name a mistake in a class. A stack trace would bury that message.</summary>
    private static bool IsOurs(Exception exception)
    {
        var thrower = exception.TargetSite?.Module;
        return exception is InvalidOperationException && (thrower == typeof(SagaRegistry).Module || thrower == typeof(SagaPlan).Module);
    }

    private IEnumerable<ResultFinding> Check(Type type, SagaBlueprint blueprint)
    {
        if (!blueprint.Faults.IsEmpty) return [];
        var (saga, name) = ($"The saga class {TypeNames.Full(type)}", blueprint.Plan.Definition);
        var classes = _definitions.Values.Concat(_superseded.Values).Select(entry => entry.Blueprint);
        try
        {
            var versions = classes.Where(one => one.Plan.Definition == name).ToList();
            var isNewest = Newest(name) == blueprint;

            // An older version cannot be changed while it finishes its sagas.
            var sharedSignals = SharedSignals.FindMistakes(blueprint.Plan).Select(mistake => new ResultFinding(mistake, IsFault: isNewest));
            var findings = new ResultCheck(blueprint, isNewest, versions).Run().Concat(sharedSignals);
            return findings.Select(one => one with { Text = $"{saga} {(one.IsFault ? "is invalid" : "has a mistake")}. {one.Text}" });
        }
        catch (Exception exception)
        {
            // Code that cannot be read may still run.
            LogNotChecked(_logger, exception, TypeNames.Full(type));
            return [new ResultFinding($"{saga} was not checked for the results that it reads. {exception.Message}", IsFault: false)];
        }
    }

    /// <summary>That is no fault: another silo can have the child's class, or the store a definition of its name.</summary>
    private IEnumerable<string> ExplainMissingChildren()
        => from entry in Plans
           from step in entry.Plan.Steps
           from kind in new[] { step.Do, step.Undo }.Where(SagaCommand.IsChild).Distinct()
           let child = kind[SagaKeys.KindPrefix.Length..]
           where Newest(child) is null
           select $"The saga class {TypeNames.Full(entry.Class)} has a mistake. The step '{step.Name}' starts '{child}', which is not "
               + "registered. Add it with AddSaga. Until a silo has it, sagas wait there with 'unknown-saga-definition'.";

    private string? ExplainSuperseded(SagaVersion version)
    {
        var saga = $"The saga class {TypeNames.Full(_superseded[version].Class)} is superseded";
        if (Newest(version.Definition) is null) return $"{saga}, but no class replaces it. Register that class, or remove 'Superseded'.";
        if (Find(version.Definition, version.Number)?.Plan.Hash != version.Hash) return null;
        return $"{saga} by a class with the same version and steps, so their sagas cannot be told apart. Remove it.";
    }

    private void Add(Type type, SagaActivator? activator, ImmutableArray<string>.Builder faults)
    {
        var saga = $"The saga class {TypeNames.Full(type)}";
        faults.AddRange(JsonRoundTrip.Explain(InputOf(type), ActorsJson.Options).Select(lost => $"{saga} has an input that cannot be stored as JSON: {lost}."));
        SagaBlueprint blueprint;
        try
        {
            blueprint = (activator?.Create(type) ?? (SagaDefinition)Activator.CreateInstance(type)!).ToBlueprint();
        }
        catch (Exception exception)
        {
            var cause = exception is TargetInvocationException { InnerException: { } inner } ? inner : exception;
            if (!IsOurs(cause)) LogNotBuilt(_logger, cause, TypeNames.Full(type));
            faults.Add($"{saga} cannot be used. {(cause is InvalidOperationException ? "" : $"Its code threw a {cause.GetType().Name}: ")}{cause.Message}");
            return;
        }

        CompleteRetries(blueprint);
        blueprint.OnCheckFailed = exception => LogCheckFailed(_logger, exception, blueprint.Plan.Definition);
        faults.AddRange(blueprint.Faults.Select(fault => $"{saga} is invalid. {fault}"));
        faults.AddRange(
            from loop in blueprint.ItemTypes
            from lost in JsonRoundTrip.Explain(loop.Type, ActorsJson.Options)
            select $"{saga} has items in the step '{loop.Step}' that cannot be stored as JSON: {lost}.");
        faults.AddRange(
            from record in blueprint.EventTypes
            from lost in JsonRoundTrip.Explain(record, StateJson.Options)
            select $"{saga} has an event {TypeNames.Of(record)} that cannot be stored as JSON: {lost}.");
        var (name, version) = (blueprint.Plan.Definition, blueprint.Plan.Version);
        if (ExplainInput(type, name) is { } stray) faults.Add($"{saga} {stray}");
        if (type.GetCustomAttribute<SagaAttribute>()!.Superseded)
        {
            var key = new SagaVersion(name, version, blueprint.Plan.Hash);
            if (_superseded.TryAdd(key, (type, blueprint))) return;
            faults.Add($"{saga} has the same name, version and steps as {TypeNames.Full(_superseded[key].Class)}. Remove one of them.");
        }
        else if (!_definitions.TryAdd((name, version), (type, blueprint)))
        {
            faults.Add($"{saga} is version {version} of '{name}', and so is {TypeNames.Full(_definitions[(name, version)].Class)}. "
                + "Rename one of them, or give it another version.");
        }
    }

    [LoggerMessage(Level = LogLevel.Error, Message = "The constructor or Build of the saga class {SagaClass} has thrown.")]
    private static partial void LogNotBuilt(ILogger logger, Exception exception, string sagaClass);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The check of the saga class {SagaClass} has thrown.")]
    private static partial void LogNotChecked(ILogger logger, Exception exception, string sagaClass);

    [LoggerMessage(Level = LogLevel.Warning, Message = "A start or a signal of '{Definition}' was refused, because its code has thrown.")]
    private static partial void LogCheckFailed(ILogger logger, Exception exception, string definition);
}

/// <summary>A definition class that the host has registered.</summary>
internal sealed record SagaDefinitionType(Type Type);
