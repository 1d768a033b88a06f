using System.Collections.Immutable;
using Actors.Commands;
using Actors.Leases;
using Actors.Sagas;
using Actors.Sagas.Targets;
using Actors.Storage;

namespace Actors.Tests.Sagas.Histories;

/// <summary>
/// Starts one or two sagas, disturbs them with random steps, and then lets them end undisturbed. Each step depends only on the seed and on
/// what the sagas have shown so far, so two builds with the same behaviour get the same steps.
/// </summary>
internal sealed class History
{
    private const int CalmStepsMax = 600;

    private static readonly SagaVerb[] Verbs =
    [
        SagaVerb.Cancel, SagaVerb.Cancel, SagaVerb.Cancel, SagaVerb.Pause, SagaVerb.Pause, SagaVerb.Resume, SagaVerb.Retry,
    ];

    private readonly Random _random;
    private readonly Transcript _transcript = new();
    private readonly HistoryLoop _loop = new();
    private readonly HistoryStore _store;
    private readonly HistoryNetwork _network;
    private readonly HistorySilo _silo;
    private readonly HistoryTargets _targets;
    private readonly HistoryOperator _operator;
    private readonly DefectLog _defects = new();
    private Backup? _backup;
    private bool _splitsCommits;
    private bool _hasMisled;

    private History(HistoryHost host, int seed)
    {
        _random = new Random(seed);
        _targets = new HistoryTargets(seed);
        _store = new HistoryStore(_loop, _transcript);
        _network = new HistoryNetwork(seed, _loop, _transcript);
        _silo = new HistorySilo(host, _loop, _store, _network, _defects);
        _operator = new HistoryOperator(_silo, _store, _network, _targets, _transcript);
    }

    /// <summary>Returns the transcript. Call it without a synchronization context.</summary>
    /// <param name="host">The shared services.</param>
    /// <param name="seed">The seed.</param>
    /// <param name="stepsMax">The number of steps after which nothing disturbs the sagas any more.</param>
    internal static string Run(HistoryHost host, int seed, int stepsMax = int.MaxValue) => new History(host, seed).Run(stepsMax);

    /// <summary>
    /// Returns what is wrong with the sagas' effects. Here, races and crashes also come between commits that not every build
    /// makes, such as those which 0.5.0 took for a round with several outcomes. So these histories cannot be compared.
    /// </summary>
    internal static List<string> Judge(HistoryHost host, int seed)
    {
        var history = new History(host, seed) { _splitsCommits = true };
        history.Run(int.MaxValue);
        return [.. history._defects.Found, .. history.FindWrongEffects()];
    }

    private IEnumerable<string> FindWrongEffects()
    {
        if (!HasEnded()) yield return "The sagas do not end.";
        if (_silo.Locks.Values.Any(one => !one.Queue.IsEmpty)) yield return "A lock is still claimed.";

        // The runtime cannot know better than an operator, a service that lies, or a backup.
        if (_operator.HasOverruled || _hasMisled) yield break;

        // A child that has completed is the effect of its parent's step.
        var balances = _targets.Balances;
        foreach (var parent in _store.Rows.Where(row => row.Status == "completed").Select(row => _store.Read(row.Key).Parent?.Saga))
        {
            if (parent is null) continue;
            var step = parent.Item is null ? $"{parent.Id}/{parent.Step}" : $"{parent.Id}/{parent.Step}[{parent.Item}]";
            balances = balances.SetItem(step, balances.GetValueOrDefault(step) + 1);
        }

        foreach (var (request, effects) in balances.Where(balance => balance.Value != 0))
        {
            var saga = _store.Rows.Single(row => request.StartsWith($"{row.Key.Key}/", StringComparison.Ordinal));
            if (effects != 1 || saga.Status != "completed") yield return $"'{request}' has {effects} effects, and is {saga.Status}.";
        }
    }

    private string Run(int stepsMax)
    {
        var steps = Math.Min(_random.Next(5, 60), stepsMax);
        Take(StartSagas);
        for (var step = 1; step < steps && !HasEnded(); step++) Take(Disturb);

        _network.QueuedShare = 0;
        for (var step = 0; step < CalmStepsMax && !HasEnded(); step++) Take(Calm);

        foreach (var row in _store.Rows) _transcript.Add(Transcript.Effect, $"{row.Key.Key} {row.Status}");
        _transcript.Add(Transcript.Effect, $"books {string.Join(' ', _targets.Balances.Select(step => $"{step.Key}={step.Value}"))}");
        _transcript.Add(Transcript.Effect, $"claims {_silo.Locks.Values.Sum(one => one.Queue.Count)}");
        foreach (var defect in _defects.Found) _transcript.Add(Transcript.Effect, $"defect {defect}");
        _transcript.Add(Transcript.Commits, $"{_store.CommitCount}");
        return _transcript.ToString();
    }

