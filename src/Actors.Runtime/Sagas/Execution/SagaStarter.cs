using Actors.Jobs;
using Actors.Records;
using Actors.Sagas.Definitions;
using Actors.Sagas.Targets;
using Actors.Storage;
using Microsoft.Extensions.Options;

namespace Actors.Sagas;

/// <summary>The services with which the sagas of a silo are started.</summary>
internal sealed record StartServices(
    SagaRegistry Registry,
    SagaCatalog Catalog,
    JobSilos JobSilos,
    JobInputTypes InputTypes,
    KeyContexts KeyContexts,
    IOptions<SagaOptions> Options);

/// <summary>Finds the definition for a start, and commits the start. It runs on the scheduler of the saga's grain.</summary>
/// <param name="key">The saga's key.</param>
/// <param name="committer">Commits its decisions.</param>
/// <param name="driver">Executes it.</param>
/// <param name="log">Its log.</param>
/// <param name="silo">The silo's services.</param>
/// <param name="becomeJob">Connects the activation to the queue.</param>
/// <param name="moveTo">Ends the activation, and has the next one made on another silo.</param>
internal sealed class SagaStarter(
    RecordKey key,
    SagaCommitter committer,
    SagaDriver driver,
    SagaLog log,
    StartServices silo,
    Action becomeJob,
    Action<SiloAddress> moveTo)
{
    private SagaRegistry Registry => silo.Registry;

    private string Definition => key.Kind[SagaKeys.KindPrefix.Length..];

    private SagaReplies Replies => field ??= new SagaReplies(key, committer, Registry, silo.Catalog);

    internal async Task<SagaReply> StartAsync(
        StartSaga request, SignalSaga? signal, ChildRequest? child, CancellationToken cancellationToken)
    {
        var blueprint = await FindBlueprintAsync(request, cancellationToken);
        if (Check(request, blueprint, isChild: child is not null) is { } wrong) return new SagaReply.Refused(wrong);

        var start = ReaderOf(blueprint!).Read(request, signal, committer.Saga, committer.Now.Utc, child);
        var reply = await committer.CommitOrConfirmAsync(context => start.Decide(context, blueprint!, Registry));
        if (reply.Created) OnStarted(blueprint!, reply.Image.State!);

        // A signal reaches the saga even if its start is refused for other input.
        var saga = reply.Image.State;
        var isAccepted = reply.Refusal is null || signal is not null;
        var isOfOneTenant = saga?.Context.Tenant is { } owner && owner == start.Origin.Context?.Tenant;
        if (reply.HasOtherContext && isAccepted && !isOfOneTenant) log.OtherContext(saga!, ActorsContext.Current);
        if (reply.Refusal is { } refusal) return new SagaReply.Refused(refusal);

        // The caller has also created the saga if an earlier attempt of its call did, whose reply was lost.
        var isCreator = (saga!.CallerNonce ?? saga.Start) == start.Origin.Nonce;
        return new SagaReply.Done(Replies.Describe(saga), isCreator) { HasOtherContext = reply.HasOtherContext };
    }

    internal async Task<KeyedJobReply> EnqueueAsync(EnqueueByKey request, CancellationToken cancellationToken)
    {
        var blueprint = await FindBlueprintAsync(request.Start, cancellationToken);
        if (Check(request.Start, blueprint, isChild: false) is { } wrong) return new KeyedJobReply { Refusal = wrong };

        // Each run has an idempotency key of its own, also with the same input.
        var start = ReaderOf(blueprint!).Read(request.Start, signal: null, existing: null, committer.Now.Utc);
        start = start with { Origin = start.Origin with { DerivedNonce = null } };
        var reply = await KeyReceipts.ExecuteOnceAsync(committer, request, Decide);
        if (reply.Refusal is { } refusal) return new KeyedJobReply { Refusal = refusal };
        if (reply.HasOtherContext) silo.KeyContexts.WarnOfMerge(Definition, key.Key);

        // Without a run that follows, the job of this reply is the one that the enqueue has created.
        if (reply is { HasWritten: true, Created: true, FormerRun: null, Image.State: { Job.Key.Next: null } created })
        {
            OnStarted(blueprint!, created);
        }

        var job = reply.Image.State is { } state ? Replies.Describe(state) : null;
        return new KeyedJobReply { IsCreated = reply.Created, Job = job };

        SagaDecision Decide(DecisionContext context)
        {
            if (start.Refusal is { } unfit) return SagaDecisions.Refuse(context.Image, unfit);
            if (!context.Image.Exists) return KeyMachine.AddKey(context, start.Decide(context, blueprint!, Registry));
            return KeyMachine.Enqueue(context, WaitingRun.Of(start, context), request.Replaces);
        }
    }

    private StartReader ReaderOf(SagaBlueprint blueprint) => new(key.Key, blueprint, Registry, silo.Options.Value);

    private void OnStarted(SagaBlueprint blueprint, SagaState saga)
    {
        SagaInstruments.Started(Definition);
        if (blueprint is MissingJobBlueprint) silo.JobSilos.WarnOfMissingClass(Definition, key.Key);
        if (saga.Job?.Key?.Run > 1) return;
        if (!JobStates.IsWaiting(saga)) driver.Drive();
    }

    private Refusal? Check(StartSaga request, SagaBlueprint? blueprint, bool isChild)
    {
        if (request.IsJob && blueprint?.Plan.Hash != JobPlan.Hash) return Registry.Jobs.RefuseUnknown(Definition);
        if (blueprint is null) return Registry.RefuseUnknown(Definition);
        return isChild ? null : SagaRules.ValidateTags(request.Tags) ?? silo.InputTypes.Check(Definition, request.InputType);
    }

    private async Task<SagaBlueprint?> FindBlueprintAsync(StartSaga request, CancellationToken cancellationToken)
    {
        var blueprint = await silo.Catalog.NewestAsync(Definition, cancellationToken) ?? await OwnBlueprintAsync();
        return request.IsJob && blueprint is null ? await FindStandInAsync(request, cancellationToken) : blueprint;
    }

    /// <summary>
    /// Returns the existing saga's definition, so that a repeated start finds the saga even after that definition was deleted.
    /// </summary>
    private async Task<SagaBlueprint?> OwnBlueprintAsync()
    {
        await committer.ConfirmAsync();
        return committer.Saga is { } saga ? Registry.BlueprintOf(saga) : null;
    }

    /// <summary>Returns the blueprint for a job whose class no silo has; null if the job is to be refused.</summary>
    /// <exception cref="RecordFaultException">Another silo has the class. The caller's next attempt finds the grain there.</exception>
    private async Task<SagaBlueprint?> FindStandInAsync(StartSaga request, CancellationToken cancellationToken)
    {
        if (await silo.JobSilos.FindOtherAsync(Definition, cancellationToken) is { } other)
        {
            moveTo(other);
            throw RecordFaults.Fenced(key, "it moves to a silo that has the job's class");
        }

        if (!request.IsTyped || silo.JobSilos.IsAlone || committer.Saga is { Job: null }) return null;
        becomeJob();
        return new MissingJobBlueprint(Definition);
    }
}
