using Actors.Outboxes;

namespace Actors.Tests.Outboxes;

/// <summary>A process of an application whose outbox has these failed messages.</summary>
internal sealed class FakeProcess(params FailedMessage[] messages) : IOutboxProcess
{
    internal bool Hangs { get; init; }

    internal string[] Unreadable { get; init; } = [];

    internal int Failed => messages.Length;

    internal int Actions { get; private set; }

    internal void Clear() => messages = [];

    public Task<OutboxFailures?> ListAsync(CancellationToken cancellationToken)
        => AnswerAsync<OutboxFailures?>(new OutboxFailures(Failed, messages) { Unreadable = Unreadable });

    public Task<OutboxOutcome> ActAsync(ActOnOutbox action, CancellationToken cancellationToken)
    {
        var hasMessage = messages.Any(message => message.Id == action.MessageId);
        if (hasMessage && !Hangs) Actions++;
        return AnswerAsync(hasMessage ? OutboxOutcome.Done : OutboxOutcome.NotFound);
    }

    private Task<T> AnswerAsync<T>(T answer) => Hangs ? new TaskCompletionSource<T>().Task : Task.FromResult(answer);
}
