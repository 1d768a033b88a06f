using System.Globalization;
using Actors.Records;
using Actors.Sweeping;
using Microsoft.Extensions.Options;
using Orleans.Concurrency;

namespace Actors.Streams;

/// <summary>Runs <see cref="StreamMachine"/>.</summary>
[Reentrant, GrainType(GrainTypes.Stream)]
internal sealed class StreamGrain(IOptions<SweepOptions> sweeping)
    : RecordGrain<StreamState>(StreamState.Type), IStreamGrain
{
    /// <summary>Longer than any caller repeats a request.</summary>
    private static readonly TimeSpan ReceiptRetention = TimeSpan.FromHours(1);

    protected override bool IsEssential => false;

    public Task<long> PublishAsync(PublishEvents command, CancellationToken cancellationToken) => Cell.ExecuteAsync(
        (image, now) => StreamMachine.Publish(image, command, now, sweeping.Value.EventRetention),
        new RequestIdentity<long>(
            command.RequestId,
            RequestIdentity.AnyBody,
            ReceiptRetention,
            static version => version.ToString(CultureInfo.InvariantCulture),
            static receipt => long.Parse(receipt.Reply, CultureInfo.InvariantCulture)));

    public override Task WakeAsync(CancellationToken cancellationToken) => Cell.ExecuteAsync(StreamMachine.Wake);
}
