using System.Collections.Immutable;
using System.Text.Json;
using Actors.Contracts;

namespace Actors.Sagas;

/// <summary>A definition that is ready to run: its steps as data, and the code that makes their commands.</summary>
public abstract class SagaBlueprint
{
    private protected SagaBlueprint(SagaPlan plan)
    {
        Plan = plan;
        Faults = SagaRules.Validate(plan);
    }

    /// <summary>The steps as data.</summary>
    public SagaPlan Plan { get; private set; }

    /// <summary>Everything that is wrong with the definition; empty if it can run.</summary>
    public ImmutableArray<string> Faults { get; private set; }

    /// <summary>Gets what the definition's code throws while a start or a signal is checked. The caller only gets a refusal.</summary>
    internal Action<Exception>? OnCheckFailed { get; set; }

    /// <summary>The loops whose items have a .NET type.</summary>
    internal virtual IEnumerable<(string Step, Type Type)> ItemTypes => [];

    /// <summary>The rate limits that the steps of a class declare.</summary>
    internal virtual IEnumerable<StepRateLimit> RateLimits => [];

    /// <summary>The signals whose payloads have a .NET type.</summary>
    internal virtual IEnumerable<(string Name, Type Payload)> SignalTypes => [];

    /// <summary>The records that the steps of a class emit.</summary>
    internal virtual IEnumerable<Type> EventTypes => [];

    /// <summary>Null for a definition in JSON.</summary>
    internal virtual Type? InputType => null;

    /// <summary>The results that the lambdas of a class can read.</summary>
    internal virtual ResultTypes Results => throw new NotSupportedException();

    /// <summary>The lambdas of a class, for each step.</summary>
    internal virtual ImmutableArray<StepCode> Code => throw new NotSupportedException();

    /// <summary>Creates the command of a step or of its undo. Throws what the definition's code throws.</summary>
    public abstract SagaCommand Command(int step, bool undo, SagaContext context);

    /// <summary>
    /// Reads a saga's input, and returns it in the form in which it is stored. Refuses an input that does not match its type or makes an
    /// invalid key: otherwise the saga would start and then be stuck.
    /// </summary>
    /// <param name="id">The saga's id.</param>
    /// <param name="json">The input as JSON text.</param>
    public (string Input, Refusal? Refusal) ReadInput(string id, string json)
    {
        ArgumentNullException.ThrowIfNull(json);
        if (RequestJson.Exceeds(json, SagaRules.InputLengthMax))
        {
            return ("", new Refusal(ActorsErrorCode.TooLarge, $"The input has {json.Length} characters. Use at most {SagaRules.InputLengthMax}."));
        }

        try
        {
            var input = Normalize(id, json);
            var wrongKey = ValidateKeys(new SagaContext(id, input, ImmutableDictionary<string, string>.Empty, null));
            return (input, wrongKey ?? StartTimes.Validate(this, id, input));
        }
        catch (LoopListException exception)
        {
            return ("", exception.ToRefusal());
        }
        catch (JsonException exception)
        {
            ReportUpgrade(exception);
            var detail = Explain($"input of the saga '{Plan.Definition}'", json, exception);
            return ("", new Refusal(ActorsErrorCode.InvalidRequest, detail));
        }
    }

    /// <summary>Reads the payload of a signal, and returns it in the form in which it is stored.</summary>
    /// <param name="signal">The signal's name.</param>
    /// <param name="json">The payload as JSON text.</param>
    public (string Payload, Refusal? Refusal) ReadSignal(string signal, string json)
    {
        ArgumentNullException.ThrowIfNull(json);
        if (ValidateSignal(signal) is { } unknown) return ("", unknown);
        if (RequestJson.Exceeds(json, SagaRules.InputLengthMax))
        {
            return ("", new Refusal(ActorsErrorCode.TooLarge, $"The payload has {json.Length} characters. Use at most {SagaRules.InputLengthMax}."));
        }

        try
        {
            return (NormalizeSignal(signal, json), null);
        }
        catch (JsonException exception)
        {
            ReportUpgrade(exception);
            return ("", new Refusal(ActorsErrorCode.InvalidRequest, $"The payload of the signal '{signal}' is not valid. {exception.Message}"));
        }
    }

    /// <summary>Whether an input has members or values that this build's type does not allow. That of another build may.</summary>
    internal bool CannotRead(string id, string json)
    {
        try
        {
            Normalize(id, json);
            return false;
        }
        catch (JsonException exception)
        {
            return exception is not MissingOffsetException;
        }
        catch (LoopListException)
        {
            return false;
        }
    }

    /// <summary>Gives the steps their default attempts. A silo calls this before it uses the blueprint.</summary>
    internal void CompleteRetries(bool shortensOutages) => Plan = DefaultRetries.Complete(Plan, shortensOutages);

