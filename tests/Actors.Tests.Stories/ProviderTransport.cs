using Actors.Commands;
using Actors.Sagas;
using Actors.Sagas.Targets;
using Actors.Storage;
using Microsoft.Extensions.Configuration;

namespace Actors.Tests.Stories;

/// <summary>Gives <see cref="FakeProvider"/> one address, whichever port its node has. A request in doubt must keep its address.</summary>
internal sealed class ProviderTransport(
    IConfiguration configuration, IGrainFactory grains, SagaParticipants participants, TimeProvider time)
    : SagaTransport(grains, participants, time)
{
    /// <summary>Recorded stores have a fingerprint of it, so it must not change.</summary>
    internal const string Origin = "http://provider.invalid";

    /// <summary>A second host of the same provider.</summary>
    internal const string OtherOrigin = "http://refunds.invalid";

    internal override Task<CommandReply> SendAsync(
        RecordKey saga, SagaCommand command, CommandCall call, CancellationToken cancellationToken)
    {
        var node = configuration["Actors:Http:Urls"];
        var address = command.Key.Replace(Origin, node, StringComparison.Ordinal).Replace(OtherOrigin, node, StringComparison.Ordinal);
        return base.SendAsync(saga, command with { Key = address }, call, cancellationToken);
    }
}
