using System.Collections.Immutable;
using System.ComponentModel;
using System.Text.Json;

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
    public SagaPlan Plan { get; }

    /// <summary>Everything that is wrong with the definition; empty if it can run.</summary>
    public ImmutableArray<string> Faults { get; }

    /// <summary>Creates the command of a step or of its undo. Throws what the definition's code throws.</summary>
    public abstract SagaCommand Command(int step, bool undo, SagaContext context);

    [Obsolete("Use ReadInput."), EditorBrowsable(EditorBrowsableState.Never)]
    public string NormalizeInput(string json) => Normalize("", json);

    [Obsolete("Use ReadInput, which validates the keys, or Command."), EditorBrowsable(EditorBrowsableState.Never)]
    public bool TryKey(int step, bool undo, SagaFrame frame, out string? key)
    {
        try
        {
            key = Key(step, undo, frame);
            return true;
        }
        catch (InvalidOperationException)
        {
            // The key depends on a result that the frame does not have.
            key = null;
            return false;
        }
    }

    /// <summary>
    /// Reads a saga's input, and returns it in the form in which it is stored. Refuses an input that does not match its type or makes an
    /// invalid key: otherwise the saga would start and then be stuck.
    /// </summary>
    /// <param name="id">The saga's id.</param>
    /// <param name="json">The input as JSON text.</param>
    public (string Input, Refusal? Refusal) ReadInput(string id, string json)
    {
        ArgumentNullException.ThrowIfNull(json);
        if (json.Length > SagaRules.InputLengthMax)
        {
            return ("", new Refusal(ActorsErrorCode.TooLarge, $"The input has {json.Length} characters. Use at most {SagaRules.InputLengthMax}."));
        }

        try
        {
            var input = Normalize(id, json);
            return (input, ValidateKeys(new SagaContext(id, input, ImmutableDictionary<string, string>.Empty, null)));
        }
        catch (JsonException exception)
        {
            return ("", new Refusal(ActorsErrorCode.InvalidRequest, Explain($"input of the saga '{Plan.Definition}'", json, exception)));
        }
    }

    /// <summary>Reads the payload of a signal, and returns it in the form in which it is stored.</summary>
    /// <param name="signal">The signal's name.</param>
    /// <param name="json">The payload as JSON text.</param>
    public (string Payload, Refusal? Refusal) ReadSignal(string signal, string json)
    {
        ArgumentNullException.ThrowIfNull(json);
        if (ValidateSignal(signal) is { } unknown) return ("", unknown);
        if (json.Length > SagaRules.InputLengthMax)
        {
            return ("", new Refusal(ActorsErrorCode.TooLarge, $"The payload has {json.Length} characters. Use at most {SagaRules.InputLengthMax}."));
        }

        try
        {
            return (NormalizeSignal(signal, json), null);
        }
        catch (JsonException exception)
        {
            return ("", new Refusal(ActorsErrorCode.InvalidRequest, $"The payload of the signal '{signal}' is not valid. {exception.Message}"));
        }
    }

    /// <summary>Returns a refusal if no step waits for the signal, or null.</summary>
    internal Refusal? ValidateSignal(string signal)
    {
        var waits = Plan.Steps.Where(step => step.Do == SagaCommand.SignalKind).Select(step => step.Name).ToList();
        return waits.Contains(signal) ? null : new Refusal(ActorsErrorCode.InvalidRequest, waits.Count == 0
            ? $"Sagas of '{Plan.Definition}' wait for no signals."
            : $"Sagas of '{Plan.Definition}' do not wait for the signal '{signal}'. Use one of: {string.Join(", ", waits)}.");
    }

    /// <summary>Marks what the definition declares as secret in the result of a step.</summary>
    internal virtual string MarkResult(int step, string json) => json;

    private protected abstract string Normalize(string id, string json);

    private protected abstract string NormalizeSignal(string signal, string json);

    private protected abstract string Explain(string what, string json, JsonException exception);

    private protected abstract string Key(int step, bool undo, SagaContext context);

    private Refusal? ValidateKeys(SagaContext context)
    {
        for (var i = 0; i < Plan.Steps.Length; i++)
        {
            var step = Plan.Steps[i];

            // A condition can be what protects its steps from such an input.
            if (step.When is not null) continue;
            var wrong = (step.Do is null ? null : ValidateKey(i, undo: false, context))
                ?? (step.Undo is null ? null : ValidateKey(i, undo: true, context));
            if (wrong is null) continue;
            return new Refusal(ActorsErrorCode.InvalidRequest, $"The input gives the step '{step.Name}' an invalid key. {wrong.Detail}");
        }

        return null;
    }

    private Refusal? ValidateKey(int step, bool undo, SagaContext context)
    {
        try
        {
            return SagaCommand.ValidateKey((undo ? Plan.Steps[step].Undo : Plan.Steps[step].Do)!, Key(step, undo, context));
        }
        catch (Exception)
        {
            // The key may depend on results that are not there yet. It is validated again before the command is sent.
            return null;
        }
    }
}

/// <summary>The blueprint of a definition with a known input type.</summary>
internal sealed class SagaBlueprint<TInput>(SagaAttribute attribute, TimeSpan? deadline, ImmutableArray<SagaStepBuilder<TInput>> steps)
    : SagaBlueprint(SagaPlan.Create(attribute, deadline, [.. steps.Select(step => step.ToPlan())]))
    where TInput : class
{
    public override SagaCommand Command(int step, bool undo, SagaContext context) => steps[step].Command(undo, new SagaContext<TInput>(context));

    internal override string MarkResult(int step, string json) => SecretJson.MarkAs(steps[step].ResultType, json);

    private protected override string Normalize(string id, string json) => ActorsJson.Write(ActorsJson.Read<TInput>(json));

    private protected override string NormalizeSignal(string signal, string json) => steps.First(step => step.ToPlan().Name == signal).ReadSignal(json);

    private protected override string Explain(string what, string json, JsonException exception) => JsonErrors.Explain<TInput>(what, json, exception);

    private protected override string Key(int step, bool undo, SagaContext context) => steps[step].Key(undo, new SagaContext<TInput>(context));
}