    private void Take(Action step)
    {
        _loop.MoveTo(_loop.GetUtcNow().AddMilliseconds(1));
        _transcript.Add(Transcript.Step, $"{_loop.GetUtcNow():O}");
        step();
        _silo.Settle();
        _store.NoteRows();
    }

    private void Note(string text) => _transcript.Add(Transcript.Call, $"({text})");

    private bool HasEnded() => _network.Messages.Count == 0 && FindNextDue() is null && _store.Rows.All(IsFinal);

    private static bool IsFinal(StoredRecord row) => SagaFacets.IsFinal(row.Status);

    private T Pick<T>(IReadOnlyList<T> choices) => choices[_random.Next(choices.Count)];

    private RecordKey PickSaga()
    {
        var unfinished = _store.Rows.Where(row => !IsFinal(row)).ToList();
        return Pick(unfinished.Count > 0 ? unfinished : [.. _store.Rows]).Key;
    }

    private void StartSagas()
    {
        var definition = Pick(HistorySagas.Names);
        _operator.Start(definition, "one", _random.Next(5), _random.NextInt64());
        if (definition is "parent" or "holder") _operator.Start("holder", "two", _random.Next(5), _random.NextInt64());
    }

    private void Disturb()
    {
        Action step = _random.Next(100) switch
        {
            < 58 => () => Proceed(withFaults: true),
            < 64 => PassTime,
            < 73 => Act,
            < 78 => () => _operator.Repair(PickSaga(), _random),
            < 80 => () => _operator.Signal(PickSaga()),
            < 88 => Race,
            < 90 => Crash,
            < 93 => () => Replace(_silo.Stop, "stops"),
            < 94 => () => Replace(_silo.Forget, "gets a second activation"),
            < 95 => BreakLock,
            < 96 => JumpAhead,
            _ => BackUpOrRestore,
        };
        step();
    }

    private void Calm()
    {
        if (_network.Messages is [var first, ..]) Deliver(first, fault: null);
        else if (!_operator.HelpOne()) PassTime();
    }

    private void Act() => _operator.Act(PickSaga(), Pick(Verbs));

    private void Proceed(bool withFaults)
    {
        var avoidsLargeRounds = _silo.IsStoreSlow && !_splitsCommits;
        var messages = _network.Messages.FindAll(message => !avoidsLargeRounds || !MayEndLargeRound(message));
        if (messages.Count > 0) Deliver(Pick(messages), withFaults ? _random.Next(100) : null);
        else if (!avoidsLargeRounds || _loop.NextTimerAt is null) PassTime();
    }

    /// <summary>Whether the message can end a round that has several outcomes.</summary>
    private static bool MayEndLargeRound(HistoryNetwork.Message message)
    {
        if (message is not HistoryNetwork.Request { Call: var call }) return false;
        var step = call.RequestId!.Split('/')[4];
        return step.EndsWith(']') || HistorySagas.GroupOf(step).Length > 0;
    }

    /// <summary>Lets several things happen while a commit is in progress. That commit can then fail, or be the silo's last.</summary>
    private void Race()
    {
        Note("the store is slow");
        _silo.IsStoreSlow = true;
        Proceed(withFaults: _random.Next(2) == 0);
        for (var left = _random.Next(1, 4); left > 0; left--)
        {
            _silo.Settle();
            if (_random.Next(3) == 0) Proceed(withFaults: false);
            else Act();
        }

        _silo.Settle();
        _silo.IsStoreSlow = false;
        var end = _random.Next(6);
        Note($"the race ends with {end}");
        if (end == 0) _store.OverloadOne();

        // Two builds can differ in which write is the first, and a crash would then keep different actions.
        if (end == 1 && _splitsCommits) _store.CommitOne();
        if (end is 1 or 2) Crash();
    }

    private void Deliver(HistoryNetwork.Message message, int? fault)
    {
        Note($"{message.Name.Split(" undoes=")[0]}: fault {fault}");
        _network.Remove(message);
        if (message is HistoryNetwork.Duty duty) _loop.Start(duty.Deliver);
        if (message is HistoryNetwork.SlotWait wait) Grant(wait, isTooLate: fault < 5 && !_silo.IsStoreSlow);
        if (message is HistoryNetwork.Request request) _loop.Start(() => AnswerAsync(request, fault));
    }