    /// <summary>Returns a refusal if no step waits for the signal, or null.</summary>
    internal Refusal? ValidateSignal(string signal)
    {
        var waits = Plan.Signals.ToList();
        return waits.Contains(signal) ? null : new Refusal(ActorsErrorCode.InvalidRequest, waits.Count == 0
            ? $"Sagas of '{Plan.Definition}' wait for no signals."
            : $"Sagas of '{Plan.Definition}' do not wait for the signal '{signal}'. Use one of: {string.Join(", ", waits)}.");
    }

    /// <summary>The deadline, if it comes from the input; otherwise null. Throws what the definition's code throws.</summary>
    internal virtual SagaTime? Deadline(SagaContext context) => null;

    /// <summary>The computed time of a wait before the start; null if it needs a result.</summary>
    /// <exception cref="NotStartedException">The definition's code has asked for a result.</exception>
    internal virtual SagaTime? TimeAtStart(int step, SagaContext context) => Command(step, undo: false, context).Time;

    /// <summary>The service or grain that a step or its undo calls; null for other kinds of targets.</summary>
    internal virtual MethodTarget? CalleeOf(int step, bool undo) => null;

    /// <summary>Makes the list of a loop. Throws what the definition's code throws.</summary>
    /// <exception cref="LoopListException">The list cannot be used.</exception>
    internal virtual ImmutableArray<LoopItem> Items(int step, SagaContext context) => throw new NotSupportedException();

    /// <summary>The texts in which other builds send the same input.</summary>
    internal virtual IEnumerable<string> FormsOfInput(string json) => [];

    /// <summary>Marks what the definition declares as secret in the result of a step.</summary>
    internal virtual string MarkResult(int step, string json) => json;

    /// <summary>Returns the data of an event without the members that the input does not declare.</summary>
    internal virtual string InputOfEvent(string data) => data;

    /// <summary>Returns the data of an event without the members that a signal does not declare.</summary>
    internal virtual string PayloadOfEvent(string signal, string data)
    {
        if (SignalTypes.FirstOrDefault(known => known.Name == signal).Payload is not { } type) return data;
        return DeclaredPart.Of(data, type, SagaJson.Of(type).UsesFields);
    }

    private protected abstract string Normalize(string id, string json);

    private protected abstract string NormalizeSignal(string signal, string json);

    private protected abstract string Explain(string what, string json, JsonException exception);

    private protected abstract string Key(int step, bool undo, SagaContext context);

    /// <summary>Returns a function for the keys of a loop. It reads the context once, however many items there are.</summary>
    private protected virtual KeyOf ItemKeys(int step, SagaContext context) => throw new NotSupportedException();

    private protected delegate string KeyOf(bool undo, LoopItem? item);

    private void ReportUpgrade(JsonException failure)
    {
        if (UpgradeException.CauseOf(failure) is { } thrown) OnCheckFailed?.Invoke(thrown);
    }

    private Refusal? ValidateKeys(SagaContext context)
    {
        for (var i = 0; i < Plan.Steps.Length; i++)
        {
            var step = Plan.Steps[i];

            // A condition can be what protects its steps from such an input.
            if (step.When is not null) continue;
            var keys = step.Parallelism is null ? (undo, _) => Key(i, undo, context) : ItemKeys(i, context);
            foreach (var item in KnownItems(i, context))
            {
                if ((ValidateKey(i, undo: false, keys, item) ?? ValidateKey(i, undo: true, keys, item)) is not { } wrong) continue;
                var what = item is null ? $"the step '{step.Name}'" : $"item {item.Index} of the step '{step.Name}'";
                return new Refusal(ActorsErrorCode.InvalidRequest, $"The input gives {what} an invalid key. {wrong.Detail}");
            }
        }

        return null;
    }

    /// <summary>The items of a loop, if the input decides them. A step that is no loop has one call, without an item.</summary>
    private LoopItem?[] KnownItems(int step, SagaContext context)
    {
        if (Plan.Steps[step].Parallelism is null) return [null];
        try
        {
            return [.. Items(step, context)];
        }
        catch (Exception exception) when (exception is not LoopListException)
        {
            // The list may depend on results that are not there yet. It is validated again when the saga reaches the step.
            return [];
        }
    }

    private Refusal? ValidateKey(int step, bool undo, KeyOf keys, LoopItem? item)
    {
        if ((undo ? Plan.Steps[step].Undo : Plan.Steps[step].Do) is not { } kind) return null;
        try
        {
            var key = keys(undo, item);
            return CalleeOf(step, undo) is { } callee ? callee.ValidateKey(key) : SagaCommand.ValidateKey(kind, key);
        }
        catch (Exception)
        {
            // The key may depend on results that are not there yet. It is validated again before the command is sent.
            return null;
        }
    }
}

