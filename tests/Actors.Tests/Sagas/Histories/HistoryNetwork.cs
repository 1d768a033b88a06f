using Actors.Commands;
using Actors.Sagas;
using Actors.Sagas.Targets;
using Actors.Storage;
using Microsoft.Extensions.Options;

namespace Actors.Tests.Sagas.Histories;

/// <summary>Keeps everything that leaves a saga, and every request for a slot, until the history lets it go on.</summary>
internal sealed class HistoryNetwork(int seed, HistoryLoop loop, Transcript transcript)
    : SagaTransport(grains: null!, participants: null!, loop)
{
    private readonly List<Message> _messages = [];
    private SagaLimits? _limits;

    /// <summary>In an order that does not depend on which was sent first.</summary>
    internal List<Message> Messages => [.. _messages.OrderBy(message => message.Name, StringComparer.Ordinal)];

    /// <summary>How many of 100 requests have to wait for a slot.</summary>
    internal int QueuedShare { get; set; } = 35;

    internal override SagaLimits LimitsOf(RecordKey saga) => _limits ??= new Slots(this, loop);

    internal override double NextJitter() => Draw("jitter") / 100.0;

    internal override Task<CommandReply> SendAsync(
        RecordKey saga, SagaCommand command, CommandCall call, CancellationToken cancellationToken)
    {
        var request = new Request(Describe(saga, command, call), command, call);
        Add(request);
        return request.Reply.Task;
    }

    internal void Add(Message message)
    {
        _messages.Add(message);
        transcript.Add(Transcript.Call, message.Name);
    }

    internal void Remove(Message message) => _messages.RemoveAll(other => ReferenceEquals(other, message));

    /// <summary>The silo has died, and its methods with it. Only requests to services are still on their way.</summary>
    internal void Cut()
    {
        _messages.RemoveAll(message => message is not Request { Command.Kind: SagaCommand.HttpKind });
        _limits = null;
    }

    /// <summary>Ends one wait for a slot whose token is cancelled. Returns false if there is none.</summary>
    internal bool EndInterruptedWait()
    {
        if (_messages.Find(message => message is SlotWait { Token.IsCancellationRequested: true }) is not SlotWait wait) return false;
        Remove(wait);
        wait.Slot.SetResult(null);
        return true;
    }

    private static string Describe(RecordKey saga, SagaCommand command, CommandCall call)
    {
        if (command.Kind == SagaCommand.LockKind) return $"{saga.Key} claims {command.Key}";
        var headers = (command.Headers ?? []).Select(header => $"{header.Key}={header.Value}").Order(StringComparer.Ordinal);
        var isInDoubt = command.Attempt?.InDoubt ?? command.Invocation?.IsInDoubt;
        var key = command.Attempt?.IdempotencyKey ?? command.Invocation?.IdempotencyKey;
        return $"{call.RequestId} {command.Name} {command.Key} {command.Body} undoes={call.Undoes} inDoubt={isInDoubt} key={key} "
            + string.Join(' ', headers);
    }

    private int Draw(string text) => HistoryTargets.Draw(seed, $"{text} {loop.GetTimestamp()}");

    private Task<IDisposable?> WaitAsync(string destination, int share, CancellationToken token)
    {
        if (Draw($"{destination} {_messages.Count}") >= share) return Task.FromResult<IDisposable?>(Stream.Null);
        var wait = new SlotWait($"a slot for {destination}", token);
        Add(wait);
        return wait.Slot.Task;
    }

    internal abstract record Message(string Name);

    /// <summary>The request of a step, or a claim.</summary>
    internal sealed record Request(string Name, SagaCommand Command, CommandCall Call) : Message(Name)
    {
        internal TaskCompletionSource<CommandReply> Reply { get; } = new();
    }

    /// <summary>A notice, a withdrawal or a termination.</summary>
    internal sealed record Duty(string Name, Func<Task> Deliver) : Message(Name);

    internal sealed record SlotWait(string Name, CancellationToken Token) : Message(Name)
    {
        internal TaskCompletionSource<IDisposable?> Slot { get; } = new();
    }

    private sealed class Slots(HistoryNetwork network, TimeProvider time)
        : SagaLimits(budget: null!, Options.Create(new SagaOptions()), time)
    {
        internal override async Task<IDisposable> EnterBackgroundAsync(CancellationToken stopping)
            => await network.WaitAsync("background work", network.QueuedShare / 2, stopping)
                ?? throw new OperationCanceledException(stopping);

        internal override Task<IDisposable?> TakeSlotAsync(CallLimit limit, CancellationToken interrupted)
            => network.WaitAsync(limit.Destination, network.QueuedShare, interrupted);
    }
}
