using Actors.Commands;
using Actors.Entities;
using Actors.Records;
using Actors.Sagas;
using Actors.Security;
using Actors.Storage;

namespace Actors.Sends;

/// <summary>Carries the sends of handlers to entities and sagas. Every call can be repeated.</summary>
internal sealed class SendTargets(IGrainFactory grains, ICommandTargets commands, SagaRegistry sagas) : ISendTargets
{
    private static readonly TimeSpan ReceiptRetention = TimeSpan.FromDays(30);

    public (string Kind, string Command) AddressOf(HandlerSend send) => send.Target.IsAssignableTo(typeof(SagaDefinition))
        ? (SagaKeys.Kind(SagaDefinition.NameOf(send.Target)), "start")
        : (TargetAttribute.KindOf(send.Target), WireNames.Of(send.Message.GetType()));

    public Refusal? Check(StoredSend send)
    {
        if (DefinitionOf(send) is { } definition)
        {
            return sagas.Newest(definition) is { } saga ? saga.ReadInput(send.Key, send.Body).Refusal : sagas.RefuseUnknown(definition);
        }

        return send.Kind.StartsWith(EntityAttribute.KindPrefix, StringComparison.Ordinal)
            ? commands.Check(send.Kind[EntityAttribute.KindPrefix.Length..], send.Command, send.Body)
            : new Refusal(ActorsErrorCode.UnknownEntityType, "It is no entity type. Call your own grains from a saga or a subscriber.");
    }

    public TimeSpan MemoryOf(StoredSend send)
    {
        var retention = DefinitionOf(send) is { } definition ? sagas.Newest(definition)?.Plan.Retention : null;
        return retention < ReceiptRetention ? retention.Value : ReceiptRetention;
    }

    public async Task<Refusal?> SendAsync(RecordKey sender, StoredSend send, CancellationToken cancellationToken)
    {
        var by = $"{sender.Kind}/{sender.Key}";
        new CalledBy(by) { Hops = send.Chain.Hops, Width = send.Chain.Width, Path = send.Chain.Path }.Enter();
        var refusal = await (DefinitionOf(send) is null ? ExecuteAsync(by, send, cancellationToken) : StartAsync(send, cancellationToken));
        return refusal?.Code switch
        {
            // An earlier attempt has taken effect, and its reply was erased since. A purged saga may have had another start.
            ActorsErrorCode.Purged when DefinitionOf(send) is null => null,

            // The handler's text can quote the target's data, which a purge of the target would not find in the sender.
            ActorsErrorCode.CommandRefused => refusal with { Detail = $"The target has refused with '{refusal.Reason}'." },
            _ => refusal,
        };
    }

    private static string? DefinitionOf(StoredSend send)
        => send.Kind.StartsWith(SagaKeys.KindPrefix, StringComparison.Ordinal) ? send.Kind[SagaKeys.KindPrefix.Length..] : null;

    private async Task<Refusal?> StartAsync(StoredSend send, CancellationToken cancellationToken)
    {
        var saga = grains.GetRecordGrain<ISagaGrain>(send.Kind, send.Key);
        return (await saga.StartAsync(new StartSaga { Input = send.Body }, cancellationToken) as SagaReply.Refused)?.Refusal;
    }

    private async Task<Refusal?> ExecuteAsync(string sender, StoredSend send, CancellationToken cancellationToken)
    {
        var call = new CommandCall
        {
            Command = send.Command,
            Body = send.Body,

            // The sender's id alone can be as long as a request id.
            RequestId = $"send/{RequestIdentity.HashOf(sender, body: null):N}/{send.Name}/{send.DueAt.UtcTicks:x}",
            ReceiptRetention = ReceiptRetention,
            RetriedCodes = [CommandCall.AnyCode],
            KnowsHandlerFailures = true,
            IsStored = true,
        };
        var entity = grains.GetRecordGrain<ICommandGrain>(send.Kind, send.Key);
        return (await entity.ExecuteAsync(call, cancellationToken) as CommandReply.Refused)?.Refusal;
    }
}
