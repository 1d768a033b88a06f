using System.Collections.Immutable;
using System.ComponentModel;

namespace Actors.Sagas;

[Obsolete("Use SagaStepBuilder<TInput>."), EditorBrowsable(EditorBrowsableState.Never)]
public sealed class SagaUndoBuilder<TInput>
    where TInput : class
{
    private readonly SagaStepBuilder<TInput> _step;

    internal SagaUndoBuilder(SagaStepBuilder<TInput> step) => _step = step;

    public SagaUndoBuilder<TInput> Call<TTarget>(Func<SagaContext<TInput>, string> key, Func<SagaContext<TInput>, object> command)
    {
        _step.Undo<TTarget>(key, command);
        return this;
    }

    public SagaUndoBuilder<TInput> Timeout(TimeSpan timeout)
    {
        _step.Timeout(timeout);
        return this;
    }

    public SagaUndoBuilder<TInput> Retry(SagaRetry retry)
    {
        _step.RetryUndo(retry);
        return this;
    }
}

[Obsolete("Use SagaContext."), EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SagaFrame(string Id, string Input, ImmutableDictionary<string, string> Results, SagaError? Error)
{
    public static implicit operator SagaContext(SagaFrame frame) => new(frame.Id, frame.Input, frame.Results, frame.Error);
}

[Obsolete("Use Page<SagaDescription>."), EditorBrowsable(EditorBrowsableState.Never)]
public sealed record SagaPage
{
    public ImmutableArray<SagaDescription> Items { get; init; } = [];

    public string? NextCursor { get; init; }

    public Refusal? Refusal { get; init; }

    public static implicit operator SagaPage(Page<SagaDescription> page)
        => new() { Items = page.Items, NextCursor = page.NextCursor, Refusal = page.Refusal };
}