    private static void Grant(HistoryNetwork.SlotWait wait, bool isTooLate)
    {
        var canTimeOut = !wait.Name.EndsWith("background work", StringComparison.Ordinal);
        wait.Slot.SetResult(isTooLate && canTimeOut ? null : Stream.Null);
    }

    private async Task AnswerAsync(HistoryNetwork.Request request, int? fault)
    {
        var command = request.Command;
        var isService = command.Kind == SagaCommand.HttpKind;
        var refusal = fault switch
        {
            < 10 => HistoryTargets.Refuse(ActorsErrorCode.Unavailable, "unavailable"),
            < 12 when command.Send is null => HistoryTargets.Refuse(ActorsErrorCode.UnknownCommand, "unknown-command"),
            < 14 when isService => HistoryTargets.Refuse(ActorsErrorCode.OutcomeUnknown, SagaErrorCodes.UnderWay),
            _ => null,
        };
        if (refusal is not null) request.Reply.SetResult(refusal);
        var isRequestLost = fault is >= 14 and < 18;
        if (refusal is not null || isRequestLost) return;

        var executing = command.Send?.Invoke(_silo.Grains, CancellationToken.None)
            ?? Task.FromResult(_targets.Execute(command, request.Call));
        await ((Task)executing).ConfigureAwait(HistoryLoop.WithoutThrowing);
        var isReplyLost = fault is >= 18 and < 23;
        var lies = fault == 29 && isService;
        _hasMisled |= lies;
        if (fault is >= 23 and < 29) request.Reply.SetException(new IOException("The connection broke."));
        else if (lies) request.Reply.SetResult(Replayed);
        else if (!isReplyLost) request.Reply.SetFromTask(executing);
    }

    private static CommandReply Replayed
        => HistoryTargets.Refuse(ActorsErrorCode.OutcomeUnknown, SagaErrorCodes.KeyTaken, ServiceReply.ReplayFact);

    /// <summary>The row that a sweeper finds next. The retention of a saga that has ended is no part of a history.</summary>
    private StoredRecord? FindNextDue() => _store.Rows
        .Where(row => row.DueAt is not null)
        .Where(row => !IsFinal(row) || row.DueAt < row.UpdatedAt.AddMinutes(1))
        .MinBy(row => row.DueAt);

    private void PassTime()
    {
        var due = FindNextDue();
        if (_loop.NextTimerAt is { } timerAt && !(due?.DueAt < timerAt))
        {
            Note($"a timer ends at {timerAt:O}");
            _loop.FireNextTimer();
        }
        else if (due is not null)
        {
            Note($"{due.Key.Key} is due at {due.DueAt:O}");
            _loop.MoveTo(due.DueAt!.Value);
            _ = _silo.CallAsync(due.Key, saga => saga.WakeAsync(CancellationToken.None).ReturnTrue());
        }
    }

    /// <summary>Passes the deadlines, or also the lifetimes of keys.</summary>
    private void JumpAhead()
    {
        var hours = _random.Next(4) == 0 ? 30 : 2;
        Note($"{hours} hours pass");
        _loop.MoveTo(_loop.GetUtcNow().AddHours(hours));
    }

    private void Replace(Action<RecordKey> replace, string what)
    {
        var saga = PickSaga();
        Note($"{saga.Key} {what}");
        replace(saga);
    }

    private void BreakLock()
    {
        if (_silo.Locks.Values.Where(one => !one.Queue.IsEmpty).ToList() is not [_, ..] held) return;
        Note("a lock is broken");
        _ = Pick(held).BreakAsync();
    }

    private void Crash()
    {
        Note("the silo crashes");
        _silo.Crash();
        foreach (var one in _silo.Locks.Values) one.Restart(one.Queue);
    }

    private void BackUpOrRestore()
    {
        Note(_backup is null ? "a backup is made" : "the backup is restored");
        if (_backup is null)
        {
            _backup = new Backup(_store.Now, _targets.Entities, _silo.Locks.ToDictionary(one => one.Key, one => one.Value.Queue));
            return;
        }

        _hasMisled = true;
        _silo.Crash();
        _store.Restore(_backup.Rows);
        _targets.Entities = _backup.Entities;
        foreach (var (name, queue) in _backup.Locks) _silo.Locks[name].Restart(queue);
        _backup = null;
    }

    private sealed record Backup(
        HistoryStore.Content Rows, HistoryTargets.Books Entities, Dictionary<string, ImmutableList<LockClaim>> Locks);
}
