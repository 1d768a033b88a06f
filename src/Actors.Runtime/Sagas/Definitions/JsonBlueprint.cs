using System.Collections.Immutable;
using System.Text.Json;
using Actors.Commands;
using Actors.Contracts;
using Actors.Outbound;

namespace Actors.Sagas.Definitions;

/// <summary>A definition in JSON that is ready to run.</summary>
internal sealed class JsonBlueprint(SagaPlan plan, string document, DeclaredMembers input, ImmutableArray<JsonStep> steps, IDictionary<string, string> secrets)
    : SagaBlueprint(plan)
{
    internal string Document => document;

    internal ImmutableArray<JsonStep> Steps => steps;

    internal TimeCall? ComputedDeadline { get; init; }

    internal bool HasSecret => input.HasSecret || steps.Any(step => step.HasSecret);

    internal SagaDefinitionDescription Describe() => new(Plan, input.Schema)
    {
        Signals = [.. Plan.Signals.Select(name => new SagaSignalDescription(name, MembersOf(name)!.Schema))],
    };

    public override SagaCommand Command(int step, bool undo, SagaContext context)
    {
        var call = (undo ? steps[step].Undo : steps[step].Do)!;
        var values = new SagaValues(context, secrets).With(context.Item);
        try
        {
            Require([call], placeholder => placeholder.IsSetting, values);
        }
        catch (DefinitionException exception)
        {
            // A setting that this silo lacks is no reason to compensate.
            throw new SagaDataException(exception.Message);
        }

        // The start has not checked the steps of branches. A step must not be done if its undo cannot be made.
        var needsValues = !undo && call is not FailCall;
        if (needsValues) Require(steps[step].Calls, placeholder => placeholder.IsKnownAtStart || placeholder.IsItem, values);
        return call.Make(values);
    }

    internal override SagaTime? Deadline(SagaContext context) => ComputedDeadline?.Make(new SagaValues(context, secrets)).Time;

    internal override SagaTime? TimeAtStart(int step, SagaContext context)
        => steps[step].Do is TimeCall { Source.IsKnownAtStart: true } ? base.TimeAtStart(step, context) : null;

    internal override ImmutableArray<LoopItem> Items(int step, SagaContext context)
        => steps[step].List!.Read(new SagaValues(context, secrets));

    /// <summary>What later steps and conditions read of a step's result.</summary>
    internal ResultUse UseOf(string step) => steps.SelectMany(later => later.Do?.Templates.Placeholders ?? [])
        .Concat(steps.Select(later => later.List?.Source).OfType<Placeholder>())
        .Select(placeholder => placeholder.UseOf(step))
        .Append(ResultUse.Stored)
        .Max();

    internal override string InputOfEvent(string data) => DeclaredPartOf(data, input);

    internal override string PayloadOfEvent(string signal, string data)
        => MembersOf(signal) is { } members ? DeclaredPartOf(data, members) : data;

    internal override string MarkResult(int step, string json)
        => steps[step].Do is HttpCall call ? ReplySecrets.Mark(json, call.SecretResults) : json;

    /// <inheritdoc cref="JsonCall.CheckAsync"/>
    internal Task CheckAsync(ICommandTargets targets, OutboundCaller caller, CancellationToken cancellationToken)
    {
        var calls = steps.SelectMany(step => step.Calls).ToList();

        // Not checked when the document is read, because stored definitions must stay readable.
        if (calls.SelectMany(call => call.Templates.Marks).FirstOrDefault() is { } mark)
        {
            throw mark.Fault($"The name '{SecretJson.Member}' is reserved. Declare a secret in 'input' or in 'secretResults'.");
        }

        if (SharedSignals.FindMistakes(Plan).FirstOrDefault() is { } mistake) throw new DefinitionException("/steps", mistake);

        Require(calls, placeholder => placeholder.IsSetting, AtStart("", "{}"));
        return Task.WhenAll(calls.Select(call => call.CheckAsync(targets, caller, cancellationToken)));
    }

    private protected override string Normalize(string id, string json)
    {
        var stored = input.Normalize(RequestJson.WithoutList(json));
        var values = AtStart(id, stored);
        foreach (var step in steps.Where(step => step.Plan.When is null))
        {
            Require(step.Calls, placeholder => placeholder.IsKnownAtStart, values);
            if (step.List is not { Source.IsKnownAtStart: true } list) continue;
            foreach (var item in list.Read(values)) RequireItem(step, item, values);
        }

        return stored;
    }

    private protected override string NormalizeSignal(string signal, string json)
        => MembersOf(signal)!.Normalize(RequestJson.WithoutList(json));

    private protected override string Explain(string what, string json, JsonException exception) => $"The {what} is not valid. {exception.Message}";

    private protected override string Key(int step, bool undo, SagaContext context) => (undo ? steps[step].Undo : steps[step].Do)?.Key(new SagaValues(context, secrets)) ?? "";

    private protected override KeyOf ItemKeys(int step, SagaContext context)
    {
        SagaValues? values = null;
        return (undo, item) => (undo ? steps[step].Undo : steps[step].Do)?.Key((values ??= new(context, secrets)).With(item)) ?? "";
    }

    private static string DeclaredPartOf(string data, DeclaredMembers members)
        => DeclaredPart.Of(data, members.Names);

    private static void RequireItem(JsonStep step, LoopItem item, SagaValues values)
    {
        try
        {
            Require(step.Calls, placeholder => placeholder.IsItem, values.With(item));
        }
        catch (DefinitionException exception)
        {
            throw new JsonException($"Item {item.Index} of the step '{step.Plan.Name}' cannot be used. {exception.Message}", exception);
        }
    }

    private static void Require(IEnumerable<JsonCall> calls, Func<Placeholder, bool> which, SagaValues values)
    {
        foreach (var placeholder in calls.SelectMany(call => call.Templates.Placeholders).Where(which)) placeholder.Read(values);
    }

    private DeclaredMembers? MembersOf(string signal)
        => steps.SelectMany(step => step.Signals).FirstOrDefault(known => known.Name == signal).Members;

    private SagaValues AtStart(string id, string json) => new(new SagaContext(id, json, ImmutableDictionary<string, string>.Empty, Error: null), secrets);
}

/// <summary>A step of a definition in JSON.</summary>
internal sealed record JsonStep(SagaPlanStep Plan, JsonCall? Do = null, JsonCall? Undo = null, DeclaredMembers? Signal = null)
{
    /// <summary>The list, if the step is a loop.</summary>
    internal JsonList? List { get; init; }

    /// <summary>The signals of which the step takes the first.</summary>
    internal ImmutableArray<(string Name, DeclaredMembers Members)> AnyOf { get; init; } = [];

    /// <summary>All signals that the step waits for, or that end its attempts.</summary>
    internal ImmutableArray<(string Name, DeclaredMembers Members)> Signals => Signal is null ? AnyOf : [(Plan.Signal!, Signal)];

    internal bool HasSecret => Do is HttpCall { SecretResults.Count: > 0 } || Signals.Any(signal => signal.Members.HasSecret);

    internal IEnumerable<JsonCall> Calls => new[] { Do, Undo }.OfType<JsonCall>();
}
