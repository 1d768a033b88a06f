using System.Runtime.CompilerServices;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;

namespace Actors.EntityFrameworkCore;

/// <summary>
/// What the application's delegate has done under one execution strategy. When the strategy runs it again, this keeps a message of the
/// failed run from being sent twice. The README has the argument.
/// </summary>
internal sealed class StrategyRuns
{
    private static readonly ConditionalWeakTable<ExecutionStrategy, StrategyRuns> Strategies = [];

    private readonly Lock _gate = new();
    private Run _current = new(0);
    private EarlierRuns _earlier = new();

    /// <summary>Decides about a message that is about to be added. A repeat gets the id of the message that it repeats.</summary>
    /// <exception cref="InvalidOperationException">A command or a job could be sent twice.</exception>
    internal static Admission Admit(OutboxMessage message, Predicate<OutboxMessage> isUnsaved)
    {
        var admission = Admission.New;
        if (message.IsMerged) return admission;
        Use(runs => admission = runs.Decide(message, isUnsaved));
        return admission;
    }

    /// <summary>Call it before each save.</summary>
    /// <exception cref="InvalidOperationException">The run repeats a command or a job in doubt, but writes other rows.</exception>
    internal static void NoteSave(DbContext context) => Use(runs =>
    {
        runs._current.Writes.Add(context);
        runs.RequireSameWork();
    });

    /// <summary>Call it for SQL whose effect on the rows is unknown.</summary>
    internal static void NoteOtherWrite() => Use(runs => runs._current.Writes.AddUnknown());

    // A protected member. No event of a context says that its strategy runs the application's code again.
    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_ExceptionsEncountered")]
    private static extern List<Exception> FailuresOf(ExecutionStrategy strategy);

    private static void Use(Action<StrategyRuns> use)
    {
        if (ExecutionStrategy.Current is not { RetriesOnFailure: true } strategy) return;

        var runs = Strategies.GetOrCreateValue(strategy);
        lock (runs._gate)
        {
            runs.Enter(FailuresOf(strategy).Count);
            use(runs);
        }
    }

    private static InvalidOperationException InDoubt(OutboxMessage message) => new(
        $"The reply to a commit was lost, so {message.Subject} may have been committed with your rows. "
        + "EF Core has run the work again, and this run is not known to be the same, so it was stopped. Read your rows: if they have "
        + "the change, it is delivered once. Otherwise repeat the work.");

    private static InvalidOperationException Committed(OutboxMessage message) => new(
        $"EF Core has run the work again although it failed after its commit, so {message.Subject} would be sent twice. "
        + "This run was stopped, and the first message is delivered. Let the commit be the last thing that the delegate does.");

    private void Enter(int number)
    {
        // The application uses the strategy for other work.
        if (number < _current.Number)
        {
            _earlier = new EarlierRuns();
            _current = new Run(number);
        }
        else if (number > _current.Number)
        {
            _earlier.Add(_current.Messages, _current.Writes);
            _current = new Run(number);
        }
    }

    private Admission Decide(OutboxMessage message, Predicate<OutboxMessage> isUnsaved)
    {
        if (_current.Messages is [.., { Commit.State: not CommitState.Open }]) GoOnAfterCommit();

        if (_earlier.FindLeftOver(message, isUnsaved) is { } leftOver)
        {
            if (message.IsCumulative) throw UnsavedMessages.LeftOver(message);
            if (leftOver.HasSameData(message)) return Admission.AlreadyInContext;
        }

        if (message.IsCumulative && _earlier.HasCommitted(message)) throw Committed(message);

        var admission = Admission.New;
        if (_earlier.FindInDoubt(message, _current.Positions) is { } repeated)
        {
            message.Repeat(repeated);
            admission = Admission.Repeat;
            if (message.IsCumulative) _current.RepeatedCumulative = message;
            RequireSameWork();
        }
        else if (message.IsCumulative && _earlier.HasInDoubt(message))
        {
            throw InDoubt(message);
        }

        _current.Messages.Add(message);
        return admission;
    }

    /// <summary>The delegate is a loop or handles a failure, or the application uses the strategy for other work.</summary>
    private void GoOnAfterCommit()
    {
        // What follows a commit in doubt cannot be told from the work of that commit.
        if (_current.Messages.Exists(message => message.Commit?.State == CommitState.InDoubt)) _current.Writes.AddUnknown();
        else if (_current.Number == 0) _current = new Run(0);
    }

    /// <summary>
    /// Throws if a run that repeats a command writes other rows than the run in doubt. A worker that has gone on to its next item can
    /// send an equal command, and only the rows tell that from a repeat.
    /// </summary>
    private void RequireSameWork()
    {
        if (_current.RepeatedCumulative is { } message && !_earlier.Writes.Covers(_current.Writes)) throw InDoubt(message);
    }

    /// <summary>One run of the delegate. Its number is that of the failures before it.</summary>
    private sealed record Run(int Number)
    {
        internal List<OutboxMessage> Messages { get; } = [];

        internal RowWrites Writes { get; } = new();

        /// <summary>For each address, how many of its messages in doubt this run has passed.</summary>
        internal Dictionary<string, int> Positions { get; } = [];

        internal OutboxMessage? RepeatedCumulative { get; set; }
    }
}

/// <summary>How a new message relates to those of a strategy's earlier runs.</summary>
internal enum Admission
{
    New = 0,

    /// <summary>It has the id of a message whose commit is in doubt.</summary>
    Repeat = 1,

    AlreadyInContext = 2,
}