/// <summary>The blueprint of a definition with a known input type.</summary>
internal sealed class SagaBlueprint<TInput>(
    SagaAttribute attribute,
    TimeSpan? deadline,
    Func<SagaContext<TInput>, SagaTime>? computedDeadline,
    ImmutableArray<SagaStepBuilder<TInput>> steps)
    : SagaBlueprint(SagaPlan.Create(attribute, deadline, [.. steps.Select(step => step.ToPlan())]) with
    {
        HasComputedDeadline = computedDeadline is not null,
    })
    where TInput : class
{
    internal override IEnumerable<(string Step, Type Type)> ItemTypes
        => steps.Where(step => step.Loop is not null).Select(step => (step.ToPlan().Name, step.Loop!.ItemType));

    internal override IEnumerable<StepRateLimit> RateLimits => steps.Select(step => step.Limits.RateLimit).OfType<StepRateLimit>();

    internal override IEnumerable<(string Name, Type Payload)> SignalTypes
        => steps.SelectMany(step => step.Signals).DistinctBy(signal => signal.Name);

    internal override IEnumerable<Type> EventTypes => steps.Select(step => step.EventType).OfType<Type>().Distinct();

    internal override Type InputType => typeof(TInput);

    internal override ResultTypes Results { get; } = ListResults(steps);

    internal override ImmutableArray<StepCode> Code => [.. steps.Select(step => step.Code)];

    public override SagaCommand Command(int step, bool undo, SagaContext context)
        => steps[step].Command(undo, Typed(context, step, undo), context.Item);

    internal override SagaTime? Deadline(SagaContext context) => computedDeadline?.Invoke(Typed(context, step: 0, undo: false));

    internal override MethodTarget? CalleeOf(int step, bool undo) => steps[step].Callee(undo);

    internal override ImmutableArray<LoopItem> Items(int step, SagaContext context)
        => LoopItem.ListOf(Plan.Steps[step].Name, steps[step].Loop!.List(Typed(context, step, undo: false)));

    internal override IEnumerable<string> FormsOfInput(string json) => OtherForms.Of(json, typeof(TInput));

    internal override string InputOfEvent(string data) => DeclaredPart.Of(data, typeof(TInput));

    internal override string MarkResult(int step, string json)
        => steps[step].ResultType is { } type ? SagaJson.Of(type).MarkSecrets(json) : json;

    private protected override string Normalize(string id, string json)
    {
        var input = (TInput)ActorsJson.ReadSent(json, typeof(TInput));
        DateOffsets.Require(Plan, json, typeof(TInput));
        return RequestJson.Normalize(json, input);
    }

    private protected override string NormalizeSignal(string signal, string json)
    {
        var type = SignalTypes.First(known => known.Name == signal).Payload;
        var payload = NormalizePayload(type, json);
        DateOffsets.Require(Plan, json, type);

        // A client can leave out the fields. A refusal lets it send again, but only a reader needs the values.
        var isRead = Results.Find(signal) is { IsRead: true };
        if (!isRead || SagaJson.Of(type).FindMissingFields(json) is not { } missing) return payload;
        throw new JsonException(
            $"{missing} Send its fields. The .NET client leaves out all fields if JSON cannot write one of them, such as a cycle. "
            + "Put [JsonIgnore] on such a field.");
    }

    private protected override string Explain(string what, string json, JsonException exception)
        => exception is MissingOffsetException ? exception.Message : JsonErrors.ExplainSent(typeof(TInput), what, json, exception);

    private protected override string Key(int step, bool undo, SagaContext context)
        => steps[step].Key(undo, Typed(context, step, undo), item: null);

    private protected override KeyOf ItemKeys(int step, SagaContext context)
    {
        SagaContext<TInput>? typed = null;
        return (undo, item) => steps[step].Key(undo, typed ??= Typed(context, step, undo: false), item);
    }

    private static string NormalizePayload(Type type, string json)
    {
        var format = SagaJson.Of(type);
        try
        {
            return format.Normalize(json);
        }
        catch (JsonException exception)
        {
            // The serializer's own sentence names .NET types.
            throw new JsonException(JsonErrors.Explain(type, "payload", json, exception, format.Sent), exception);
        }
    }

    private static ResultTypes ListResults(ImmutableArray<SagaStepBuilder<TInput>> steps)
    {
        var results = new ResultTypes();
        foreach (var (index, step) in steps.Index())
        {
            // A step without a name is reported with the other faults.
            if (step.ToPlan() is not { Name: not null, Do: not null } plan) continue;
            results.Add(plan.Name, new ResultSource(index, step.KnownType, IsLoop: step.Loop is not null));
            foreach (var (signal, payload) in step.Signals) results.Add(signal, new ResultSource(index, payload));
        }

        return results;
    }

    private SagaContext<TInput> Typed(SagaContext context, int step, bool undo) => new(context, Results, undone: undo ? step : null);
}
