using System.Collections.Immutable;
using System.Diagnostics;
using System.Globalization;
using Actors.Commands;
using Actors.Records;
using Actors.Sagas.Definitions;
using Actors.Upgrades;

namespace Actors.Sagas;

/// <summary>Executes one attempt of a step or of its undo, and classifies the outcome.</summary>
internal sealed class SagaCalls(
    string id, ISagaHost host, TimeProvider time, LegacyStepReceipts legacyReceipts = default, SagaLimits? limits = null)
{
    /// <summary>How long targets keep the receipts of sagas.</summary>
    internal static readonly TimeSpan ReceiptRetention = TimeSpan.FromDays(90);

    /// <summary>
    /// How long a call in doubt is retried. The margin before its receipt expires covers late calls and differing clocks.
    /// </summary>
    internal static readonly TimeSpan DoubtMax = ReceiptRetention - TimeSpan.FromDays(1);

    /// <summary>The code with which a service says that it cannot know whether another host has executed a step.</summary>
    private const string NoReceipt = "no-receipt";

    private const int DetailLengthMax = 500;
    private static readonly TimeSpan RetryAfterMax = TimeSpan.FromHours(1);

    /// <summary>An HTTP call ends by its own timeout, because only it knows whether the request has left.</summary>
    private static readonly TimeSpan HttpTimeoutMargin = TimeSpan.FromSeconds(1);

    /// <summary>Ends the waits of requests for a slot, because the saga has changed. Requests that were sent continue.</summary>
    internal CancellationToken Interrupted { get; set; }

    /// <summary>Whether a debugger is attached to this process. An unanswered call then has no time limit.</summary>
    internal Func<bool> IsDebugged { get; init; } = static () => Debugger.IsAttached;

    /// <summary>Returns the reply or the failure. Throws only if <paramref name="stopping"/> is cancelled.</summary>
    internal async Task<(CommandReply.Done? Reply, SagaFailure Failure)> AttemptAsync(
        SagaBlueprint blueprint, SagaState state, SagaAttempt attempt, DateTimeOffset now, CancellationToken stopping)
    {
        var step = blueprint.Plan.Steps[attempt.Step];
        if (step.Class == SagaStepClass.Wait) return EndWait(state, step);
        var undoesDoubt = attempt.Undo && SagaPath.WasInDoubt(state, step);
        var hasEffect = step.Class is not (SagaStepClass.Condition or SagaStepClass.Query);
        if (hasEffect && (attempt.InDoubt || undoesDoubt) && now - state.CallSince > DoubtMax) return (null, Expired(step, attempt, undoesDoubt));
        if (MakeCommand(blueprint, state, attempt, out var command) is { } failure) return (null, failure);
        if (step.Class == SagaStepClass.Condition) return (new CommandReply.Done(command.Body, Version: 0, Replayed: false), default);
        if (undoesDoubt) return await UndoDoubtAsync(blueprint, state, attempt, command, now, stopping);

        var asksTarget = attempt.Undo && legacyReceipts.DecidesUndo(state, step, now) && SharesTarget(blueprint, state, attempt, command);
        return await CallAsync(blueprint, state, attempt, command, asksTarget, now, stopping);
    }

    /// <summary>Makes the list of a loop, or returns why it failed. This has no effect.</summary>
    internal SagaFailure? MakeList(SagaBlueprint blueprint, SagaState state, SagaAttempt attempt, out ImmutableArray<LoopItem> items)
    {
        items = [];
        try
        {
            items = blueprint.Items(attempt.Step, ContextOf(blueprint, state, attempt));
            return null;
        }
        catch (Exception exception)
        {
            return DefinitionFailure(exception, blueprint, inDoubt: false);
        }
    }

    /// <summary>Undoes a step in doubt. If the undo's target cannot know what the step has changed, a repeat of it finds that out.</summary>
    private async Task<(CommandReply.Done? Reply, SagaFailure Failure)> UndoDoubtAsync(
        SagaBlueprint blueprint, SagaState state, SagaAttempt attempt, SagaCommand undo, DateTimeOffset now, CancellationToken stopping)
    {
        var kind = blueprint.Plan.Steps[attempt.Step].Do;
        var isHttp = kind == SagaCommand.HttpKind;
        if (kind == SagaCommand.MethodKind || (isHttp && undo.Kind != kind)) return await UndoAsync(undo, inDoubt: true);

        var repeat = attempt with { Undo = false, InDoubt = true };
        if (MakeCommand(blueprint, state with { Cause = null }, repeat, out var command) is { } wrong)
        {
            return wrong.AwaitsBuild && !isHttp ? (null, wrong) : await UndoAsync(undo, inDoubt: true);
        }

        // A status such as 404 says that there is nothing to undo yet. It does not stop a step that is still in progress.
        var acceptsAbsence = isHttp && undo.Http!.DoneStatuses.Any(status => status >= 400);
        var sharesTarget = (command.Kind, TargetOf(command)) == (undo.Kind, TargetOf(undo));
        if (sharesTarget && !acceptsAbsence) return await UndoAsync(undo, inDoubt: true);
        if (isHttp && !acceptsAbsence)
        {
            // Two hosts of one service can share their receipts.
            var asked = await UndoAsync(undo with { Headers = (undo.Headers ?? []).SetItem("Actors-Other-Host", "true") }, inDoubt: true);
            if (asked.Failure.Code != NoReceipt) return asked;
        }

        var (reply, failure) = await CallAsync(blueprint, state, repeat, command, undoesDoubt: false, now, stopping);
        var isDecided = reply is not null || (!failure.MayHaveRun && !failure.Retryable);
        if (!isDecided) return (null, failure);
        if (acceptsAbsence || reply is { Unchanged: false }) return await UndoAsync(undo, inDoubt: reply is null);
        return (new CommandReply.Done("null", Version: 0, Replayed: false, Unchanged: true), default);

        Task<(CommandReply.Done? Reply, SagaFailure Failure)> UndoAsync(SagaCommand sent, bool inDoubt)
            => CallAsync(blueprint, state, attempt, sent, inDoubt, now, stopping);
    }

    private async Task<(CommandReply.Done? Reply, SagaFailure Failure)> CallAsync(
        SagaBlueprint blueprint,
        SagaState state,
        SagaAttempt attempt,
        SagaCommand command,
        bool undoesDoubt,
        DateTimeOffset now,
        CancellationToken stopping)
    {
        var step = blueprint.Plan.Steps[attempt.Step];

        // A saga that compensates does not wait for a refused step to succeed.
        if (state.Direction == SagaDirection.Backward) step = step with { Retry = step.Retry with { RetriedCodes = [] } };
        try
        {
            var call = MakeCall(state, step, attempt, undoesDoubt, command);
            if (command.Kind == SagaCommand.HttpKind)
            {
                var undone = attempt.Undo ? RequestIdOf(state, attempt.NameOf(step), undo: false) : null;
                command = SagaParticipants.Describe(command, $"{state.Definition}/{id}", step, undone, inDoubt: call.Undoes is not null);
                if (attempt.Item is { } item) command = command with { Headers = command.Headers!.SetItem("Actors-Item", $"{item}") };
                command = command with { Attempt = DescribeAttempt(blueprint, state, attempt, command, now) };

                // No undo follows this repeat to its service, so the service must keep a refusal, as it does for a pivot.
                var isRepeat = state.Direction == SagaDirection.Backward && !attempt.Undo;
                if (isRepeat) command = command with { Headers = command.Headers!.SetItem("Actors-Pivot", "true") };
            }

            var reply = await SendWithinLimitAsync(command, call, step.Timeout, stopping);
            return Classify(reply, blueprint, attempt.Undo ? step.UndoRetry : step.Retry, attempt.InDoubt);
        }
        catch (Exception exception) when (!stopping.IsCancellationRequested)
        {
            return (null, Classify(exception, step));
        }
    }

    private static string TargetOf(SagaCommand command)
        => command.Kind == SagaCommand.HttpKind ? new Uri(command.Key).Authority : command.Key;

    private HttpAttempt DescribeAttempt(
        SagaBlueprint blueprint, SagaState state, SagaAttempt attempt, SagaCommand command, DateTimeOffset now)
    {
        var step = blueprint.Plan.Steps[attempt.Step];
        var use = blueprint is JsonBlueprint json ? json.UseOf(step.Name) : ResultUse.Stored;
        var latest = state.History.LastOrDefault(entry => entry.Op is "do" or "undo" or "retry");
        return new HttpAttempt
        {
            Destination = $"{state.Definition}/{step.Name}/{(attempt.Undo ? "undo" : "do")}/{TargetOf(command)}",
            Timeout = IsDebugged() ? Timeout.InfiniteTimeSpan : step.Timeout,
            InDoubt = attempt.InDoubt && step.Class != SagaStepClass.Query,
            IsRetry = attempt.Number > 1,
            IsForced = attempt.Number == 1 && latest?.Op == "retry",
            InProgressFor = now - (state.InProgressSince?.GetValueOrDefault(step.Name, now) ?? now),
            ResultUse = state.Direction == SagaDirection.Forward ? use : ResultUse.Discarded,
            Values = state.Values(),
        };
    }

    /// <summary>The time is over. While the saga was paused, or waited for another build, the signal may have arrived.</summary>
    private static (CommandReply.Done? Reply, SagaFailure Failure) EndWait(SagaState state, SagaPlanStep step)
    {
        var signal = SagaWaits.Find(state.Signals, step.Name)?.Value.Text;
        return signal is not null || step.Do == SagaCommand.DelayKind
            ? (new CommandReply.Done(signal ?? "null", Version: 0, Replayed: false), default)
            : (null, Failure(SagaErrorCodes.NoSignal, $"The signal '{step.Name}' did not arrive within {step.Timeout}.", mayHaveRun: false, retryable: false));
    }

    /// <summary>
    /// Makes the command, or returns why it failed. An attempt in doubt stays in doubt: another build may have sent the command.
    /// </summary>
    private SagaFailure? MakeCommand(SagaBlueprint blueprint, SagaState state, SagaAttempt attempt, out SagaCommand command)
    {
        command = default;
        try
        {
            // Which steps of its group are done differs from one attempt to the next, and the command must not.
            var context = ContextOf(blueprint, state, attempt);
            if (!attempt.Undo && blueprint.Plan.Steps[attempt.Step].Group is { } group)
            {
                context = context with { Results = context.Results.RemoveRange(blueprint.Plan.Steps.Where(step => step.Group == group).Select(step => step.Name)) };
            }

            command = blueprint.Command(attempt.Step, attempt.Undo, context);
            return SagaCommand.ValidateKey(command.Kind, command.Key) is { } wrong
                ? Failure(SagaErrorCodes.DefinitionFailed, wrong.Detail, attempt.InDoubt, retryable: false)
                : null;
        }
        catch (Exception exception)
        {
            return DefinitionFailure(exception, blueprint, attempt.InDoubt);
        }
    }

    private static SagaFailure DefinitionFailure(Exception exception, SagaBlueprint blueprint, bool inDoubt)
    {
        if (exception is SagaDataException) return AwaitBuild(SagaErrorCodes.Unreadable, exception.Message);
        if (exception is LoopListException list) return Failure(list.Code, list.Message, inDoubt, retryable: false);

        var detail = blueprint is JsonBlueprint ? exception.Message : $"{exception.GetType().Name}: {exception.Message}";
        return Failure(SagaErrorCodes.DefinitionFailed, detail, inDoubt, retryable: false);
    }

    /// <summary>Any part of a response can be marked as a secret. The types of a saga class would read such an object as empty.</summary>
    private SagaContext ContextOf(SagaBlueprint blueprint, SagaState state, SagaAttempt attempt)
    {
        var context = state.ToContext(id);
        if (attempt.Item is { } item) context = SagaLoops.WithItem(context, state, state.Step!, item, attempt.Undo);
        if (blueprint is JsonBlueprint) return context;

        var responses = context.Results
            .Where(result => SagaPath.StepOf(blueprint.Plan, result.Key).Do == SagaCommand.HttpKind)
            .Select(result => KeyValuePair.Create(result.Key, SecretJson.Reveal(result.Value)));
        return context with { Results = context.Results.SetItems(responses), Responses = [.. responses.Select(one => one.Key)] };
    }

    private CommandCall MakeCall(SagaState state, SagaPlanStep step, SagaAttempt attempt, bool undoesDoubt, SagaCommand command) => new()
    {
        Command = command.Name,
        Body = command.Body,
        RequestId = RequestIdOf(state, attempt.NameOf(step), attempt.Undo),

        // If the step had nothing to change, its receipt tells the target that there is nothing to undo.
        Undoes = undoesDoubt || (attempt.Undo && state.WasUnchanged(step.Name, attempt.Item))
            ? RequestIdOf(state, attempt.NameOf(step), undo: false)
            : null,
        ReceiptRetention = ReceiptRetention,

        // An undo and a step after the pivot must succeed in the end. If they are refused, an operator can retry them under the same id.
        RetriedCodes = attempt.Undo || step.Class is SagaStepClass.Retriable or SagaStepClass.Query
            ? [CommandCall.AnyCode]
            : [.. step.Retry.RetriedCodes, .. RefusalKinds.EndedByBuild],
        IgnoresBody = true,
        KnowsHandlerFailures = true,
    };

    private string RequestIdOf(SagaState state, string call, bool undo)
    {
        if (LegacyStepIds.Of(state, id, call, undo) is { } legacy) return legacy;
        return undo
            ? SagaKeys.Undo(state.Definition, id, state.NonceOf(undo), call)
            : SagaKeys.Do(state.Definition, id, state.NonceOf(undo), call);
    }

    /// <summary>Whether the undo goes to the target of its step, which has the step's receipt.</summary>
    private bool SharesTarget(SagaBlueprint blueprint, SagaState state, SagaAttempt attempt, SagaCommand undo)
    {
        if (blueprint.Plan.Steps[attempt.Step].Do != undo.Kind) return false;

        var failure = MakeCommand(blueprint, state with { Cause = null }, attempt with { Undo = false }, out var command);
        return failure is null && command.Key == undo.Key;
    }

    private async Task<CommandReply> SendWithinLimitAsync(
        SagaCommand command, CommandCall call, TimeSpan timeout, CancellationToken stopping)
    {
        if (command.Attempt is not { } attempt || limits is null) return await SendAsync(command, call, timeout, stopping);

        using var slot = await limits.TakeSlotAsync(attempt.Destination, command.Http!.ConcurrencyMax, Interrupted);
        if (slot is not null) return await SendAsync(command, call, timeout + HttpTimeoutMargin, stopping);

        var detail = $"Too many requests of this step to {TargetOf(command)} are in progress. "
            + "If the service can take more, raise the step's limit or Actors:Sagas:ConcurrencyMax.";
        return new CommandReply.Refused(new Refusal(ActorsErrorCode.Unavailable, detail) { Reason = SagaErrorCodes.HeldBack });
    }

    private async Task<CommandReply> SendAsync(SagaCommand command, CommandCall call, TimeSpan timeout, CancellationToken stopping)
    {
        using var abandoned = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        var answer = host.SendAsync(command, call, abandoned.Token);
        try
        {
            return await answer.WaitAsync(timeout, time, stopping);
        }
        catch (TimeoutException) when (!answer.IsFaulted && IsDebugged())
        {
            return await answer.WaitAsync(stopping);
        }
        catch (TimeoutException)
        {
            await abandoned.CancelAsync();
            throw;
        }
    }

    private static (CommandReply.Done? Reply, SagaFailure Failure) Classify(CommandReply reply, SagaBlueprint blueprint, SagaRetry retry, bool inDoubt)
    {
        if (reply is CommandReply.Done done) return (done, default);
        var refusal = ((CommandReply.Refused)reply).Refusal;
        refusal = refusal with { Detail = refusal.Explanation };
        var code = refusal.Reason ?? WireNames.Of(refusal.Code);

        // The saga acts on these codes, so a target that happens to use one must not be taken at its word.
        if (code is SagaErrorCodes.UnderWay or SagaErrorCodes.DoubtExpired && refusal.Code != ActorsErrorCode.OutcomeUnknown) code = $"refused-{code}";
        if (code == SagaErrorCodes.HeldBack && refusal.Code != ActorsErrorCode.Unavailable) code = $"refused-{code}";
        if (refusal.Code == ActorsErrorCode.OutcomeUnknown && refusal.Facts.ContainsKey(ServiceReply.NeedsOperatorFact))
        {
            return (null, Failure(code, refusal.Detail, mayHaveRun: true, retryable: false) with { NeedsOperator = true });
        }

        // No compiler has checked a command in JSON. If it is invalid, the cause is its content, and another build would not help.
        var isWrong = refusal.Code == ActorsErrorCode.InvalidCommand && blueprint is JsonBlueprint;
        if (refusal.Code.NeedsBuild() && !isWrong) return (null, AwaitBuild(code, refusal.Detail));
        var (mayHaveRun, retryable) = refusal.Code switch
        {
            ActorsErrorCode.OutcomeUnknown => (true, !refusal.Facts.ContainsKey(ServiceReply.FinalFact)),
            _ when !refusal.Code.Decides() => (false, true),

            // The definition's code returned different commands for one step. The first one was executed and must be undone.
            ActorsErrorCode.RequestIdReused => (true, false),

            // An earlier attempt was executed, and its reply is gone.
            ActorsErrorCode.Purged => (true, false),

            // The request did not get as far as the target's receipts, so this says nothing about earlier attempts.
            ActorsErrorCode.NotAllowed or ActorsErrorCode.AddressNotAllowed or ActorsErrorCode.InvalidCommand => (inDoubt, retry.RetriedCodes.Contains(code)),
            _ => (false, retry.RetriedCodes.Contains(code)),
        };
        return (null, Failure(code, refusal.Detail, mayHaveRun, retryable) with { RetryAfter = RetryAfter(refusal) });
    }

    private static TimeSpan RetryAfter(Refusal refusal)
        => refusal.Facts.TryGetValue("retryAfterSeconds", out var text) && double.TryParse(text, CultureInfo.InvariantCulture, out var seconds) && seconds > 0
            ? TimeSpan.FromSeconds(Math.Min(seconds, RetryAfterMax.TotalSeconds))
            : TimeSpan.Zero;

    private static SagaFailure Expired(SagaPlanStep step, SagaAttempt attempt, bool undoesDoubt)
    {
        var call = (IsUndo: attempt.Undo && !undoesDoubt, attempt.Item) switch
        {
            (IsUndo: true, Item: null) => $"the undo of '{step.Name}'",
            (IsUndo: true, Item: _) => $"the undo of any item in the current batch of '{step.Name}'",
            (IsUndo: false, Item: not null) => $"any item of '{step.Name}' that has no result",
            _ when !attempt.Undo && step.Group is not null => $"any step of '{step.Group}' that has no result",
            _ => $"'{step.Name}'",
        };
        return Failure(
            SagaErrorCodes.DoubtExpired,
            $"It was unknown for more than {DoubtMax.TotalDays} days whether {call} was executed, and its target no longer has the receipt. "
            + "Make sure that it was not executed, or undo it manually. Then retry the saga.",
            mayHaveRun: true, retryable: false);
    }

    private static SagaFailure AwaitBuild(string code, string detail)
    {
        var failure = Failure(code, $"{detail} The saga continues when a build that can execute it is deployed.", mayHaveRun: false, retryable: true);
        return failure with { AwaitsBuild = true };
    }

    private static SagaFailure Classify(Exception exception, SagaPlanStep step) => exception switch
    {
        RecordFaultException { Code: ActorsErrorCode.Fenced or ActorsErrorCode.RowHeld or ActorsErrorCode.Overloaded } fault
            => Failure(WireNames.Of(fault.Code), fault.Message, mayHaveRun: false, retryable: true),

        // A method reads results while it runs, and may have had an effect before.
        SagaDataException => AwaitBuild(SagaErrorCodes.Unreadable, exception.Message) with { MayHaveRun = true },
        TimeoutException => Failure(
            SagaErrorCodes.Timeout,
            $"There was no reply within {step.Timeout.TotalSeconds} s. It is unknown whether the command was executed.",
            mayHaveRun: true,
            retryable: true),
        _ => Failure(SagaErrorCodes.CallFailed, $"{exception.GetType().Name}: {exception.Message}", mayHaveRun: true, retryable: true),
    };

    private static SagaFailure Failure(string code, string detail, bool mayHaveRun, bool retryable)
        => new(code, detail.Length <= DetailLengthMax ? detail : detail[..DetailLengthMax], mayHaveRun, retryable);
}
