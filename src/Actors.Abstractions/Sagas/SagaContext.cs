using System.Collections.Immutable;
using System.Text.Json;
using Actors.Contracts;

namespace Actors.Sagas;

/// <summary>What the lambdas of a definition can use. It is the same on every attempt of a step.</summary>
/// <typeparam name="TInput">The saga's input.</typeparam>
public class SagaContext<TInput>
    where TInput : class
{
    private readonly SagaContext _context;
    private readonly ResultTypes _results;
    private readonly int? _undone;
    private StepInvocation? _invocation;

    internal SagaContext(SagaContext context, ResultTypes results, int? undone)
    {
        _context = context;
        _results = results;
        _undone = undone;
        Input = SagaDataException.ReadInput<TInput>(context.Input);
    }

    private protected SagaContext(SagaContext<TInput> other)
        => (_context, _results, _undone, Input) = (other._context, other._results, other._undone, other.Input);

    /// <summary>The saga's id, unique within its definition.</summary>
    public string Id => _context.Id;

    /// <summary>The input that the saga was started with.</summary>
    public TInput Input { get; }

    /// <summary>The context of the request that started the saga, such as its tenant.</summary>
    public ActorsContext Context => _context.Context;

    /// <summary>The time of the schedule's occurrence that the saga was started for. For any other saga, the time of its start.</summary>
    public DateTimeOffset DueAt => Past.DueAt;

    /// <summary>Why the saga compensates; null while it goes forward.</summary>
    public SagaError? Error => _context.Error;

    /// <summary>
    /// How often this step was refused and then tried again, if it has <c>ContinueOn</c>, <c>Until</c> or delays above an hour, or is a
    /// pivot that calls a service or a method; else 0. Put it into an own key if the service stores refusals.
    /// </summary>
    public int Refusals => _context.Refusals;

    /// <summary>In a step's method: its idempotency key, and whether it is in doubt. Only this differs between attempts.</summary>
    /// <exception cref="InvalidOperationException">It is read outside of the call of a method or a grain.</exception>
    public StepInvocation Invocation => _invocation
        ?? throw new InvalidOperationException("Invocation is only available while a step calls a method or a grain.");

    internal SagaContext Data => _context;

    private SagaContext Past => _context.IsForecast ? throw new NotStartedException() : _context;

    /// <summary>The code of the refusal after which the saga went on without an earlier step; null if it did not.</summary>
    public string? RefusalOf(string step) => Past.Refused.GetValueOrDefault(step);

    /// <inheritdoc cref="RefusalOf(string)"/>
    public string? RefusalOf<TResult>(StepResult<TResult> step) => RefusalOf(StepResult<TResult>.NameOf(step));

    /// <summary>Whether an earlier step was done and has a result.</summary>
    /// <remarks>If an undo asks about its own step while that is in doubt, the saga first repeats the step.</remarks>
    public bool HasResult(string step)
    {
        if (step == Past.InDoubt) throw new MissingResultException(step, $"It is unknown whether the step '{step}' was done.");
        return Past.Results.ContainsKey(step);
    }

    /// <summary>Whether an earlier step was done, or has taken the signal.</summary>
    public bool HasResult<TResult>(StepResult<TResult> step) => HasResult(StepResult<TResult>.NameOf(step));

    /// <summary>
    /// The reply of an earlier step. That of a loop is an array with the replies of its items; the loop's own undo gets that of its item.
    /// </summary>
    /// <remarks>If an undo reads the reply of its own step while that is in doubt, the saga first repeats the step.</remarks>
    /// <exception cref="InvalidOperationException">The step was not done, or does not exist.</exception>
    public TResult Result<TResult>(string step)
    {
        var source = _results.Find(step);
        _context.RequireWhole(step);
        if (!Past.Results.TryGetValue(step, out var json))
        {
            if (source is not null && source.Step == _undone) throw new MissingResultException(step, $"The step '{step}' has no result.");
            throw new InvalidOperationException(source is null
                ? $"No step or signal has a result named '{step}'. {_results.Allowed}"
                : $"The step '{step}' has no result, because it was not done. Ask HasResult first.");
        }

        try
        {
            return SagaDataException.ReadResult<TResult>($"The result of '{step}'", json, _context.Responses.Contains(step));
        }
        catch (SagaDataException exception) when (source?.TypeFor(source.Step == _undone) is { } written && written != typeof(TResult))
        {
            // Advice about stored members would mislead where the definition reads another kind of value.
            var advice = ResultTypes.Conflict(written, typeof(TResult)) ? "Use one type." : exception.InnerException!.Message;
            throw new SagaDataException($"{ResultTypes.ExplainMismatch(step, written, typeof(TResult))} {advice}", exception);
        }
    }

    /// <summary>The reply of an earlier step, or the payload of a signal. For a loop, an array of the replies.</summary>
    /// <exception cref="InvalidOperationException">The step was not done.</exception>
    public TResult Result<TResult>(StepResult<TResult> step) => Result<TResult>(StepResult<TResult>.NameOf(step));

    /// <summary>
    /// The fencing token of the lock that a <c>Hold</c> has taken. It is a new one if the saga had to take the lock again: to undo a step,
    /// after a break, or after a restore.
    /// </summary>
    /// <param name="hold">The name of the step that takes the lock.</param>
    /// <exception cref="InvalidOperationException">The saga has not passed such a step.</exception>
    public long FencingToken(string hold) => Result<HoldResult>(hold).FencingToken;

    /// <summary>Returns a copy for one attempt, with the item if this has one. An earlier attempt may still be using its own.</summary>
    internal SagaContext<TInput> During(StepInvocation? invocation)
    {
        var copy = (SagaContext<TInput>)MemberwiseClone();
        copy._invocation = invocation;
        return copy;
    }
}

