using System.Collections.Immutable;
using Actors.Security;
using Actors.Storage;

namespace Actors.Records;

/// <summary>A command that was applied in memory and waits for its commit.</summary>
internal abstract class PendingCommand<TState>
    where TState : class
{
    internal bool Writes { get; private protected set; }

    internal bool CommitsAlone { get; private protected set; }

    /// <summary>Whether the store has refused a write that the command has shared with others. From then on it has its own.</summary>
    internal bool IsSuspect { get; set; }

    /// <summary>Who sent the command. Commands of several callers can share a commit.</summary>
    internal CalledBy By { get; } = CalledBy.Current;

    /// <summary>The trace and the context of the request that sent the command, or null.</summary>
    internal Metadata? Metadata { get; } = Metadata.Current;

    /// <summary>Whether the command only reads, so that the committed state is good enough for its reply.</summary>
    internal bool ReadsOnly { get; init; }

    internal Transition<TState> Transition { get; private protected set; }

    internal RecordImage<TState> After => Transition.After;

    /// <summary>The span of the wait for the commit, in the trace of the request.</summary>
    internal CommitSpan Span { get; set; }

    internal abstract IEnumerable<string> RequestIds { get; }

    internal abstract ImmutableArray<RecordEvent> Events { get; }

    internal abstract DueChange Due { get; }

    /// <summary>Applies the command to an image. If its own code throws, only its caller gets the exception.</summary>
    internal abstract void Apply(RecordType<TState> type, ref RecordImage<TState> image, Moment now);

    internal abstract ImmutableArray<NewReceipt> Receipts();

    internal abstract void Complete();

    internal abstract void CompleteFrom(StoredReceipt receipt);

    internal abstract void Fail(Exception exception);
}

internal sealed class PendingCommand<TState, TReply>(
    Func<RecordImage<TState>, Moment, Decision<TState, TReply>> decide, RequestIdentity<TReply>? request) : PendingCommand<TState>
    where TState : class
{
    private readonly TaskCompletionSource<TReply> _reply = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Decision<TState, TReply> _decision;
    private Exception? _thrown;

    internal Task<TReply> Reply => _reply.Task;

    /// <summary>Whether the reply comes from an earlier attempt.</summary>
    internal bool Replayed { get; private set; }

    internal override IEnumerable<string> RequestIds => request switch
    {
        null => _decision.BarsMayExist ? _decision.Bars.Select(bar => bar.RequestId) : [],
        _ => request.Ids,
    };

    internal override ImmutableArray<RecordEvent> Events => Writes ? _decision.Events : [];

    internal override DueChange Due => Writes ? _decision.Due : DueChange.Keep;

    internal override void Apply(RecordType<TState> type, ref RecordImage<TState> image, Moment now)
    {
        try
        {
            type.RequireOwn(image.State, Metadata?.Context?.Caller);
            (_decision, _thrown) = (decide(image, now), null);
        }
        catch (Exception exception)
        {
            // It waits like a refusal, because the image can have changes that will be dropped.
            (_decision, _thrown) = (Decide.Keep<TState, TReply>(default!), exception);
        }

        // Removing a record that does not exist is not a write.
        Writes = _decision.Writes && (image.Exists || _decision.Next is not null);
        CommitsAlone = Writes && _decision.CommitsAlone;
        Transition = new Transition<TState>(image, Writes ? image.After(_decision.Next, _decision.VersionMin) : image, now);
        image = After;
    }

    internal override ImmutableArray<NewReceipt> Receipts()
    {
        if (!Writes) return [];
        if (request is null) return _decision.Bars;

        var own = new NewReceipt(request.Id, request.BodyHash, request.Write(_decision.Reply), request.Retention);
        var receipts = _decision.Bars.Add(own);
        foreach (var (id, hash) in request.Others) receipts = receipts.Add(own with { RequestId = id, BodyHash = hash });
        return receipts;
    }

    internal override void Complete()
    {
        if (_thrown is not null)
        {
            Fail(_thrown);
            return;
        }

        Span.End("committed");
        _reply.TrySetResult(_decision.Reply);
    }

    internal override void CompleteFrom(StoredReceipt receipt)
    {
        if (request is null)
        {
            Fail(new BarExistsException());
            return;
        }

        Replayed = true;
        Span.End("replayed");
        try
        {
            if (!request.Fits(receipt)) throw new RequestIdReusedException(request.Id, receipt);
            _reply.TrySetResult(request.Read(receipt));
        }
        catch (Exception exception)
        {
            // The commit loop must go on, because it still has this command's change in memory.
            _reply.TrySetException(exception);
        }
    }

    internal override void Fail(Exception exception)
    {
        Span.Fail(exception);
        _reply.TrySetException(exception);
    }
}
