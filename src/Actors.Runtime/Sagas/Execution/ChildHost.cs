using Actors.Commands;
using Actors.Records;
using Actors.Sagas.Definitions;
using Actors.Sagas.Targets;
using Actors.Security;
using Actors.Storage;

namespace Actors.Sagas;

/// <summary>Starts, cancels or terminates the saga of a grain at its parent's request, through the grain's own start and actions.</summary>
/// <param name="key">The saga's key.</param>
/// <param name="committer">Its committer.</param>
/// <param name="registry">Has the plan of a saga that exists.</param>
/// <param name="catalog">Finds the definition of a new one.</param>
/// <param name="driver">Its driver.</param>
/// <param name="duties">Carries out its duties.</param>
/// <param name="start">Starts the saga as the parent's child.</param>
/// <param name="act">Executes an action.</param>
internal sealed class ChildHost(
    RecordKey key,
    SagaCommitter committer,
    SagaRegistry registry,
    SagaCatalog catalog,
    SagaDriver driver,
    DutyRunner duties,
    Func<ChildRequest, Task<SagaReply>> start,
    Func<ActOnSaga, Task<SagaReply>> act)
{
    private string Definition => key.Kind[SagaKeys.KindPrefix.Length..];

    internal async Task<CommandReply> AskAsync(ChildRequest request, CancellationToken cancellationToken)
    {
        if (!committer.Image.Exists && await CreateAsync(request, cancellationToken) is { } refused)
        {
            // Another activation may have created the child, so the store must confirm that there is none before the refusal is sent.
            await committer.ConfirmAsync();
            if (!committer.Image.Exists) return refused;
        }

        if (request.Stop is { } verb && await StopAsync(request, verb) is { } needsBuild) return new CommandReply.Refused(needsBuild);

        if (request.Stop == SagaVerb.Terminate && ChildAnswers.IsChildOf(committer.Saga, request)) await AwaitDescendantsAsync();

        // The parent sleeps after this answer until the next notice. So the answer must not be older than the child's last notice.
        var saga = (await committer.ReadAsync()).State ?? throw RecordFaults.Fenced(key, "the saga was deleted");
        return ChildAnswers.Of(key.Key, saga, registry.PlanOf(saga), request);
    }

    /// <summary>
    /// Creates the child: as a running saga, or as one that has ended if the parent stops it. Returns a refusal, or null.
    /// </summary>
    private async Task<CommandReply?> CreateAsync(ChildRequest request, CancellationToken cancellationToken)
    {
        if (request.Stop is null)
        {
            if (await start(request) is not SagaReply.Refused refused) return null;
            return new CommandReply.Refused(await ClassifyAsync(refused.Refusal, request, cancellationToken));
        }

        if (request.Lost is not null) return ChildAnswers.MayBeLost(Definition, key.Key);
        if (await catalog.NewestAsync(Definition, cancellationToken) is not { } blueprint)
        {
            return new CommandReply.Refused(catalog.RefuseUnknown(Definition));
        }

        var status = request.Stop == SagaVerb.Cancel ? SagaStatus.Compensated : SagaStatus.Terminated;
        var by = CalledBy.Current.Name;
        await committer.CommitAsync(
            context => SagaMachine.Forestall(context with { KnownPlan = blueprint.Plan }, request.Parent, status, by));
        return null;
    }

    /// <summary>
    /// Tells a parent whether another build could accept the input. A class has made it from the child's own type, so a build that cannot
    /// read it has another version of that type. No compiler has checked the input of a parent in JSON.
    /// </summary>
    private async Task<Refusal> ClassifyAsync(Refusal refusal, ChildRequest request, CancellationToken cancellationToken)
    {
        if (refusal.Code != ActorsErrorCode.InvalidRequest || !request.ReadsTypes) return refusal;

        var blueprint = await catalog.NewestAsync(Definition, cancellationToken);
        return blueprint?.CannotRead(key.Key, request.Start!.Input) is true
            ? new Refusal(ActorsErrorCode.InvalidCommand, refusal.Detail) { Reason = SagaErrorCodes.Unreadable }
            : new Refusal(ActorsErrorCode.CommandRefused, refusal.Detail) { Reason = refusal.Reason ?? WireNames.Of(refusal.Code) };
    }

    /// <summary>
    /// Cancels or terminates the child. Returns a refusal if this build lacks the child's steps, and otherwise null. A child that has
    /// reached its pivot refuses a cancellation, and goes on.
    /// </summary>
    private async Task<Refusal?> StopAsync(ChildRequest request, SagaVerb verb)
    {
        if (committer.Saga is not { } saga || saga.IsFinal() || !ChildAnswers.IsChildOf(saga, request)) return null;
        if (verb == SagaVerb.Cancel && saga.Direction == SagaDirection.Backward) return null;
        if (verb == SagaVerb.Cancel && registry.PlanOf(saga) is null)
        {
            var detail = $"This build cannot cancel the child '{Definition}/{key.Key}', because it does not have that saga's steps.";
            return new Refusal(ActorsErrorCode.UnknownSagaDefinition, detail);
        }

        var reason = verb == SagaVerb.Cancel ? "Its parent compensates." : "Its parent was terminated.";
        var action = new ActOnSaga { Verb = verb, RequestId = $"{request.Parent.Request}/{WireNames.Of(verb)}", Reason = reason };
        var mayHaveGoneFurther = await act(action) is SagaReply.Refused { Refusal.Code: ActorsErrorCode.SagaActionConflict };
        if (mayHaveGoneFurther) await driver.HaltAsync(SagaMachine.StopRestored);
        return null;
    }

    /// <summary>
    /// Terminates the child's own children, or throws. The parent releases its locks after the answer, so none may still run.
    /// </summary>
    private async Task AwaitDescendantsAsync()
    {
        await duties.RunAsync();
        if (committer.Saga is not { } saga || SagaDuties.Of(saga).Terminations.IsEmpty) return;
        throw new RecordFaultException(ActorsErrorCode.Unavailable, $"The children of '{key}' are not terminated yet.");
    }
}