/// <summary>What the lambdas of a loop can use: the saga's data, and one item.</summary>
/// <typeparam name="TInput">The saga's input.</typeparam>
/// <typeparam name="TItem">An item of the list.</typeparam>
public sealed class SagaContext<TInput, TItem> : SagaContext<TInput>
    where TInput : class
{
    internal SagaContext(SagaContext<TInput> saga, LoopItem item)
        : base(saga)
    {
        Index = item.Index;
        Item = SagaDataException.Read<TItem>($"Item {item.Index}", item.Json);
    }

    /// <summary>The item, as it was stored when the loop started.</summary>
    public TItem Item { get; }

    /// <summary>The item's place in the list, from 0. It tells equal items apart.</summary>
    public int Index { get; }

    /// <summary>In the undo of a loop, the reply to this item.</summary>
    /// <exception cref="InvalidOperationException">The item has no result.</exception>
    public TResult ItemResult<TResult>(StepResult<TResult[]> loop) => Result<TResult>(StepResult<TResult[]>.NameOf(loop));
}

/// <summary>The result of a step that takes a lock.</summary>
internal sealed record HoldResult(string Lock, long FencingToken);

/// <summary>The data that the commands of a saga are made from, as JSON text.</summary>
/// <param name="Id">The saga's id.</param>
/// <param name="Input">The saga's input.</param>
/// <param name="Results">The replies of the steps that were done, by the steps' names.</param>
/// <param name="Error">Why the saga compensates, or null.</param>
public sealed record SagaContext(string Id, string Input, ImmutableDictionary<string, string> Results, SagaError? Error)
{
    /// <summary>The saga's context. Before the start, it is that of the caller.</summary>
    internal ActorsContext Context { get => field ?? ActorsContext.Current; init; }

    internal DateTimeOffset DueAt { get; init; }

    /// <summary>The item that the command is for; null outside of a loop.</summary>
    internal LoopItem? Item { get; init; }

    /// <summary>How often the step of the command was refused and tried again.</summary>
    internal int Refusals { get; init; }

    /// <summary>For an undo whose step or item is in doubt, the name of that step. Otherwise null.</summary>
    internal string? InDoubt { get; init; }

    /// <summary>The codes of the refusals after which the saga went on, by step.</summary>
    internal ImmutableDictionary<string, string> Refused { get; init; } = [];

    /// <summary>The steps whose results are responses of other services, in which unknown and absent members are normal.</summary>
    internal ImmutableHashSet<string> Responses { get; init; } = [];

    /// <summary>The loops that have gone on without the results that did not fit.</summary>
    internal ImmutableHashSet<string> Incomplete { get; init; } = [];

    /// <summary>Whether the command is made before the start, so that it is unknown how earlier steps will end.</summary>
    internal bool IsForecast { get; init; }

    /// <exception cref="LoopListException">The result of the step lacks those of some items.</exception>
    internal void RequireWhole(string step)
    {
        if (!Incomplete.Contains(step)) return;
        throw new LoopListException(SagaErrorCodes.TooLarge, $"The step needs the results of '{step}', and some of them did not fit.");
    }
}

/// <summary>This silo cannot read what a step needs, such as an input that does not match its type in this build. Another one may be able to.</summary>
public sealed class SagaDataException : Exception
{
    internal SagaDataException(string message, Exception? cause = null)
        : base(message, cause)
    {
    }

    internal static T ReadInput<T>(string json) => Read("The input", json, () => StoredJson.Default.Read<T>(json, JsonOrigin.Work));

    /// <summary>Reads an item of a loop.</summary>
    internal static T Read<T>(string what, string json) => Read(what, json, () => StoredJson.Default.Read<T>(json));

    /// <summary>Reads the result of a step, or the payload of a signal.</summary>
    internal static T ReadResult<T>(string what, string json, bool isResponse)
        => Read(what, json, () => (T)SagaJson.Of(typeof(T)).Read(json, isResponse ? JsonOrigin.Response : JsonOrigin.Stored));

    private static T Read<T>(string what, string json, Func<T> read)
    {
        DateOffsets.NoteRead(json, typeof(T));
        try
        {
            return read();
        }
        catch (Exception exception) when (exception is JsonException or NotSupportedException)
        {
            throw new SagaDataException($"{what} does not match the type '{typeof(T).Name}' of this build: {exception.Message}", exception);
        }
    }
}
